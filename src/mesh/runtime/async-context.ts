// Keeps the AsyncLocalStorage stores of a caller out of the timers, sockets and callbacks that its call leads to.

import { AsyncResource } from 'node:async_hooks';

const root = createResource();

/**
 * Calls the function in the async context in which the library was loaded. Each call gets a resource of its own,
 * because with `--no-async-context-frame`, `enterWith` changes the current resource permanently.
 */
export function detached<T>(call: () => T): T {
	return root.runInAsyncScope(createResource).runInAsyncScope(call);
}

function createResource(): AsyncResource {
	return new AsyncResource('longbow-mesh');
}
