// The two ways of docs/extras/jobs.md to divide many long-running targets, such as connections, among the processes.

import type { Mesh } from 'longbow-mesh';

/** Serves one target until the signal aborts. */
type Run = (target: string, signal: AbortSignal) => Promise<void>;

export function ownEach(mesh: Mesh, targets: readonly string[], run: Run): void {
	for (const target of targets) mesh.own(target, (signal) => run(target, signal), { retry: true });
}

/**
 * Call it after `await mesh.ready()`, because a node that has not joined yet owns every key. Call the function that
 * it returns when you shut down. `run` must catch its errors and reconnect by itself.
 *
 * Do not use `mesh.owns` in the listener. It also follows suspicions, and no `rebalance` reports their end. A process
 * would start the targets of a suspect, and keep them after the suspect has recovered.
 */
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
