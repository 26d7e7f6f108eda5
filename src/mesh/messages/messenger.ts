// The interface for message delivery, which differs between longbow-mesh clusters and Serf clusters.

import type { SerfClocks } from '../../serf/index.ts';
import type { MeshError } from '../errors.ts';
import type { EventWindow } from './event-window.ts';

/** A message to deliver to local subscribers or a handler. */
export interface IncomingMessage {
	readonly topic: string;
	readonly bytes: Uint8Array;
	/** Undefined if it is not known. */
	readonly from: string | undefined;
	/** Lamport time, in a Serf cluster. */
	readonly time?: number;
}

/** The data of a reply, or an error: `MESH_NO_ANSWER`, `MESH_NO_HANDLER`, `MESH_HANDLER_FAILED` or `MESH_BUSY`. */
export type Reply = Uint8Array | MeshError;

export interface OutgoingRequest {
	readonly topic: string;
	readonly bytes: Uint8Array;
	/** Names of live members, never this one. */
	readonly to: readonly string[];
	/** Whether `to` has all other members. */
	readonly isForAll: boolean;
	readonly timeoutMs: number;
	/** Called at most once per member. A member without a call when `request` resolves has timed out. */
	onReply(from: string, reply: Reply): void;
}

/** Sends messages to other members, and passes incoming ones to a {@link Receiver}. */
export interface Messenger {
	/** The Lamport clocks for events and queries, in a Serf cluster. */
	readonly clocks?: SerfClocks;
	/** Paces `publish` where messages are not acknowledged. */
	readonly window?: EventWindow;
	/**
	 * Sends to all other members, and resolves as described at `Mesh.publish`.
	 * @throws {RangeError} if the message is too large for this cluster.
	 * @throws {MeshError} `MESH_BUSY` if too many messages are in flight.
	 */
	publish(topic: string, bytes: Uint8Array): Promise<{ readonly told?: number; readonly of: number }>;
	/**
	 * Resolves when no more replies can arrive, at the latest after `timeoutMs`.
	 * @throws {RangeError | MeshError} as `publish` does.
	 */
	request(request: OutgoingRequest): Promise<void>;
}

/** Receives incoming messages. Safe to call during a step of the state machine: application code runs after the step. */
export interface Receiver {
	/** Delivers a published message to its subscribers. Resolves when they have finished; undefined if there are none. */
	published(incoming: IncomingMessage): Promise<void> | undefined;
	/** Calls the handler of the topic. Never rejects. */
	handleRequest(incoming: IncomingMessage): Promise<Reply>;
	/** Whether subscribers and handlers are at their limit, so that the next message might be dropped. */
	readonly isFull: boolean;
}
