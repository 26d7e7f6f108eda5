// The address of a status API, and the source address for connections to it.

import { isLoopback, isOwnHost } from '../../net/index.ts';

export interface Endpoint {
	readonly host: string;
	readonly port: number;
}

/** Parses `host:port` or `[v6]:port`. */
export function endpointOf(address: string): Endpoint {
	const { hostname, port } = new URL(`http://${address}`);
	return { host: hostname.replace(/^\[(.*)\]$/, '$1'), port: Number(port || 80) };
}

/**
 * A loopback source address for connections to an agent on this host, which then allows changes without a token.
 * `undefined`: the system chooses the source.
 */
export function localSource({ host }: Endpoint): string | undefined {
	// Other systems cannot connect from loopback to another address.
	if (process.platform !== 'linux' || isLoopback(host) || !isOwnHost(host)) return undefined;
	return host.includes(':') ? '::1' : '127.0.0.1';
}
