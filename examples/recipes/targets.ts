// The two ways of docs/jobs.md to divide many long-running targets, such as connections, among the processes.

import type { Mesh } from 'longbow-mesh';

/** Serves one target until the signal aborts. */
type Run = (target: string, signal: AbortSignal) => Promise<void>;

export function ownEach(mesh: Mesh, targets: readonly string[], run: Run): void {
	for (const target of targets) mesh.own(target, (signal) => run(target, signal), { retry: true });
}

export function followRing(mesh: Mesh, targets: readonly string[], run: Run): () => void {
	const running = new Map<string, AbortController>();

	function update(): void {
		for (const target of targets) {
			if (mesh.ring.owner(target) !== mesh.name) {
				running.get(target)?.abort();
				running.delete(target);
			} else if (!running.has(target)) {
				const controller = new AbortController();
				running.set(target, controller);
				void run(target, controller.signal);
			}
		}
	}

	update();
	const removeListener = mesh.on('rebalance', update);
	return () => {
		removeListener();
		for (const controller of running.values()) controller.abort();
	};
}
