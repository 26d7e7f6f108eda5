// A program that uses Socket.IO, and what its clients and callers observe with each adapter.

import type { Deployment, Settings } from '../../../support/socket-io/deployment.ts';

export interface Scenario {
	readonly title: string;
	readonly options?: () => NonNullable<Settings['options']>;
	run(deployment: Deployment): Promise<unknown>;
	readonly observes: unknown;
	/** Only if the Redis adapter differs. docs/services/socket-io.md lists the differences that need a change. */
	readonly withRedis?: unknown;
	/** Only if its sharded variant differs from the Redis adapter. */
	readonly withSharded?: unknown;
	/** The codes of the node's warnings. */
	readonly warnings?: readonly string[];
}

/** The sorted responses, or those before the timeout. */
export function responsesOf(call: Promise<unknown[]>): Promise<unknown> {
	return call.then(
		(responses) => responses.toSorted(),
		({ responses }: { readonly responses: unknown[] }) => ({ timeout: responses.toSorted() }),
	);
}

/** For calls that must not time out. */
export const PATIENT_MS = 30_000;
