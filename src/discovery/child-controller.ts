// An abort controller that also aborts with another signal.

/**
 * Replaces `AbortSignal.any`, whose listeners Node.js holds globally until the signal aborts. Simulated nodes end without
 * an abort, so each of them would keep its whole cluster in memory.
 */
export function childController(parent: AbortSignal): AbortController {
	const child = new AbortController();
	const abort = (): void => child.abort(parent.reason);
	parent.addEventListener('abort', abort);
	child.signal.addEventListener('abort', () => parent.removeEventListener('abort', abort));
	if (parent.aborted) abort();
	return child;
}
