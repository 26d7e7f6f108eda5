// Runs one seed of the search for `requestByKey`: two healthy members send requests while the other members change or fail.

import type { Group, MeshError } from '../../src/mesh/index.ts';
import { ENDS, type Fault, type Faults, HOST_FAULTS, namesOf, restart, suspension } from './faults.ts';
import { releasedStartNode, rollBack } from './released-node.ts';
import { recover } from './run-seed.ts';
import { runWorld } from './run-world.ts';
import { stagger } from './uneven.ts';
import { type Area, type Instance, isRunning, type NodeWorld, SEED_NAMES } from './world.ts';

const WORK_MS = [0, 20, 20, 400];
/** When several members fail, their detection can take much longer than the default timeout. */
const PATIENT_MS = 60_000;

/** What the data of a request does to the process of its handler. */
const HARMS = ['crash', 'hang', 'block'] as const;
const BLOCK_MS = [800, 1_500, 4_000];
/** From the end of a block to the arrival of the reply. */
const REPLY_MS = 100;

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
	newWeight: (world, { mesh }) => mesh.setWeight(world.pick([0, 3])),
};

/** Rejects with `[invariant] …` if one is broken. Even seeds have owners of the release, and so need the git history. */
export async function runFailoverSeed(seed: number, onTrace?: (trace: readonly string[]) => void): Promise<void> {
	const released = seed % 2 === 0 ? await releasedStartNode() : undefined;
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
			if (kinds !== CHANGES) service.faulty.add(target.name);
			await fault(world, target, new Set());
		};
		const several = (): Instance[] => targetsOf(world).filter((_, i) => i < 3 && world.chance(0.7));
		await service.callDuring(() => Promise.all(several().map((target) => strike(CHANGES, target))));
		await service.callDuring(() => strike(FAILURES, world.pick(targetsOf(world))));
		await service.callDuring(() => Promise.all(several().map((target) => strike(FAILURES, target))), PATIENT_MS);
		await service.callDuring(() => strike({ massLoss: massLoss(service) }, targetsOf(world)[0]!), PATIENT_MS);
		const harm = { kind: world.pick(HARMS), blockMs: world.pick(BLOCK_MS) };
		await service.callDuring(() => service.sendHarmful(harm), PATIENT_MS);
	});
}

/** All members but the callers. */
function targetsOf({ running }: NodeWorld): Instance[] {
	return running.filter(({ name }) => !SEED_NAMES.includes(name));
}

/** At most seven hosts, because a request has eight attempts. */
function massLoss({ faulty }: Service): Fault {
	return (world) => {
		const names = namesOf(targetsOf(world)).slice(0, 7);
		for (const name of names) faulty.add(name);
		return stagger(world, names, (name) => restart(world, name, () => world.cluster.vanish(name)));
	};
}

interface Harm {
	readonly kind: (typeof HARMS)[number];
	readonly blockMs: number;
}

interface Call {
	readonly id: number;
	readonly what: string;
	readonly caller: string;
	readonly group: Pick<Group, 'route'>;
	/** The first owner, and each successor that was running when the key moved to it. They can fail before their run. */
	readonly owners: Set<string | undefined>;
	readonly harm: Harm | undefined;
	/** The member of each run of its handler. */
	readonly runs: string[];
	reply?: string;
	error?: MeshError;
}

class Service implements Area {
	/** The members that have had a fault since the cluster has recovered. */
	readonly faulty = new Set<string>();
	/** The members that a caller has suspected in that time. */
	readonly #suspected = new Set<string>();
	readonly #world: NodeWorld;
	readonly #calls: Call[] = [];

	constructor(world: NodeWorld) {
		this.#world = world;
	}

