// Members remove schedules while their runs wait for a turn, and then register them again, leave, or go on without them.
// There are no faults, because each due time is promised to run once only while members join, leave or restart in turn.

import type { ScheduledRun } from '../../src/mesh/index.ts';
import { EPOCH_MS } from './areas/schedules.ts';
import { addWorker } from './job-seed.ts';
import { type Instance, isRunning, type NodeWorld } from './world.ts';

const KEYS = Array.from({ length: 12 }, (_, i) => `tenant-${i}`);
const PERIOD_MS = 30_000;
/** Longer than the calls of one turn may take, so all other runs wait. */
const CALL_MS = 60;
const TIMING = { protocolPeriodMs: 1_500, ackTimeoutMs: 500, suspicionTimeoutMs: 6_000 };

/** The schedules of all members, and what becomes of their first due time. */
class Tenants {
	/** The key and the due time of each call. */
	readonly calls: string[] = [];
	/** An error in a run would only become a warning. */
	readonly callsAfterStop: string[] = [];
	/** The runs that were waiting when their schedule was removed. */
	readonly unstarted: { readonly name: string; readonly key: string }[] = [];
	readonly #world: NodeWorld;
	readonly #quorum: number | undefined;
	readonly #stops = new Map<string, () => void>();
	#removalsLeft: number;

	constructor(world: NodeWorld, quorum: number | undefined) {
		this.#world = world;
		this.#quorum = quorum;
		this.#removalsLeft = world.pick([1, 2, 3]);
	}

	has(instance: Instance, key: string): boolean {
		return this.#stops.has(`${instance.id} ${key}`);
	}

	register(instance: Instance, key: string): void {
		const world = this.#world;
		let isStopped = false;
		const run = ({ dueAt }: ScheduledRun): void => {
			const call = `${key} ${+dueAt - EPOCH_MS}`;
			world.cluster.log(`${instance.id} starts ${call}`);
			this.calls.push(call);
			if (isStopped) this.callsAfterStop.push(`${call} on ${instance.id}`);
			instance.process.loop.block(CALL_MS);
			if (+dueAt === EPOCH_MS + PERIOD_MS && world.chance(0.6) && this.#removalsLeft-- > 0) void this.#reload(instance);
		};
		const stop = instance.mesh.schedule(key, PERIOD_MS, run, { quorum: this.#quorum });
		this.#stops.set(`${instance.id} ${key}`, () => {
			isStopped = true;
			stop();
		});
	}

	/** Begins inside a run, or between two. */
	async #reload(instance: Instance): Promise<void> {
		const world = this.#world;
		if (world.chance(0.7)) await instance.process.sleep(0);
		const share = world.pick([0.5, 1]);
		const keys = KEYS.filter((key) => this.has(instance, key) && world.chance(share));
		for (const key of keys) this.#remove(instance, key);
		const next = world.pick([0, 0, 300, 4_000, 'nothing', 'leave'] as const);
		world.cluster.log(`${instance.id} has removed ${keys}; next: ${next}`);
		if (typeof next === 'number') {
			if (next > 0) await world.cluster.sleep(next);
			if (isRunning(instance)) for (const key of keys) this.register(instance, key);
		} else if (next === 'leave' && isRunning(instance) && world.running.length > (this.#quorum ?? 0)) {
			instance.isLeaving = true;
			await instance.mesh.leave();
		}
	}

	#remove({ id, name, mesh }: Instance, key: string): void {
		const isAnnounced = mesh.status.jobs!.some((job) => job.key === key && job.state === 'running');
		if (isAnnounced && !this.calls.includes(`${key} ${PERIOD_MS}`)) this.unstarted.push({ name, key });
		this.#stops.get(`${id} ${key}`)?.();
		this.#stops.delete(`${id} ${key}`);
	}
}

/** `warnings` receives the node, the code and the message of each warning. */
export async function runRemovals(world: NodeWorld, warnings: readonly string[]): Promise<void> {
	const { cluster } = world;
	const quorum = world.chance(0.3) ? 2 : undefined;
	const tenants = new Tenants(world, quorum);
	const size = quorum ? 3 : world.pick([1, 2, 3]);
	for (let i = 0; i < size; i++) await addWorker(world, { ...TIMING, clockOffsetMs: world.pick([-300, 0, 300]) });
	await cluster.sleep(5_000);
	for (const instance of world.running) for (const key of KEYS) tenants.register(instance, key);
	await cluster.sleep(2 * PERIOD_MS + 10_000 - cluster.now);

	const { calls, callsAfterStop, unstarted } = tenants;
	world.check('removed-schedule-is-not-called', callsAfterStop.length === 0, callsAfterStop.join());
	for (const key of KEYS) {
		const seen = calls.filter((call) => call.startsWith(`${key} `)).join();
		const isKept = world.running.some((instance) => tenants.has(instance, key));
		const allowed = isKept ? [`${key} ${PERIOD_MS},${key} ${2 * PERIOD_MS}`] : ['', `${key} ${PERIOD_MS}`];
		world.check('due-time-runs-once', allowed.includes(seen), `the calls of ${key} are: ${seen}`);
	}
	for (const { name, key } of unstarted) {
		const report = new RegExp(`^${name} MESH_SCHEDULE_ABORTED .*(${key}\\b|\\d more).* has not started`);
		const isReported = warnings.some((text) => report.test(text));
		world.check('interrupted-run-is-reported', isReported, `${key} on ${name}: not started, and no warning`);
	}
	const lost = warnings.filter((text) => text.includes('MESH_SCHEDULE_LOST'));
	world.check('no-false-lost-run', lost.length === 0, lost.join());
}
