// Rollouts that change or remove a schedule, beside members that do not have it or only watch it.
// They have no faults, because each due time is promised to run once only while members join, leave or restart in turn.

import { WORKER } from './areas/exclusive-jobs.ts';
import { EPOCH_MS } from './areas/schedules.ts';
import { addWorker } from './job-seed.ts';
import type { Instance, NodeWorld } from './world.ts';

const KEY = 'invoices';
const TIMING = { protocolPeriodMs: 1_500, ackTimeoutMs: 500, suspicionTimeoutMs: 3_000 };
/** How far two clocks can be apart, and the time for which a claim is in flight. */
const MARGIN_MS = 1_000;
const LATE_MS_MAX = 10_000;

/** The schedule of one release. All times count from the start of the cluster. */
interface Version {
	readonly periodMs: number;
	readonly phaseMs: number;
	/** When the first process registered it. */
	since: number;
}

interface Start {
	readonly due: number;
	readonly at: number;
}

class Releases {
	/** What new processes register; nothing if the release has removed the schedule. */
	current: Version | undefined;
	readonly starts: Start[] = [];
	readonly #world: NodeWorld;
	readonly #quorum: number | undefined;
	readonly #versions: Version[] = [];

	constructor(world: NodeWorld, quorum: number | undefined) {
		this.#world = world;
		this.#quorum = quorum;
	}

	change(): void {
		const world = this.#world;
		const periodMs = world.pick([24_000, 24_000, 36_000]);
		this.current = { periodMs, phaseMs: 3_000 * world.below(8), since: Number.POSITIVE_INFINITY };
		this.#versions.push(this.current);
	}

	/** Starts a process, which registers the current schedule at once or after a while. */
	async add(tags: Readonly<Record<string, string>> = WORKER): Promise<Instance> {
		const world = this.#world;
		const instance = await addWorker(world, { ...TIMING, tags, clockOffsetMs: world.pick([-300, 0, 300]) });
		const delayMs = world.pick([0, 0, 300, 2_000]);
		if (delayMs > 0) await world.cluster.sleep(delayMs);
		if (this.current) this.#register(instance, this.current);
		await instance.mesh.ready();
		return instance;
	}

	#register({ id, mesh }: Instance, version: Version): void {
		const world = this.#world;
		const registeredAt = world.cluster.now;
		version.since = Math.min(version.since, registeredAt);
		world.cluster.log(`${id} registers ${JSON.stringify(version)}`);
		const run = ({ dueAt }: { dueAt: Date }): void => {
			const due = +dueAt - EPOCH_MS;
			world.cluster.log(`${id} starts ${due}`);
			const isFirst = this.starts.every((start) => start.due !== due);
			world.check('due-time-runs-once', isFirst, `${due} starts again on ${id}`);
			const isAllowed = due >= version.since - MARGIN_MS || this.#wasMissed(version, registeredAt);
			world.check('changed-schedule-starts-no-past-time', isAllowed, `${id} starts ${due}, before ${version.since}`);
			this.starts.push({ due, at: world.cluster.now });
		};
		const when = (after: Date): Date => new Date(EPOCH_MS + dueAfter(version, +after - EPOCH_MS));
		mesh.group(WORKER).schedule(KEY, when, run, { quorum: this.#quorum });
	}

	/** Whether a due time of an earlier version had passed at that time, and had not started. */
	#wasMissed(version: Version, at: number): boolean {
		const last = Math.max(0, ...this.starts.filter((start) => start.at < at - MARGIN_MS).map(({ due }) => due));
		return this.#versions
			.slice(0, this.#versions.indexOf(version))
			.some((earlier) => dueAfter(earlier, Math.max(last, earlier.since - MARGIN_MS)) <= at + MARGIN_MS);
	}
}

export async function runChanges(world: NodeWorld): Promise<void> {
	const { cluster } = world;
	const quorum = world.chance(0.2) ? 2 : undefined;
	const releases = new Releases(world, quorum);
	const size = quorum ? 3 : world.pick([1, 1, 2]);
	const hasBystander = !quorum && world.chance(0.5);
	if (hasBystander) await addWorker(world, { ...TIMING, weight: world.pick([0, 3]) });
	releases.change();
	const processes: Instance[] = [];
	while (processes.length < size) processes.push(await releases.add());
	const hasWatcher = world.chance(0.3);
	if (hasWatcher) processes.push(await releases.add({}));
	for (let rollouts = 2; rollouts > 0; rollouts--) {
		await cluster.sleep(world.below(40_000));
		if (rollouts > 1 && world.chance(0.2)) releases.current = undefined;
		else if (!releases.current || world.chance(0.8)) releases.change();
		for (const [i, old] of processes.entries()) {
			const hasSurge = world.running.length === 1 || world.chance(0.5);
			if (!hasSurge) await world.leave(old).then(() => cluster.sleep(world.pick([0, 4_000])));
			processes[i] = await releases.add(i < size ? WORKER : {});
			if (hasSurge) await world.leave(old);
		}
	}
	const due = dueAfter(releases.current!, cluster.now + MARGIN_MS);
	await cluster.sleep(due - cluster.now);
	await world.eventually(
		'due-time-runs-once',
		LATE_MS_MAX,
		() => releases.starts.at(-1)?.due !== due && `${due} has not started`,
	);
}

function dueAfter({ periodMs, phaseMs }: Version, after: number): number {
	return (Math.floor((after - phaseMs) / periodMs) + 1) * periodMs + phaseMs;
}
