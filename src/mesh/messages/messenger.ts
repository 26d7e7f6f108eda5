// How messages travel: the part that differs between own nodes and Serf clusters.

import type { SerfClocks } from '../../serf/index.ts';
import type { MeshError } from '../errors.ts';
import type { EventWindow } from './event-window.ts';

/** A message on its way: its topic, its data, and the name of its sender. */
export interface Parcel {
	readonly topic: string;
	readonly bytes: Uint8Array;
	/** Undefined if it is not known. */
	readonly from: string | undefined;
	/** Lamport time, where messages have one. */
	readonly time?: number;
}

/** The data of an answer, or why there is none: `MESH_NO_ANSWER`, `MESH_NO_HANDLER`, `MESH_HANDLER_FAILED` or `MESH_BUSY`. */
export type Answer = Uint8Array | MeshError;

export interface Question {
	readonly topic: string;
	readonly bytes: Uint8Array;
	/** Names of live members, never this one. */
	readonly to: readonly string[];
	/** Whether `to` has all other members. */
	readonly isForAll: boolean;
	readonly timeoutMs: number;
	/** To be called at most once for each member. Those that are missing when `ask` resolves count as silent. */
	answered(from: string, answer: Answer): void;
}

/** Sends messages to other members. What arrives goes to a {@link Receiver}, which it gets when it is created. */
export interface Messenger {
	/** Show the times of the next event and query, where messages have times. */
	readonly clocks?: SerfClocks;
	/** Paces `publish` where messages are not acknowledged. */
	readonly window?: EventWindow;
	/**
	 * Tells all other members. Resolves when nobody else can get it: `told` of the `of` that can hear have it; without
	 * `told` where nothing is confirmed. @throws {RangeError} if it is too large for this cluster.
	 * @throws {MeshError} `MESH_BUSY` if too many messages are under way.
	 */
	publish(topic: string, bytes: Uint8Array): Promise<{ readonly told?: number; readonly of: number }>;
	/**
	 * Resolves as soon as all have answered, or none can any more, at the latest after `timeoutMs`.
	 * @throws {RangeError | MeshError} as `publish` does.
	 */
	ask(question: Question): Promise<void>;
}

/** Gets what other members send. Can be called during a step of the state machine: nothing of the application runs before it ends. */
export interface Receiver {
	/** Hands a published message to its subscribers. Resolves when they have finished; undefined if there are none. */
	published(parcel: Parcel): Promise<void> | undefined;
	/** Asks the handler of the topic. Never rejects; after `MESH_NO_HANDLER` a Serf node stays silent. */
	asked(parcel: Parcel): Promise<Answer>;
	/** Whether so many messages are with subscribers and handlers that the next one might be dropped. */
	readonly isFull: boolean;
}
