// Compares the start of each run of a job or schedule with the runs of all other processes.

import type { Instance, NodeWorld } from '../world.ts';

/** The time that a run with a quorum has to end after `held()` has become false. */
export const QUORUM_END_MS = 2_000;
const POLL_MS = 100;

interface Run {
	readonly key: string;
	readonly instance: Instance;
	readonly held: () => boolean;
	/** When `held()` was last seen to be true. */
	heldAt: number;
	/** Whether its process has been paused or busy since then, so that it may end late. */
	isDelayed: boolean;
}

export class Exclusion {
	/** From the first fault on, runs without a quorum may overlap. */
	hasFaults = false;
	readonly #world: NodeWorld;
	readonly #hasQuorum: boolean;
	readonly #runs = new Set<Run>();

	constructor(world: NodeWorld, hasQuorum: boolean) {
		this.#world = world;
		this.#hasQuorum = hasQuorum;
		void this.#poll();
	}

	runsOf(key: string): Run[] {
		return [...this.#runs].filter((run) => run.key === key && !run.instance.process.loop.isKilled);
	}

	/** Checks that the run may start, and counts it as running until `work` resolves. */
	async run(key: string, instance: Instance, held: () => boolean, work: () => Promise<unknown>): Promise<void> {
		const world = this.#world;
		const { now } = world.cluster;
		for (const other of this.hasFaults && !this.#hasQuorum ? [] : this.runsOf(key)) {
			const detail = `${key} starts on ${instance.id} beside its run on ${other.instance.id}`;
			world.check('planned-changes-never-overlap', this.#hasQuorum, detail);
			world.check('quorum-job-starts-alone', other.isDelayed && now - other.heldAt > QUORUM_END_MS, detail);
			world.check('held-on-one-member', !other.held(), detail);
		}
		const run = { key, instance, held, heldAt: now, isDelayed: false };
		this.#runs.add(run);
		await work();
		this.#runs.delete(run);
		world.cluster.log(`${instance.id} ends ${key}`);
	}

	/** From outside the processes, because a busy one would see `held()` change up to a turn late. */
	async #poll(): Promise<never> {
		const { cluster } = this.#world;
		for (;;) {
			await cluster.sleep(POLL_MS);
			for (const run of this.#runs) {
				const { isKilled, isPaused, isBusy } = run.instance.process.loop;
				if (!isKilled && !isPaused && run.held()) Object.assign(run, { heldAt: cluster.now, isDelayed: false });
				run.isDelayed ||= isPaused || isBusy;
			}
		}
	}
}
