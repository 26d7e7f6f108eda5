// The messages between adapters. Types up to 12 have the numbers of Socket.IO's cluster adapter.

import type { BroadcastFlags, Room } from 'socket.io-adapter';

export const Type = {
	broadcast: 3,
	join: 4,
	leave: 5,
	disconnect: 6,
	fetch: 7,
	sockets: 8,
	serverEmit: 9,
	serverAck: 10,
	clientCount: 11,
	clientAck: 12,
	/** The adapters of a member that will respond to a request. */
	roster: 100,
	/** Replaces a response that cannot be sent. */
	failure: 101,
} as const;

type Of<Name extends keyof typeof Type, Data> = { readonly type: (typeof Type)[Name]; readonly data: Data };

/** Selects sockets. */
export interface Selection {
	readonly rooms: readonly Room[];
	readonly except: readonly Room[];
	readonly flags?: BroadcastFlags | undefined;
}

/** A value from or for clients. `frames` is its encoding by a custom parser; `packet` is absent if JSON fails. */
export interface Packed<T> {
	readonly packet?: T;
	readonly frames?: readonly unknown[] | undefined;
}

/** A packet of Socket.IO. `data` is the name of an event and its arguments. */
export interface Packet {
	readonly type: number;
	readonly data: unknown[];
}

/** What the application asks of all servers. */
export type Operation =
	| Of<'broadcast', { readonly opts: Selection } & Packed<Packet>>
	| Of<'join' | 'leave', { readonly opts: Selection; readonly rooms: Room[] }>
	| Of<'disconnect', { readonly opts: Selection; readonly close: boolean }>
	| Of<'fetch', { readonly opts: Selection }>
	| Of<'serverEmit', { readonly packet: readonly unknown[] }>;

export type Response =
	| Of<'sockets', { readonly sockets: readonly { readonly id: string }[] }>
	| Of<'serverAck', { readonly packet: unknown }>
	| Of<'clientCount', { readonly clientCount: number }>
	| Of<'clientAck', Packed<unknown>>
	| Of<'roster', { readonly uids: readonly string[] }>
	| Of<'failure', { readonly reason: string }>;

/** An adapter, and the name of its namespace. */
export interface Sender {
	readonly uid: string;
	readonly nsp: string;
}

/** An operation with a `requestId` expects responses, which repeat it. */
export type Received<Body = Operation | Response> = Sender & Body & { readonly data?: { readonly requestId?: string } };

const RESPONSES: readonly number[] = [
	Type.sockets,
	Type.serverAck,
	Type.clientCount,
	Type.clientAck,
	Type.roster,
	Type.failure,
];

export function isResponse(message: Received): message is Received<Response> {
	return RESPONSES.includes(message.type);
}

export function isOperation(message: Received): message is Received<Operation> {
	return message.data !== undefined && !isResponse(message);
}
