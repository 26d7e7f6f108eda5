// Registers continuous jobs on the members of one process, and records their runs.

import type { Mesh } from '../../src/mesh/index.ts';

interface Job {
	readonly key: string;
	/** The member of each active run. */
	readonly runners: string[];
	/** In real time, like `endedAt`. */
	startedAt: number;
	endedAt: number;
}

export class JobRuns {
	readonly jobs: readonly Job[];
	/** For each start since `reset`, how long its job had been without a run, in real milliseconds. */
	idleMs: number[] = [];
	overlaps = 0;
	readonly #failing = new Set<string>();
	readonly #rejects = new Map<(error: Error) => void, string>();

	constructor(count: number) {
		this.jobs = Array.from({ length: count }, (_, i) => ({ key: `job-${i}`, runners: [], startedAt: 0, endedAt: 0 }));
	}

	/** `stop` is the work of a run after its abort. */
	register(mesh: Mesh, quorum?: number, stop?: () => Promise<void>): void {
		for (const job of this.jobs)
			mesh.own(job.key, (signal) => this.#run(job, mesh.name, signal, stop), { retry: true, quorum });
	}

	/** From now on, all runs and attempts on this member throw. */
	fail(name: string): void {
		this.#failing.add(name);
		for (const [reject, runner] of this.#rejects) if (runner === name) reject(new Error('no database'));
	}

	/** Whether each job runs once, on the member that all of `meshes` see as its owner. */
	isSettled(meshes: readonly Mesh[]): boolean {
		return this.jobs.every(
			({ key, runners }) => runners.length === 1 && meshes.every(({ ring }) => ring.owner(key) === runners[0]),
		);
	}

	reset(): void {
		this.idleMs = [];
		this.overlaps = 0;
	}

	async #run(job: Job, name: string, signal: AbortSignal, stop?: () => Promise<void>): Promise<void> {
		const isOverlap = job.runners.length > 0;
		if (isOverlap) this.overlaps++;
		if (this.#failing.has(name)) throw new Error('no database');
		job.runners.push(name);
		job.startedAt = performance.now();
		this.idleMs.push(isOverlap ? 0 : job.startedAt - job.endedAt);
		try {
			await new Promise((resolve, reject) => {
				this.#rejects.set(reject, name);
				signal.addEventListener('abort', () => resolve(this.#rejects.delete(reject)));
			});
			await stop?.();
		} finally {
			job.runners.splice(job.runners.indexOf(name), 1);
			job.endedAt = performance.now();
		}
	}
}
