// Runs a periodic job on the member that owns its name. Used by ../scheduler.ts, and tested in ../testing.ts.

import { setTimeout } from 'node:timers/promises';
import type { Mesh } from 'longbow-mesh';

interface Job {
	readonly name: string;
	readonly everyMs: number;
	run(): unknown;
}

function realSleep(ms: number, options: { signal: AbortSignal }): Promise<void> {
	return setTimeout(ms, undefined, options);
}

/** `sleep` is a parameter, so that tests can pass a simulated one. */
export function schedule(mesh: Mesh, job: Job, sleep = realSleep): void {
	// Both sides of a partition run the job. The option `quorum` prevents that; see docs/jobs.md.
	mesh.own(job.name, async (signal) => {
		while (!signal.aborted) {
			await job.run();
			await sleep(job.everyMs, { signal });
		}
	});
}