	started({ name, mesh, process }: Instance): void {
		const isCaller = SEED_NAMES.includes(name);
		mesh.handle('work', async (message) => {
			const { runs, harm } = this.#calls[message.json<number>()]!;
			runs.push(name);
			if (harm && !isCaller) this.#suffer(name, harm);
			await process.sleep(this.#world.pick(WORK_MS));
			return message.text();
		});
		if (!isCaller) return;
		for (const event of ['suspect', 'dead'] as const) {
			mesh.on(event, (member) => {
				this.#suspected.add(member.name);
				this.#noteOwners(name);
			});
		}
	}

	/** Starts with a healthy cluster, and sends requests until the history has ended. */
	async callDuring(history: () => Promise<unknown>, timeoutMs?: number): Promise<void> {
		const { cluster } = this.#world;
		await recover(this.#world);
		this.faulty.clear();
		this.#suspected.clear();
		let isOver = false;
		const load = async (): Promise<void> => {
			const calls: Promise<Call>[] = [];
			while (!isOver) {
				calls.push(this.#call(timeoutMs));
				await cluster.sleep(this.#world.below(40));
			}
			await Promise.all(calls);
		};
		const faults = history().then(() => cluster.sleep(1_000));
		await Promise.all([load(), faults.finally(() => (isOver = true))]);
		for (const call of this.#calls.splice(0)) this.#check(call);
	}

	/** Sends one request that harms each member that gets it, except the callers, and then waits until those run again. */
	async sendHarmful(harm: Harm): Promise<void> {
		const world = this.#world;
		const { cluster } = world;
		await cluster.sleep(world.below(1_000));
		const startedAt = cluster.now;
		const { what, reply } = await this.#call(undefined, harm);
		const tookMs = cluster.now - startedAt;
		if (harm.kind !== 'block') {
			for (const name of this.faulty) await cluster.restart(name);
			return;
		}
		const isPrompt = reply !== undefined && tookMs <= harm.blockMs + REPLY_MS;
		world.check('key-request-first-reply-wins', isPrompt, `${what} took ${tookMs} ms, and blocks for ${harm.blockMs}`);
		await cluster.sleep(harm.blockMs);
	}

	#noteOwners(caller: string): void {
		for (const call of this.#calls) {
			const isOpen = call.caller === caller && call.reply === undefined && call.error === undefined;
			const [owner] = isOpen ? call.group.route(call.id) : [];
			if (owner && isRunning(this.#world.latest(owner.name))) call.owners.add(owner.name);
		}
	}

	#suffer(name: string, { kind, blockMs }: Harm): void {
		const { cluster } = this.#world;
		cluster.log(`a request makes ${name} ${kind}`);
		this.faulty.add(name);
		if (kind === 'crash') cluster.kill(name);
		else cluster.pause(name);
		if (kind === 'block') void cluster.sleep(blockMs).then(() => cluster.resume(name));
	}

	async #call(timeoutMs: number | undefined, harm?: Harm): Promise<Call> {
		const world = this.#world;
		const { name, mesh } = world.latest(world.pick(SEED_NAMES));
		const id = this.#calls.length;
		const what = `call ${id} of ${name} at ${Math.round(world.cluster.now)} ms`;
		const group = world.chance(0.3) ? mesh.group({ service: 'store' }) : mesh;
		const call: Call = { id, what, caller: name, group, owners: new Set([group.route(id)[0]?.name]), harm, runs: [] };
		this.#calls.push(call);
		await group.requestByKey(id, 'work', id, { timeoutMs }).then(
			(reply) => (call.reply = reply.text()),
			(error) => (call.error = error),
		);
		return call;
	}

	#check(call: Call): void {
		const world = this.#world;
		const { id, what, runs, reply, error } = call;
		const healthy = runs.filter((name) => !this.faulty.has(name) && !this.#suspected.has(name));
		world.check('key-request-reaches-two-members', new Set(runs).size <= 2, `${what} has run on ${runs}`);
		world.check('key-request-runs-once', healthy.length <= 1, `${what} has run on ${runs}`);
		const result = error ? `has failed on ${error.member}: ${error.message}` : `has the reply ${reply}`;
		const isAnswered = reply === `${id}` || this.#hasLostTwoMembers(call);
		world.check('key-request-is-answered', isAnswered, `${what} ${result}, after runs on ${runs}`);
	}

	/** The only excuse for a failed call. */
	#hasLostTwoMembers({ owners, runs, error }: Call): boolean {
		const [, ...names] = /^both (\S+) and (\S+) failed/.exec(error?.message ?? '') ?? [];
		const hasGotIt = (name: string): boolean => owners.has(name) || runs.includes(name);
		return names.length === 2 && names.every((name) => hasGotIt(name) && this.faulty.has(name));
	}
}
