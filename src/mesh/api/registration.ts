// The options of the methods that register a function.

/** Options of `subscribe`, `handle` and `on`, which `own` and `schedule` also take. */
export interface RegistrationOptions {
	/**
	 * Aborting this signal removes the registration, as the returned function does. If the signal has already aborted,
	 * nothing is registered.
	 */
	readonly signal?: AbortSignal | undefined;
}

/**
 * The last argument of `on`. A number is ignored, so that a bound method can be the callback of `forEach`, which passes
 * an index.
 */
export type ListenerOptions = RegistrationOptions | number;
