// Runs one seed of the search for `requestByKey`: two healthy members send requests while the other members change or fail.

import { RELEASES_WITH_CHANNELS } from '../released/releases.ts';
import { ENDS, type Fault, type Faults, HOST_FAULTS, namesOf, restart, suspension } from './faults.ts';
import { releasedStartNode, rollBack } from './released-node.ts';
import { recover } from './run-seed.ts';
import { runWorld } from './run-world.ts';
import { stagger } from './uneven.ts';
import { type Area, type Instance, type NodeWorld, SEED_NAMES } from './world.ts';

const WORK_MS = [0, 20, 20, 400];
/** When several members fail, their detection can take much longer than the default timeout. */
const PATIENT_MS = 60_000;

/** A member fails completely. Faults of single paths are left out, because they need not cause a suspicion. */
const FAILURES: Faults = {
	crash: ENDS.crash,
	hostFailure: ENDS.hostFailure,
	plannedRestart: ENDS.plannedRestart,
	crashLoop: ENDS.crashLoop,
	newNameOnOldAddress: ENDS.newNameOnOldAddress,
	pause: HOST_FAULTS.pause,
	regularPauses: HOST_FAULTS.regularPauses,
	suspension,
	async cutOff(world, { name }) {
		const others = namesOf(world.running).filter((each) => each !== name);
		const end = world.cluster.partition(name, others);
		await world.cluster.sleep(world.pick([300, 1_500, 9_000]));
		end();
	},
};

/** They move keys, and are no failures. */
const CHANGES: Faults = {
	scaleUp: (world) => world.add(),
	newTags: (_, { mesh }) => mesh.setTags({ service: 'other' }),
	newWeight: (world, { mesh }) => mesh.setWeight?.(world.pick([0, 3])),
};

/** Rejects with `[invariant] …` if one is broken. Even seeds have owners of a release, and so need the git history. */
export async function runFailoverSeed(seed: number, onTrace?: (trace: readonly string[]) => void): Promise<void> {
	const release = seed % 2 === 0 ? RELEASES_WITH_CHANNELS[(seed / 2) % RELEASES_WITH_CHANNELS.length] : undefined;
	const released = release && (await releasedStartNode(release));
	await runWorld({ seed, needs: { needsChannels: true }, onTrace }, async (world) => {
		const service = new Service(world);
		world.areas.push(service);
		for (let count = world.largeSize ?? 4 + world.below(6); count > 0; count--) await world.add();
		await recover(world);
		for (const instance of released ? targetsOf(world).slice(0, 2) : []) {
			await rollBack(world, instance, released!);
			service.started(world.latest(instance.name));
		}
		const strike = async (kinds: Faults, target: Instance): Promise<void> => {
			await world.cluster.sleep(world.below(1_000));
			const [kind, fault] = world.pick(Object.entries(kinds));
			world.cluster.log(`fault ${kind} on ${target.id}`);
			if (kinds !== CHANGES) service.troubled.add(target.name);
			await fault(world, target, new Set());
		};
		const several = (): Instance[] => targetsOf(world).filter((_, i) => i < 3 && world.chance(0.7));
		await service.callDuring(() => Promise.all(several().map((target) => strike(CHANGES, target))));
		await service.callDuring(() => strike(FAILURES, world.pick(targetsOf(world))));
		await service.callDuring(() => Promise.all(several().map((target) => strike(FAILURES, target))), PATIENT_MS);
		await service.callDuring(() => strike({ massLoss: massLoss(service) }, targetsOf(world)[0]!), PATIENT_MS);
	});
}

/** All members but the callers. */
function targetsOf({ running }: NodeWorld): Instance[] {
	return running.filter(({ name }) => !SEED_NAMES.includes(name));
}

/** At most seven hosts, because a request has eight attempts. */
function massLoss({ troubled }: Service): Fault {
	return (world) => {
		const names = namesOf(targetsOf(world)).slice(0, 7);
		for (const name of names) troubled.add(name);
		return stagger(world, names, (name) => restart(world, name, () => world.cluster.vanish(name)));
	};
}

class Service implements Area {
	/** The members that have had a fault, or that a caller has suspected, since the cluster has recovered. */
	readonly troubled = new Set<string>();
	readonly #world: NodeWorld;
	/** For each call, the members on which its handler has run. */
	readonly #runs: string[][] = [];

	constructor(world: NodeWorld) {
		this.#world = world;
	}

	started({ name, mesh, process }: Instance): void {
		mesh.handle('work', async (message) => {
			this.#runs[message.json<number>()]!.push(name);
			await process.sleep(this.#world.pick(WORK_MS));
			return message.text();
		});
		if (!SEED_NAMES.includes(name)) return;
		for (const event of ['suspect', 'dead'] as const) mesh.on(event, (member) => this.troubled.add(member.name));
	}

	/** Starts with a healthy cluster, and sends requests until the history has ended. */
	async callDuring(history: () => Promise<unknown>, timeoutMs?: number): Promise<void> {
		const { cluster } = this.#world;
		await recover(this.#world);
		this.troubled.clear();
		let isOver = false;
		const load = async (): Promise<void> => {
			const calls: Promise<string | undefined>[] = [];
			while (!isOver) {
				calls.push(this.#call(timeoutMs));
				await cluster.sleep(this.#world.below(40));
			}
			const failure = (await Promise.all(calls)).find((each) => each !== undefined);
			this.#world.check('key-request-is-answered', failure === undefined, failure ?? '');
		};
		const faults = history().then(() => cluster.sleep(1_000));
		await Promise.all([load(), faults.finally(() => (isOver = true))]);
		for (const [id, runs] of this.#runs.splice(0).entries()) {
			const healthy = runs.filter((name) => !this.troubled.has(name));
			this.#world.check('key-request-runs-once', healthy.length <= 1, `call ${id} has run on ${runs}`);
		}
	}

	/** Resolves to a text if the call fails. */
	async #call(timeoutMs: number | undefined): Promise<string | undefined> {
		const world = this.#world;
		const { name, mesh } = world.latest(world.pick(SEED_NAMES));
		const id = this.#runs.push([]) - 1;
		const what = `call ${id} of ${name} at ${Math.round(world.cluster.now)} ms`;
		const group = world.chance(0.3) ? mesh.group({ service: 'store' }) : mesh;
		return group.requestByKey(id, 'work', id, { timeoutMs }).then(
			(reply) => (reply.json() === id ? undefined : `${what} has the reply ${reply.text()}`),
			(error) => `${what} has failed on ${error.member}: ${error.message}`,
		);
	}
}
