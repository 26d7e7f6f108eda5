// Registries: most processes open one, some late or only to write, and change a few entries all the time.

import { Kind, supports } from '../../../src/swim/index.ts';
import { type Area, type Instance, isRunning, type NodeWorld } from '../world.ts';
import { partsOf, RegistryUser } from './registry-user.ts';

/** A name conflict ends only when the loser has found out that its rival is dead. */
const CONVERGE_MS = 60_000;

export class RegistryArea implements Area {
	readonly users: RegistryUser[] = [];
	/** Ends the changes until the next recovery. */
	isQuiet = false;
	readonly #world: NodeWorld;
	readonly #changesPerSecond: number;
	#records = 0;

	/** `changesPerSecond` is the rate of the whole cluster. */
	constructor(world: NodeWorld, changesPerSecond: number) {
		this.#world = world;
		this.#changesPerSecond = changesPerSecond;
	}

	async started(instance: Instance): Promise<void> {
		const world = this.#world;
		if (!supports(instance.mesh.self, 'channels')) return;
		this.#countRecords(instance);
		if (world.chance(0.1)) return;
		if (world.chance(0.3)) await instance.process.sleep(world.below(2_000));
		if (!isRunning(instance)) return;
		const user = new RegistryUser(world, this.users, instance, world.chance(0.85));
		// A snapshot of the larger entries has several slices.
		const paddingBytes = world.running.length < 10 && world.chance(0.1) ? 9_000 : 0;
		const change = async (): Promise<void> => {
			for (;;) {
				if (!this.isQuiet) user.change(paddingBytes);
				if (!this.isQuiet && world.chance(0.3)) user.announce();
				await instance.process.sleep(world.below((2_000 * world.running.length) / this.#changesPerSecond));
				if (!isRunning(instance)) return;
				user.checkEvents();
			}
		};
		await Promise.all([user.checkReady(), change()]);
	}

	async recovered(): Promise<void> {
		const world = this.#world;
		this.isQuiet = true;
		await world.eventually('entries-converge', CONVERGE_MS, () => this.difference());
		if (world.chance(0.2)) await this.#checkIdle();
		this.isQuiet = false;
	}

	/** The running users that have their names. */
	get #members(): RegistryUser[] {
		return this.users.filter(({ instance }) => isRunning(instance) && partsOf(instance.mesh).readiness.isMember);
	}

	/** Describes a reader that does not list exactly the current entries. */
	difference(): string | undefined {
		const members = this.#members;
		const loser = this.users.find((user) => isRunning(user.instance) && !members.includes(user));
		if (loser?.listed.some((entry) => loser.ownerOf(entry) !== loser))
			return `${loser.instance.id} is displaced, and lists entries of others`;
		for (const user of members) {
			const { id } = user.instance;
			const owners = user.reads ? members : [user];
			if (user.registry.unsynced.length > 0) return `${id} is unsynced with ${user.registry.unsynced}`;
			const extra = user.listed.find((entry) => !owners.includes(user.ownerOf(entry)));
			if (extra) return `${id} lists an entry of ${user.ownerOf(extra).instance.id}`;
			const stale = owners.find((owner) => !user.lists(owner, owner.states.length - 1));
			if (stale) return `${id} lacks changes of ${stale.instance.id}`;
		}
		return undefined;
	}

	/** Without faults, nothing is sent, and a registry that is opened is complete when the node is ready. */
	async #checkIdle(): Promise<void> {
		const world = this.#world;
		const [first, second] = this.#members.map(({ instance }) => instance);
		// A process that opens the registry late, or is displaced, has exchanges of its own.
		const hasLoser = this.users.filter(({ instance }) => isRunning(instance)).length > this.#members.length;
		if (!first || !second || hasLoser) return;
		const users = this.users.length;
		await world.cluster.sleep(300);
		const records = this.#records;
		await world.cluster.sleep(600);
		const isSilent = this.#records === records || this.users.length > users;
		world.check('idle-registry-is-silent', isSilent, `${this.#records - records} records were sent`);
		const name = `opened at ${world.cluster.now}`;
		first.mesh.registry(name).add('key');
		const registry = second.mesh.registry(name);
		await second.mesh.ready();
		const isComplete = registry.unsynced.length === 0 && registry.members('key').join() === first.name;
		world.check('ready-has-entries', isComplete, `${second.id} is ready, but unsynced with ${registry.unsynced}`);
	}

	/** No counter of a node has the records of registries alone. */
	#countRecords({ mesh }: Instance): void {
		const { channelHub } = partsOf(mesh);
		const send = channelHub.send.bind(channelHub);
		channelHub.send = (kind, ...rest) => {
			if (kind === Kind.registry) this.#records++;
			return send(kind, ...rest);
		};
	}
}

export function registries(world: NodeWorld): Area {
	return world.options.compat === 'serf' ? {} : new RegistryArea(world, 2);
}
