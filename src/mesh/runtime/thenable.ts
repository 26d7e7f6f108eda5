// Recognises the promises that application code returns.

/**
 * Does not use `instanceof`, because a promise can come from a library, and zone.js makes `then` return its own class.
 */
export function isThenable(value: unknown): value is PromiseLike<unknown> {
	return typeof (value as Partial<PromiseLike<unknown>> | undefined)?.then === 'function';
}

/** For a value that is reported as invalid: if it is a promise, its rejection must not end the process. */
export function ignoreRejection(value: unknown): void {
	if (isThenable(value)) value.then(undefined, () => undefined);
}
