// Reads what has arrived before the node acts: on the end of a process, or on the requests that have waited in a stall.

import type { Instant, Memberlist } from '../../swim/index.ts';
import type { Driver } from '../runtime/driver.ts';
import type { Scope } from '../runtime/scope.ts';
import type { Channel } from './channel.ts';

/**
 * The end of a process waits for at most this many turns or this time, whichever is longer, so that a flood cannot hide
 * it. The turns suffice to read and deliver the 128 packets that a process sends at its exit.
 */
const END_TURNS = 5;
const END_MS = 100;
/**
 * After a stall, the reading ends with the turn that exceeds this share of the stall, or `READING_MS`. If the stall was
 * only the first long turn of a busy process, its requests therefore start at the end of the next one.
 */
const READING_SHARE = 1 / 2;
const READING_MS = 1_000;
/** How long the requests then wait for their callers, which may be busy, distant or gone. */
const POLLING_MS = 200;
/** After this time, the requests behind a valid one count as valid too, so that distant callers are not slowed down. */
const CHECKING_MS = 20;

export interface CatchUpParts {
	readonly scope: Scope;
	readonly machine: Memberlist;
	driver(): Pick<Driver, 'input' | 'sockets'>;
	/** The channels of application data. */
	all(): readonly Channel[];
	of(name: string): readonly Channel[];
	/** Delivers the waiting requests that may start now. */
	resume(waitedMs: number): void;
}

export class CatchUp {
	readonly #parts: CatchUpParts;
	/** Whether the node is reading what has arrived during a stall. */
	#isReading = false;
	/** After that reading: how far each channel had received. */
	#backlog: Map<Channel, number> | undefined;
	#checksEndAt: Instant = 0;

	constructor(parts: CatchUpParts) {
		this.#parts = parts;
		parts.machine.observer.onStall = (lateMs) => this.#readAfterStall(lateMs);
		parts.machine.observer.holdsEnd = (name, hasLeft) => {
			// A member that leaves has waited for its acknowledgements, so only a stalled node can lack its messages. Any
			// other node must stop sending to it at once.
			if (hasLeft && !this.#isReading) return false;
			this.#readLastMessages(name);
			return true;
		};
	}

	/** Channels can get their turn after a stall before the machine has noticed it. */
	beforeTurn(now: Instant): void {
		const lateMs = this.#parts.machine.stallMsAt(now);
		if (lateMs > 0) this.#readAfterStall(lateMs);
	}

	/** Whether the next request of the channel has to wait, because its caller may have withdrawn it. */
	holdsRequest(channel: Channel): boolean {
		if (this.#isReading) return !channel.isLocal;
		if (this.#backlog === undefined) return false;
		if (this.needsPoll(channel)) return true;
		if (this.#parts.scope.runtime.clock.now() > this.#checksEndAt) this.#backlog.delete(channel);
		return false;
	}

	/**
	 * A caller can withdraw only the oldest record that it holds. So a record from the stall is valid once a batch has
	 * named it as the oldest, for which the caller needs the acknowledgement of those before it.
	 */
	needsPoll(channel: Channel): boolean {
		const end = this.#backlog?.get(channel);
		if (end === undefined) return false;
		const { oldest, undelivered } = channel.incoming;
		return oldest < undelivered && undelivered < end;
	}

	#readLastMessages(name: string): void {
		const { scope, driver, of } = this.#parts;
		const { clock } = scope.runtime;
		const until = clock.now() + END_MS;
		driver().sockets.read((turn, hasBacklog) => {
			// A reply that has only been read would come too late, because the end fails its request.
			const isBehind = turn === 0 || hasBacklog || of(name).some(({ incoming }) => incoming.canDeliver);
			if (isBehind && (turn < END_TURNS || clock.now() < until)) return 'more';
			driver().input({ type: 'release-end', name });
			return 'done';
		});
	}

	#readAfterStall(lateMs: number): void {
		if (this.#isReading) return;
		const { scope, driver, resume } = this.#parts;
		const { clock } = scope.runtime;
		const startedAt = clock.now();
		this.#isReading = true;
		this.#backlog = undefined;
		driver().sockets.read((turn, hasBacklog) => {
			const waitedMs = clock.now() - startedAt;
			const hasTime = waitedMs < Math.min(READING_SHARE * lateMs, READING_MS);
			if (hasTime && (turn === 0 || hasBacklog)) return 'more';
			this.#isReading = false;
			if (hasTime) this.#pollCallers();
			resume(waitedMs);
			return 'done';
		});
	}

	#pollCallers(): void {
		const { scope, all, resume } = this.#parts;
		const behind = all().filter(({ isLocal, incoming }) => !isLocal && incoming.bytes > 0);
		if (behind.length === 0) return;
		const backlog = new Map(behind.map((channel) => [channel, channel.incoming.end]));
		this.#backlog = backlog;
		this.#checksEndAt = scope.runtime.clock.now() + CHECKING_MS;
		scope.after(POLLING_MS, () => {
			if (this.#backlog === backlog) this.#backlog = undefined;
			resume(0);
		});
	}
}
