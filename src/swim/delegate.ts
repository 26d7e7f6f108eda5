// Interface for an application on top of the protocol, such as Serf's events and queries. Called synchronously in
// `step`.

import type { Address } from '../base/index.ts';
import type { Member } from './member.ts';

/** The node's interface for a delegate. */
export interface DelegateHost {
	readonly self: Member;
	/** A member by name; undefined when it is not known. */
	member(name: string): Member | undefined;
	/** The alive or suspect member with this address, or the other process that uses the name of this node. */
	memberAt(address: Address): Member | undefined;
	// X6: name conflicts.
	/** The other process that uses the name of this node; undefined when there is none. */
	readonly nameHolder: Member | undefined;
	/** Up to `count` random alive members, without this node and the one with the name `except`. */
	others(count: number, except: string): readonly Member[];
	/** Marks a dead member as left, in all views. `forget`: also removes it from the member list of this node. */
	remove(name: string, forget: boolean): void;
	/**
	 * Broadcasts an application message to all members by gossip, up to the retransmit limit. It replaces a queued one
	 * with the same `key`.
	 */
	broadcast(body: Uint8Array, key?: string): void;
	/** Sends an application message to one address in a packet of its own. */
	send(to: Address, body: Uint8Array): void;
}

/**
 * All methods are optional. They must not throw, whatever bytes they are given: invalid messages are to be ignored.
 * The node calls them synchronously, so a slow one can get the node declared dead.
 */
export interface Delegate {
	/** Called once at startup. The delegate may retain `host`. */
	attach?(host: DelegateHost): void;
	/** An application message has arrived, by packet (`from` is its source) or by stream (`from` is undefined). */
	userMessage?(body: Uint8Array, from: Address | undefined): void;
	/** Application state to include in a push/pull. */
	localState?(join: boolean): Uint8Array;
	/** Application state received in a push/pull. `dead`: names of the members that the sender considers dead. */
	remoteState?(state: Uint8Array, join: boolean, dead?: readonly string[]): void;
	/** Payload of acks to direct pings. */
	ackPayload?(): Uint8Array | undefined;
	/** The application has removed a dead member by a command. */
	removed?(name: string): void;
	/**
	 * Called when the node starts to leave. Messages broadcast here delay the leave until they reach the retransmit
	 * limit, but by at most 500 ms.
	 */
	leaving?(): void;
}
