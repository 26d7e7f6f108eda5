// Shares the event loop among channels: delivers and sends for a limited time per turn, and drives their timeouts.

import type { Instant } from '../../swim/index.ts';
import { detached } from '../async-context.ts';
import type { Scope } from '../scope.ts';
import type { Channel } from './channel.ts';
import { rulesOf } from './record.ts';

/** Time per turn for delivering, and again for sending. Longer turns would delay the acks of probes. */
const TURN_MS = 5;
/** Half the limit of running handlers, so that a burst does not exhaust it before their promises can settle. */
const MESSAGES_PER_TURN = 512;
/** Each may respond with a packet, and libuv reads 32 per turn. */
const CHANNELS_PER_TURN = 32;
const TICK_MS = 50;
/** After a stall this long, queued messages are dropped: recipients may no longer recognize them as duplicates. */
export const STALL_MS_MAX = 60_000;

/** Receives the messages of all channels. */
export interface Consumer {
	/** Whether one-way messages must wait until `resume` is called. */
	isBusy(): boolean;
	deliver(channel: Channel, record: Uint8Array): void;
}

export class Scheduler {
	/** Advances only by ticks, so a stall of this process does not count against its peers. */
	time = 0;
	readonly #scope: Scope;
	readonly #consumer: Consumer;
	/** Each set is served in order, and a channel that was served goes to its end. */
	readonly #toDeliver = new Set<Channel>();
	readonly #toFlush = new Set<Channel>();
	readonly #blocked = new Set<Channel>();
	readonly #active = new Set<Channel>();
	#isScheduled = false;
	/** When the pending tick was scheduled. */
	#tickedAt: Instant | undefined;
	/** The work of this turn. One promise for all its messages is much cheaper than one for each. */
	#work: { count: number; release(): void } | undefined;

	constructor(scope: Scope, consumer: Consumer) {
		this.#scope = scope;
		this.#consumer = consumer;
	}

	wake(channel: Channel): void {
		this.#toDeliver.add(channel);
		this.#schedule();
	}

	resume(): void {
		for (const channel of this.#blocked) this.wake(channel);
	}

	/** Makes `leave` wait until the returned function is called. */
	hold(): () => void {
		if (!this.#work?.count) {
			const finished = new Promise<void>((resolve) => {
				const work = { count: 0, release: () => void (--work.count === 0 && resolve()) };
				this.#work = work;
			});
			void this.#scope.track(finished);
		}
		this.#work!.count++;
		return this.#work!.release;
	}

	#schedule(): void {
		if (this.#isScheduled || this.#scope.isClosed) return;
		this.#isScheduled = true;
		detached(() => this.#scope.runtime.afterIo(this.#turn));
	}

	readonly #turn = (): void => {
		const { runtime, isClosed } = this.#scope;
		if (isClosed) return;
		// A handler that calls `leave` must still be able to reply.
		const release = this.hold();
		this.#deliver(runtime.clock.now() + TURN_MS);
		this.#flush(runtime.clock.now() + TURN_MS);
		release();
		this.#work = undefined;
		this.#isScheduled = false;
		if (this.#toDeliver.size + this.#toFlush.size > 0) this.#schedule();
		this.#scheduleTick();
	};

	#deliver(until: Instant): void {
		const { clock } = this.#scope.runtime;
		let budget = MESSAGES_PER_TURN;
		for (const channel of this.#toDeliver) {
			while (budget > 0) {
				const record = channel.incoming.next(this.#consumer.isBusy());
				if (record === undefined) break;
				if (rulesOf(record).waitsForSubscribers) {
					channel.isAckDue = true;
					this.#blocked.delete(channel);
				}
				channel.isAckDue ||= channel.isLocal;
				this.#consumer.deliver(channel, record);
				budget = clock.now() < until ? budget - 1 : 0;
			}
			if (channel.incoming.isBlocked) this.#blocked.add(channel);
			else this.#blocked.delete(channel);
			this.#toFlush.add(channel);
			this.#toDeliver.delete(channel);
			if (budget > 0) continue;
			this.#toDeliver.add(channel);
			return;
		}
	}

	#flush(until: Instant): void {
		let count = 0;
		for (const channel of this.#toFlush) {
			this.#toFlush.delete(channel);
			this.#active.add(channel);
			channel.flush();
			if (++count === CHANNELS_PER_TURN || this.#scope.runtime.clock.now() >= until) return;
		}
	}

	#scheduleTick(): void {
		if (this.#tickedAt !== undefined || this.#active.size === 0) return;
		this.#tickedAt = this.#scope.runtime.clock.now();
		this.#scope.after(TICK_MS, this.#tick);
	}

	readonly #tick = (): void => {
		const passedMs = this.#scope.runtime.clock.now() - this.#tickedAt!;
		const elapsedMs = Math.min(passedMs, 2 * TICK_MS);
		this.time += elapsedMs;
		for (const channel of this.#active) {
			if (passedMs > STALL_MS_MAX && !channel.isLocal) channel.abort();
			if (!channel.tick(elapsedMs)) this.#active.delete(channel);
		}
		this.#tickedAt = undefined;
		this.#scheduleTick();
	};
}
