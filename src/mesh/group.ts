// The public interface of a group: the members with certain tags, and the placement of keys on them.

import type { RingKey, RingView } from '../ring/index.ts';
import type { Member } from '../swim/index.ts';

/** Options of `Mesh.group`. */
export interface GroupOptions {
	/**
	 * The name of a tag, such as `zone`. The members for a key are one of each tag value in ring order, then a second of
	 * each, and so on. The owner is unchanged. Members without the tag share one value.
	 */
	readonly spread?: string | undefined;
}

/** The members that have certain tags, with a ring of their own. Always current. A `Mesh` is the group of all members. */
export interface Group {
	/** The alive and suspect members of the group, sorted by name. */
	readonly members: readonly Member[];
	/** The hash ring of the members. With `spread`, `owners` returns them in spread order. */
	readonly ring: RingView;
	/**
	 * Up to `count` members (default 1) to send a request for the key to: alive ones in the order of `ring.owners`, then
	 * suspects. Empty if no member of the group owns keys.
	 * @throws {TypeError} if the key has an unsupported type, or is an inexact number. @throws {RangeError} if `count` is below 1.
	 */
	route(key: RingKey, count?: number): readonly Member[];
	/**
	 * The members that store the key: those of `ring.owners(key, count)`, with suspects last. Unlike `route`, it does not
	 * replace a suspect, because the replacement has no data. Empty if no member of the group owns keys.
	 * @throws {TypeError | RangeError} as `route` does.
	 */
	replicas(key: RingKey, count: number): readonly Member[];
	/**
	 * Whether this node owns keys and is the first in `route(key)`. False with weight 0, while another process uses its
	 * name, and once `leave` is called.
	 * @throws {TypeError} as `route` does.
	 */
	owns(key: RingKey): boolean;
	/**
	 * Calls `run` on the member that owns the key, once it has owned it for a second and is ready. The signal aborts when
	 * the key moves, when another process takes the name of this node, and when it leaves or closes. `run` is called again
	 * only after the key was lost and came back. If it throws, a process warning is emitted (`MESH_LISTENER_FAILED`).
	 *
	 * Two members can run it at the same time, for example both sides of a partition. Work that must never run twice also
	 * needs a lock.
	 * @returns a function that aborts and removes the job.
	 * @throws {TypeError} as `route` does, or if `run` is not a function.
	 */
	own(key: RingKey, run: (signal: AbortSignal) => unknown): () => void;
	/**
	 * Adds a listener for changes of the group's members, weights or `spread` values, and returns a function that removes
	 * it. `ring` is `Group.ring`; `before` keeps the placement from before the change.
	 * @throws {TypeError} for another event name, or if the listener is not a function.
	 */
	on(event: 'rebalance', listener: (ring: RingView, before: RingView) => void): () => void;
}
