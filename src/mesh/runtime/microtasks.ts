// Waits until all pending continuations of promises have run.

/**
 * Calls back when the queue of microtasks is empty, and before any input or timer: a tick that a microtask adds runs only
 * then, also on Bun and Deno. The fake timers of a test can keep it from calling back at all.
 */
export function afterMicrotasks(callback: () => void): void {
	void Promise.resolve().then(() => process.nextTick(callback));
}
