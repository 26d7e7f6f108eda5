// What the calls of `runService` for one node share.

import type { Scope } from '../runtime/scope.ts';

export interface NodeServices {
	/** The services stop together, because the drain of one takes the node out of service. */
	readonly stop: AbortController;
	/** One for each service. It resolves when that service no longer needs the node. */
	readonly closings: Promise<void>[];
	/** The services that do not serve yet, and what each waits for. */
	readonly starting: Map<object, string>;
}

const byScope = new WeakMap<Scope, NodeServices>();

export function servicesOf(scope: Scope): NodeServices {
	const services = byScope.get(scope) ?? { stop: new AbortController(), closings: [], starting: new Map() };
	byScope.set(scope, services);
	return services;
}
