// Finds out which of some promises wait for the running async function.
//
// A handler that awaits `leave` and one that only calls it need opposite treatment, and only the engine can tell them
// apart: its async stack trace follows a promise to whatever awaits it, as long as each promise has a single reaction.
// `AsyncLocalStorage` would find only the caller.

let count = 0;

export interface Awaiter {
	readonly name: string;
	/** Settles like the promise. */
	readonly done: Promise<void>;
}

/** Awaits the promise in a function with a unique name. The promise must have no other reaction. */
export function createAwaiter(promise: Promise<unknown>): Awaiter {
	const name = `longbowMeshAwaiter${++count}`;
	const wait = async (): Promise<void> => void (await promise);
	return { name, done: Object.defineProperty(wait, 'name', { value: name })() };
}

/** The names of the functions that await the caller, which must have resumed from an `await`. Empty if unknown. */
export function awaitingNames(): readonly (string | null)[] {
	const { prepareStackTrace, stackTraceLimit } = Error;
	// `Reflect.set` does not throw if `Error` is frozen.
	Reflect.set(Error, 'prepareStackTrace', (_: Error, sites: NodeJS.CallSite[]) => sites);
	Reflect.set(Error, 'stackTraceLimit', 100);
	const stack: unknown = new Error().stack;
	Reflect.set(Error, 'prepareStackTrace', prepareStackTrace);
	Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
	return Array.isArray(stack) ? stack.map((site: NodeJS.CallSite) => site.getFunctionName()) : [];
}
