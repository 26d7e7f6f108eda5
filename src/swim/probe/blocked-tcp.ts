// Detects a network that passes UDP but no TCP, from the watches that never connect (X27: watches).

import type { Instant } from '../member.ts';
import type { Context } from '../state/context.ts';
import type { Slot } from '../state/member-table.ts';
import type { HeldStreams } from '../streams/held-streams.ts';

/**
 * TCP counts as blocked after this many failed connections to each judged member. A failure counts only if the member
 * has answered a probe since the previous one, so a partition causes at most two: one as it begins, and one as it ends.
 */
const FAILURES = 5;

/** The failed connections to a member since the last one that its host accepted. */
interface Failures {
	/** A failed connection counts only if the member has answered a probe since the previous counted failure. */
	readonly count: number;
	readonly lastAt: Instant;
	readonly wasRefused: boolean;
}

/**
 * If a member is busy or paused, its kernel still accepts the connection, although the process does not answer. TCP
 * works then, so an accepted connection never counts as a failure.
 */
export class BlockedTcp {
	readonly #context: Context;
	readonly #watchers: HeldStreams;
	readonly #failures = new Map<Slot, Failures>();
	#hasConnected = false;
	#isReported = false;

	constructor(context: Context, watchers: HeldStreams) {
		this.#context = context;
		this.#watchers = watchers;
	}

	connected(slot: Slot): void {
		this.#hasConnected = true;
		this.#failures.delete(slot);
	}

	failed(slot: Slot, wasRefused: boolean): void {
		const { table, now } = this.#context;
		const { count, lastAt } = this.#failures.get(slot) ?? { count: 0, lastAt: 0 };
		// Where TCP has worked, members that refuse it probably run with `streams: false`.
		if (wasRefused && this.#hasConnected) this.#failures.delete(slot);
		else if (table.seenAt[slot]! > lastAt) this.#failures.set(slot, { count: count + 1, lastAt: now, wasRefused });
	}

	/** Reports, once, that none of the watched members can be reached. */
	check(watched: readonly Slot[]): void {
		if (this.#isReported || this.#failures.size === 0) return;
		const { table, selfIdentity, observer } = this.#context;
		for (const slot of this.#failures.keys()) if (!watched.includes(slot)) this.#failures.delete(slot);
		// A connection to a member on this host passes no firewall, and can work although TCP between hosts is blocked. So
		// if any watched member is on another host, only those on other hosts are judged.
		const remote = watched.filter((slot) => table.identity(slot).address.host !== selfIdentity.address.host);
		const judged = remote.length > 0 ? remote : watched;
		if (!this.#areBlocked(judged)) return;
		this.#isReported = true;
		observer.onTcpBlocked?.(judged.map((slot) => table.identity(slot).name));
	}

	#areBlocked(slots: readonly Slot[]): boolean {
		const failures = slots.map((slot) => this.#failures.get(slot));
		if (!failures.every((each) => each !== undefined && each.count >= FAILURES)) return false;
		// If only one member is judged, its port may just be closed. TCP then counts as blocked only if connections seem to
		// be dropped in both directions: ours was not refused, and no other node holds a watch on this one.
		return failures.length > 1 || (failures[0]?.wasRefused === false && this.#watchers.size === 0);
	}
}
