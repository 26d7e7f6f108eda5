// What a node uses of the library's own transport beyond the public interface.

import type { OneSocketReason } from './udp-group.ts';

export interface SocketControl {
	/** Binds `::` on the port that is bound for IPv4. If it rejects, nothing has changed. */
	addIPv6(port: number): Promise<void>;
	/**
	 * Whether a group of sockets may have more packets than it has delivered since the last call. Undefined without a
	 * group.
	 */
	takeBacklog(): boolean | undefined;
	/** The number of UDP sockets on the port. Undefined if it is not open. */
	socketCount(): number | undefined;
	/** Why the port has only one UDP socket. Undefined if it has a group, or is not open. */
	oneSocketReason(): OneSocketReason | undefined;
}

/**
 * Not an identifier, because any identifier could be a field of an application's transport. Not a symbol, because the
 * trap of a proxy around the transport may expect a string.
 */
export const SOCKET_CONTROL = 'longbow-mesh.sockets';

/** Empty for a transport of the application. */
export function socketControlOf(transport: object): Partial<SocketControl> {
	return (transport as { readonly [SOCKET_CONTROL]?: Partial<SocketControl> })[SOCKET_CONTROL] ?? {};
}
