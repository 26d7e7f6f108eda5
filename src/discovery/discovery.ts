// The interface of discovery providers, which find the first peers. They only suggest addresses and never remove members.

import type { Address } from '../base/index.ts';

/**
 * | code | when | what to do |
 * |---|---|---|
 * | `unresolved` | a name does not exist (NXDOMAIN) | correct the name, or wait until it is created |
 * | `no-record` | the name exists but has no record of the requested type | add the record |
 * | `unreachable` | the server refused the connection, did not answer in time, or was not found | check the network path to it |
 * | `unauthorized` | the server does not accept the credentials (HTTP 401) | check the token |
 * | `forbidden` | the server denies the request (HTTP 403) | grant the permission |
 * | `no-match` | the server answered, but nothing matches | correct the selector |
 * | `failed` | anything else | read the text |
 */
export type DiscoveryProblemCode =
	'unresolved' | 'no-record' | 'unreachable' | 'unauthorized' | 'forbidden' | 'no-match' | 'failed';

/** Why the last attempt failed. */
export interface DiscoveryProblem {
	readonly code: DiscoveryProblemCode;
	/** One sentence; if there is a next step, it follows after a semicolon. */
	readonly text: string;
}

/** Splits a problem at the semicolon that {@link DiscoveryProblem.text} prescribes for all providers. */
export function verdictAndStep({ text }: DiscoveryProblem): { readonly verdict: string; readonly step?: string } {
	const end = text.indexOf('; ');
	if (end < 0) return { verdict: text };
	return { verdict: text.slice(0, end), step: text.slice(end + 2).replace(/^check with: /, '') };
}

/** The state of a provider, for status and doctor. */
export interface DiscoveryHealth {
	readonly provider: string;
	/** Addresses of the last successful answer. */
	readonly addresses: readonly Address[];
	/** Time of the last successful answer in milliseconds since 1970; undefined = none yet. */
	readonly answeredAtMs: number | undefined;
	/** Number of errors since the start. */
	readonly errors: number;
	/** Why the last attempt failed; undefined if it succeeded. */
	readonly problem: DiscoveryProblem | undefined;
}

/** Finds the first peers. Implement this interface to pass your own provider to `createMesh({ discovery })`. */
export interface Discovery {
	/** Short lower-case name for logs, metrics and status. */
	readonly name: string;
	readonly health: DiscoveryHealth;
	/**
	 * Yields the complete list of known addresses, first as soon as there is one and then whenever it changes.
	 * Must not throw for failures of the environment, but count and retry them. Ends when `signal` aborts.
	 * `family` is set if the node can use only IPv4 or only IPv6. It matters for peers that have an address of both.
	 * `members` returns how many live members the node knows, itself included. A provider that polls should query again soon
	 * while that is 1, and can query less often in a large cluster.
	 */
	watch(signal: AbortSignal, family?: 4 | 6, members?: () => number): AsyncIterable<readonly Address[]>;
}

/** Whether a provider of the library has names that it has not looked up yet, so that its list is incomplete. */
export function isResolving(provider: Discovery & { readonly isResolving?: boolean }): boolean {
	return provider.isResolving === true;
}

/** What a provider of the library looks up, such as its DNS record. */
export function queryOf(provider: Discovery & { readonly peerQuery?: string }): string | undefined {
	return provider.peerQuery;
}

/** The key of an optional method that loads the code a provider needs. It never rejects. */
export const PRELOAD: unique symbol = Symbol('preload');

/** Called before a node starts, because Node.js never retries an import that has failed, for example with EMFILE. */
export async function preload(provider: Discovery & { [PRELOAD]?(): Promise<unknown> }): Promise<void> {
	await provider[PRELOAD]?.();
}

/**
 * The key of an optional method for a provider whose list can be minutes old. It never rejects. A global symbol, because
 * the provider may come from another copy of the library.
 */
export const RECHECK: unique symbol = Symbol.for('longbow-mesh.recheck');

/** Updates `health` by resolving the names of these addresses again. */
export async function recheck(
	provider: Discovery & { [RECHECK]?(addresses: readonly Address[]): Promise<void> },
	addresses: readonly Address[],
): Promise<void> {
	await provider[RECHECK]?.(addresses);
}
