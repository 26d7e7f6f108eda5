// Decides whether a joining node backs off, because its peers answer late (X31: busy joins).

import { type Address, sameAddress } from '../../base/index.ts';
import { FAN_IN_MAX } from '../fan-in.ts';
import type { Instant } from '../member.ts';
import type { Context } from './context.ts';

/** An answer is late after this many ack timeouts. A shorter time can be distance, or one turn of a busy peer. */
const LATE_TIMEOUTS = 4;
/** The interval between repetitions after the first late answer. */
const FIRST_INTERVAL_MS = 2_000;
/** A late answer counts for this many intervals. A peer that sends nothing for longer may have ended. */
const SLOW_INTERVALS = 3;
/** Enough for the join of a small cluster, and its follow-up. */
const SLOW_ROUND_TRIPS = 5;
/** No peer can keep a node from starting for longer. */
const SLOW_MAX_MS = 60_000;

/**
 * A seed reads 32 packets in a turn, so the requests of many nodes wait in its socket, and each repetition makes all of
 * them wait longer. A lost request must still be repeated quickly. Only an answer can tell the two cases apart.
 */
export class JoinPace {
	readonly #context: Context;
	readonly #mayBackOff: () => boolean;
	/** The sender of the last late answer, until it answers promptly. */
	#slowPeer: Address | undefined;
	#firstLateAt: Instant = Number.POSITIVE_INFINITY;
	#lastLateAt: Instant = Number.NEGATIVE_INFINITY;
	#stalledAt: Instant = Number.NEGATIVE_INFINITY;
	#longestRoundTripMs = 0;
	#intervalMs = FIRST_INTERVAL_MS;

	constructor(context: Context, mayBackOff: () => boolean) {
		this.#context = context;
		this.#mayBackOff = mayBackOff;
	}

	get isSlow(): boolean {
		if (!this.#slowPeer || !this.#mayBackOff()) return false;
		const { now } = this.#context;
		return now < this.#lastLateAt + SLOW_INTERVALS * this.#intervalMs && now < this.#firstLateAt + this.#limitMs;
	}

	/** Whether an unanswered packet may be sent again. While earlier ones are being answered, it waits behind them. */
	mayRepeat(sentAt: Instant): boolean {
		return !this.isSlow || this.#context.now >= Math.max(sentAt, this.#lastLateAt) + this.#intervalMs;
	}

	/** `isAmbiguous`: the answer can be to an earlier copy of the packet, so its round trip can be longer than it seems. */
	noteAnswer(peer: Address, sentAt: Instant, isAmbiguous = false): void {
		const { now, config } = this.#context;
		const roundTripMs = now - Math.max(sentAt, this.#stalledAt);
		const isPrompt = !isAmbiguous && now - sentAt < config.ackTimeoutMs;
		if (roundTripMs > LATE_TIMEOUTS * config.ackTimeoutMs) this.#noteLate(peer, roundTripMs);
		else if (isPrompt && this.#slowPeer && sameAddress(peer, this.#slowPeer)) this.#slowPeer = undefined;
	}

	/**
	 * Called after a stall of this process, during which answers have waited in its own socket. A process that stalls in
	 * every turn would never see a late answer, so in a large cluster, whose seeds can be overrun, it ignores such stalls.
	 */
	noteStall(isUsual = false): void {
		if (!isUsual || this.#isSmallCluster) this.#stalledAt = this.#context.now;
	}

	get #isSmallCluster(): boolean {
		return this.#context.table.live <= FAN_IN_MAX;
	}

	/** Every answer of a distant peer is late, so the total time is limited too. A long member list needs more. */
	get #limitMs(): number {
		const roundTrips = this.#isSmallCluster ? SLOW_ROUND_TRIPS : this.#context.table.live;
		return Math.min(roundTrips * this.#longestRoundTripMs, SLOW_MAX_MS);
	}

	#noteLate(peer: Address, roundTripMs: number): void {
		const { now } = this.#context;
		this.#slowPeer = peer;
		this.#firstLateAt = Math.min(this.#firstLateAt, now);
		this.#lastLateAt = now;
		this.#longestRoundTripMs = Math.max(this.#longestRoundTripMs, roundTripMs);
		// After one pause of a peer, all its late answers arrive together. Only a lasting backlog lengthens the interval.
		this.#intervalMs = Math.max(this.#intervalMs, Math.min(roundTripMs, now - this.#firstLateAt));
	}
}
