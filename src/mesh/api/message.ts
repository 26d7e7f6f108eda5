// The public types of a message.

import type { Member } from '../../swim/index.ts';

/** A received message, request or reply. */
export interface Message {
	readonly topic: string;
	/** Name of the sender. Undefined for user events of a Serf cluster, which do not include it. */
	readonly from: string | undefined;
	/**
	 * The data as sent. The first read makes one copy, which all subscribers of the node share, and may keep. If one of
	 * them transfers its buffer to a worker thread, the next finds it empty, so transfer `bytes.slice()`.
	 */
	readonly bytes: Uint8Array;
	/** Lamport time of the event or query in a Serf cluster; undefined in others. */
	readonly time: number | undefined;
	/** The data as text. */
	text(): string;
	/** The data parsed as JSON; `undefined` if none was sent. @throws {SyntaxError} if it is not JSON. */
	json<T = unknown>(): T;
}

/** A member to send to, or its name. */
export type To = string | Member;
