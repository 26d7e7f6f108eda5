// Runs of a schedule that throw, overrun or block, while their members leave, crash, stall or change their tags.
// There is no partition, because a due time that runs on both sides has no single outcome.

import type { ScheduledRun } from '../../src/mesh/index.ts';
import { WORKER } from './areas/exclusive-jobs.ts';
import { perhapsBusy } from './busy.ts';
import { ENDS, HOST_FAULTS, NETWORK_FAULTS, suspension } from './faults.ts';
import { overlapFaults } from './histories.ts';
import { addWorker, replace } from './job-seed.ts';
import { PLANNED_CHANGES } from './quorum-faults.ts';
import { type Instance, isRunning, type NodeWorld } from './world.ts';

const KEY = 'invoices';
const PERIOD_MS = 6_000;
/** The detection of a crash, and the turns of three members. */
const LOSS_MS = 30_000;
const TIMING = { protocolPeriodMs: 600, suspicionTimeoutMs: 6_000, leaveTimeoutMs: 1_000 };

interface Run {
	readonly instance: Instance;
	readonly dueAt: string;
	outcome: 'running' | 'completed' | 'failed' | 'aborted';
	hasReturned: boolean;
}

class Runs {
	readonly all: Run[] = [];
	/** An error in a run would only become a warning. */
	readonly overlaps: string[] = [];
	readonly killed = new Set<Instance>();
	readonly closed = new Set<Instance>();
	/** New runs return at once. */
	isCalm = false;
	readonly #world: NodeWorld;
	readonly #quorum: number | undefined;
	readonly #stops = new Map<Instance, () => void>();
	/** The names that any member has declared dead. */
	readonly dead = new Set<string>();

	constructor(world: NodeWorld, quorum: number | undefined) {
		this.#world = world;
		this.#quorum = quorum;
	}

	started(instance: Instance): void {
		instance.mesh.on('dead', ({ name }) => this.dead.add(name));
		this.register(instance);
	}

	/** Stops an earlier registration. */
	register(instance: Instance): void {
		this.#stops.get(instance)?.();
		const run = (due: ScheduledRun): Promise<void> => this.#run(instance, due);
		this.#stops.set(instance, instance.mesh.group(WORKER).schedule(KEY, PERIOD_MS, run, { quorum: this.#quorum }));
	}

	async #run(instance: Instance, { dueAt, signal }: ScheduledRun): Promise<void> {
		const world = this.#world;
		const rival = this.all.find(
			({ instance: other, hasReturned }) => !hasReturned && isRunning(other) && !this.dead.has(other.name),
		);
		// A process that reached no member at its start, for example because the only one was blocked, is its own cluster.
		const hasMet = rival && (instance.mesh.members.length > 1 || instance.mesh.member(rival.instance.name));
		if (rival && hasMet && !this.dead.has(instance.name))
			this.overlaps.push(`${instance.id} starts beside ${rival.instance.id}`);
		const run: Run = { instance, dueAt: dueAt.toISOString(), outcome: 'running', hasReturned: false };
		this.all.push(run);
		world.cluster.log(`${instance.id} starts ${run.dueAt}`);
		const end = (outcome: Run['outcome']): void => {
			if (run.outcome === 'running') run.outcome = outcome;
		};
		signal.addEventListener('abort', () => end('aborted'));
		try {
			if (!this.isCalm) await this.#work(instance, signal);
			end('completed');
		} finally {
			end('failed');
			run.hasReturned = true;
		}
	}

	async #work(instance: Instance, signal: AbortSignal): Promise<void> {
		const world = this.#world;
		if (world.chance(0.15)) void block(world, instance);
		await instance.process.sleep(world.pick([0, 2_000, 4_000, 14_000]), world.chance(0.6) ? { signal } : undefined);
		if (world.chance(0.25)) throw new Error('the database is down');
	}
}

const EVENTS: Readonly<Record<string, (world: NodeWorld, target: Instance, runs: Runs) => unknown>> = {
	block,
	register: (_, target, runs) => runs.register(target),
	async leave(world, target) {
		await world.leave(target);
		await world.cluster.restart(target.name);
	},
	async close(world, target, runs) {
		runs.closed.add(target);
		await target.mesh.close();
		await world.cluster.restart(target.name);
	},
	crash(world, target, runs) {
		runs.killed.add(target);
		return replace(world, target, 'kill');
	},
	async leaveGroup(world, { mesh }) {
		await mesh.setTags({});
		await world.cluster.sleep(world.pick([1_000, 8_000]));
		await mesh.setTags(WORKER);
	},
};

async function block(world: NodeWorld, { process: { loop } }: Instance): Promise<void> {
	if (loop.isPaused) return;
	loop.pause();
	await world.cluster.sleep(world.pick([1_500, 3_500]));
	loop.resume();
}

/**
 * Without a quorum, runs overlap if a claim does not reach the other member. So this history leaves out the faults of the
 * network that lose packets.
 */
