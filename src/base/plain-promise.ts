// Recognises the results of a callback to which a rejection handler can be added without a side effect.

/**
 * Excludes subclasses and other thenables, because the queries of database clients run when `then` is called. Compares
 * the name, because a promise can come from another realm.
 */
export function isPlainPromise(value: unknown): value is Promise<unknown> {
	return value?.constructor?.name === 'Promise';
}
