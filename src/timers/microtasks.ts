// Waits until all pending continuations of promises have run.

/**
 * Calls back when the microtask queue is empty, and before any input or timer. A `process.nextTick` callback that is
 * added by a microtask runs at that point, also on Bun and Deno. The fake timers of a test can prevent the call.
 */
export function afterMicrotasks(callback: () => void): void {
	void Promise.resolve().then(() => process.nextTick(callback));
}

/** Deno emits packets from microtasks, so the continuations that one packet causes can still be pending at the next. */
export const INPUT_WAITS_FOR_MICROTASKS: boolean = process.versions.deno === undefined;
