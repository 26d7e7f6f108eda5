// A light service: each process sends ten requests a second, publishes and runs jobs. It records what its users would notice.

import type { Order, Traffic } from '../traffic.ts';
import { type Area, type Instance, isRunning, type NodeWorld } from '../world.ts';

const REQUEST_MS = 100;
const PUBLISHES_PER_REQUEST = 0.1;

export class BusyService implements Area {
	readonly #world: NodeWorld;
	readonly #traffic: Traffic;
	readonly #quorum: number;
	/** Set between `begin` and `end`. */
	#disturbances: string[] | undefined;
	/** The member that has a real fault. */
	#faulty: string | undefined;

	constructor(world: NodeWorld, traffic: Traffic, quorum: number) {
		this.#world = world;
		this.#traffic = traffic;
		this.#quorum = quorum;
	}

	begin(): void {
		this.#disturbances = [];
	}

	/** From now on, whatever involves this member is expected, and so are jobs that move. */
	expectFaultOf(name: string): void {
		this.#faulty = name;
	}

	/** Stops the traffic, and returns what has happened without a reason. */
	end(): readonly string[] {
		const disturbances = this.#disturbances ?? [];
		this.#disturbances = undefined;
		return disturbances;
	}

	started(instance: Instance): Promise<unknown> {
		const { id, name, mesh } = instance;
		mesh.on('dead', (member) => this.#note(`${id} has declared ${member.name} dead`, member.name));
		// Without `from`, the event may be about the faulty member too.
		mesh.on('missed', ({ from = this.#faulty }) => this.#note(`${id} has missed messages from ${from}`, name, from));
		for (const quorum of [undefined, this.#quorum]) {
			const key = `job with quorum ${quorum}`;
			const onAbort = (): unknown => this.#faulty ?? this.#note(`${id} has aborted the ${key}`);
			mesh.own(key, (signal) => signal.addEventListener('abort', onAbort), { quorum });
		}
		return Promise.all([this.#traffic.listen(instance), this.#sendAll(instance)]);
	}

	/** Clients do not slow down for a busy process, so one turn sends all that has become due. */
	#sendAll(instance: Instance): Promise<unknown> {
		const world = this.#world;
		let dueAt = world.cluster.now;
		return new Promise((_, reject) => {
			const sendDue = (): void => {
				for (; dueAt <= world.cluster.now; dueAt += world.below(2 * REQUEST_MS))
					if (this.#disturbances) this.#send(instance).catch(reject);
			};
			world.repeat(instance, REQUEST_MS / 2, sendDue).catch(reject);
		});
	}

	async #send(instance: Instance): Promise<void> {
		const world = this.#world;
		const { id, name, mesh } = instance;
		const to = world.pick(mesh.members.filter((member) => member.name !== name))?.name;
		if (to === undefined) return;
		const order: Order = { method: 'request', to, bytes: 100 };
		const published =
			world.chance(PUBLISHES_PER_REQUEST) && this.#traffic.send(instance, { ...order, method: 'publish' });
		const [{ error }] = await Promise.all([this.#traffic.send(instance, order), published]);
		if (error && isRunning(instance)) this.#note(`a request of ${id} has failed: ${error.message}`, name, to);
	}

	#note(disturbance: string, ...involved: readonly (string | undefined)[]): void {
		if (!this.#disturbances || (this.#faulty !== undefined && involved.includes(this.#faulty))) return;
		this.#world.cluster.log(disturbance);
		this.#disturbances.push(disturbance);
	}
}