export async function runOverlaps(world: NodeWorld): Promise<void> {
	const runs = new Runs(world, undefined);
	world.areas.push(runs);
	for (let size = world.pick([2, 3, 4]); size > 0; size--) await addWorker(world, TIMING);
	await world.cluster.sleep(PERIOD_MS);
	const { tcpBlocked, smallMtu, regions, connectionReset } = NETWORK_FAULTS;
	const network = { tcpBlocked, smallMtu, regions, connectionReset };
	const scaleUp = (): Promise<unknown> => addWorker(world, TIMING);
	const faults = { ...ENDS, ...HOST_FAULTS, ...PLANNED_CHANGES, ...network, suspension, scaleUp };
	await perhapsBusy(world, () => overlapFaults(world, faults, 3 * PERIOD_MS));
	await world.cluster.sleep(2 * PERIOD_MS);
	world.check('scheduled-runs-never-overlap', runs.overlaps.length === 0, runs.overlaps.join());
}

/** `warnings` receives the node, the code and the message of each warning. */
export async function runOutcomes(world: NodeWorld, warnings: readonly string[]): Promise<void> {
	const { cluster } = world;
	const quorum = world.chance(0.4) ? 2 : undefined;
	const runs = new Runs(world, quorum);
	world.areas.push(runs);
	for (let size = quorum ? 3 : world.pick([2, 3]); size > 0; size--) await addWorker(world, TIMING);
	await cluster.sleep(PERIOD_MS);
	for (let count = 4; count > 0; count--) {
		await cluster.sleep(world.below(2 * PERIOD_MS));
		const runner = runs.all.at(-1)?.instance;
		const target = runner && isRunning(runner) && world.chance(0.7) ? runner : world.pick(world.running);
		await cluster.until(() => world.running.every(({ process }) => !process.loop.isPaused));
		const [kind, event] = world.pick(Object.entries(EVENTS));
		cluster.log(`${kind} on ${target.id}`);
		await event(world, target, runs);
		await Promise.all(world.running.map(({ mesh }) => mesh.ready()));
	}
	runs.isCalm = true;
	const count = runs.all.length;
	await world.eventually('schedule-resumes', 40_000, () => runs.all.length === count && 'no run has started');
	world.check('scheduled-runs-never-overlap', runs.overlaps.length === 0, runs.overlaps.join());
	for (const { instance, dueAt, outcome } of runs.all) {
		if (runs.killed.has(instance) || (outcome !== 'failed' && outcome !== 'aborted')) continue;
		const hasWarning = warnings.some((text) => text.startsWith(`${instance.name} `) && text.includes(dueAt));
		world.check('interrupted-run-is-reported', hasWarning, `${dueAt} on ${instance.id}: ${outcome}, and no warning`);
	}
	await checkLostRuns(world, runs, warnings);
	await world.eventually('due-time-has-outcome', 10_000, () => wrongOutcome(world, runs));
}

/** A member reports a run that was killed, or skips its due time if the start was not announced. */
async function checkLostRuns(world: NodeWorld, runs: Runs, warnings: readonly string[]): Promise<void> {
	const isReported = ({ dueAt }: Run, code: RegExp): boolean =>
		warnings.some((text) => code.test(text) && text.includes(dueAt));
	await world.eventually('interrupted-run-is-reported', LOSS_MS, () => {
		const killed = runs.all.filter(({ instance, outcome }) => runs.killed.has(instance) && outcome === 'running');
		const silent = killed.find((run) => !isReported(run, /MESH_SCHEDULE_(LOST|SKIPPED)/));
		return silent && `${silent.dueAt} on ${silent.instance.id}: killed, and no warning`;
	});
	for (const run of runs.all.filter((each) => isReported(each, /MESH_SCHEDULE_LOST/))) {
		const { instance, dueAt } = run;
		const hasFailed = runs.killed.has(instance) || runs.closed.has(instance) || runs.dead.has(instance.name);
		world.check('no-false-lost-run', hasFailed, `${dueAt} on ${instance.id} was reported as lost`);
	}
}

/** Only a process that has been killed or closed can fail to report an outcome. */
function wrongOutcome(world: NodeWorld, runs: Runs): string | undefined {
	for (const { id, mesh } of world.running) {
		const listed = mesh.status.jobs!.at(-1)!.schedule!.runs!;
		for (const { instance, dueAt, outcome } of runs.all.filter((run) => run.dueAt >= (listed.at(-1)?.dueAt ?? ''))) {
			const shown = listed.find((run) => run.dueAt === dueAt)?.outcome;
			// A process that has reached no member at its start can repeat a due time, and only one outcome is listed.
			const isTrue = runs.all.some((run) => run.dueAt === dueAt && run.outcome === shown);
			if (!isTrue && !(shown === 'unknown' && (runs.killed.has(instance) || runs.closed.has(instance))))
				return `${id} shows ${shown} for ${dueAt}, which is ${outcome} on ${instance.id}`;
		}
	}
	return undefined;
}
