// Connects to a name with several addresses, also while this process stalls.
// Node.js abandons an address after 250 ms without checking whether it has connected meanwhile. So its timeout is
// disabled, and this file tries the addresses itself.

import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { connect, type TcpSocketConnectOpts } from 'node:net';
import { isLoopback } from '../../net/index.ts';

export type Dialing = Pick<TcpSocketConnectOpts, 'lookup' | 'autoSelectFamily' | 'autoSelectFamilyAttemptTimeout'>;

export type Addresses = (host: string) => Promise<readonly LookupAddress[]>;

/** The time for one attempt. It is the default of Node.js, which follows RFC 8305. */
const ATTEMPT_MS = 250;
const NO_TIMEOUT_MS = 2 ** 31 - 1;
const LOOPBACK: readonly LookupAddress[] = [
	{ address: '127.0.0.1', family: 4 },
	{ address: '::1', family: 6 },
];

export function isLocalhost(host: string): boolean {
	return /^localhost\.?$/i.test(host);
}

/** `localhost` has both loopback addresses (RFC 6761 §6.3), because a host without IPv4 may not resolve it. */
export async function addressesOf(host: string): Promise<readonly LookupAddress[]> {
	return isLocalhost(host) ? LOOPBACK : lookup(host, { all: true });
}

export function portOf({ port, protocol }: URL): number {
	return Number(port || (protocol === 'https:' ? 443 : 80));
}

/**
 * The options for `net.connect`, and for the clients that pass them on to it. No further address is tried after `signal`
 * has aborted.
 */
export function dialing(port: number, signal: AbortSignal, addresses: Addresses = addressesOf): Dialing {
	return {
		autoSelectFamily: true,
		autoSelectFamilyAttemptTimeout: NO_TIMEOUT_MS,
		lookup(host, { all }, done) {
			addresses(host)
				.then((found) => withoutSilent(found, port, signal))
				.then(
					(kept) => (all ? done(null, kept) : done(null, kept[0]!.address, kept[0]!.family)),
					(error) => done(error, []),
				);
		},
	};
}

/**
 * Tries the addresses, and returns only the first that accepts a connection. If none does, returns all but those that
 * have timed out. Loopback addresses and the last address are not tried, because they cannot delay another one.
 */
async function withoutSilent(
	addresses: readonly LookupAddress[],
	port: number,
	signal: AbortSignal,
): Promise<LookupAddress[]> {
	const kept: LookupAddress[] = [];
	for (const each of addresses) {
		signal.throwIfAborted();
		const needsNoTrial = each === addresses.at(-1) || isLoopback(each.address);
		const result = needsNoTrial ? undefined : await attempt(each.address, port);
		if (result === 'accepted') return [each];
		if (result !== 'silent') kept.push(each);
	}
	return kept;
}

function attempt(host: string, port: number): Promise<'accepted' | 'failed' | 'silent'> {
	const socket = connect({ host, port, timeout: ATTEMPT_MS });
	return new Promise<'accepted' | 'failed' | 'silent'>((resolve) => {
		socket.on('connect', () => resolve('accepted'));
		socket.on('error', () => resolve('failed'));
		// Waits for one more poll, because after a stall the timeout fires before the socket reports its connection.
		socket.on('timeout', () => setImmediate(resolve, 'silent'));
	}).finally(() => socket.destroy());
}
