// How docs/services/jobs.md divides many long-running targets, such as connections, among the processes.

import type { Mesh } from 'longbow-mesh';

/** Serves one target until the signal aborts. */
type Run = (target: string, signal: AbortSignal) => Promise<void>;

export function ownEach(mesh: Mesh, targets: readonly string[], run: Run): void {
	for (const target of targets) mesh.own(target, (signal) => run(target, signal));
}
