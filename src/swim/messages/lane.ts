// Round-robin scheduling of receivers, with in-flight limits in total and per receiver.

import type { Slot } from '../state/member-table.ts';

/** The send queue of one member. */
export interface Queue<T> {
	readonly to: Slot;
	readonly waiting: T[];
	inFlight: number;
	/** Number of consecutive unacknowledged sends. */
	unanswered: number;
}

export class Lane<T> {
	readonly #max: number;
	readonly #maxToOne: number;
	readonly #queues = new Map<Slot, Queue<T>>();
	/** Queues that may send; the one that has waited longest comes first. */
	readonly #ready = new Set<Queue<T>>();
	#inFlight = 0;

	constructor(max: number, maxToOne: number) {
		this.#max = max;
		this.#maxToOne = maxToOne;
	}

	/** Appends an item to the member's queue, or prepends it if `isFirst`. */
	add(to: Slot, item: T, isFirst: boolean): void {
		const queue = this.#queues.get(to) ?? { to, waiting: [], inFlight: 0, unanswered: 0 };
		this.#queues.set(to, queue);
		if (isFirst) queue.waiting.unshift(item);
		else queue.waiting.push(item);
		this.#count(queue, 0);
	}

	/** The next queue to serve. Take items from it, then call `taken`. */
	next(): Queue<T> | undefined {
		if (this.#inFlight >= this.#max) return undefined;
		for (const queue of this.#ready) return queue;
		return undefined;
	}

	/** Ends the queue's turn. If `isSent`, the send counts as in flight until `done`. */
	taken(queue: Queue<T>, isSent: boolean): void {
		this.#ready.delete(queue);
		this.#count(queue, isSent ? 1 : 0);
	}

	/** Completes a send. After a whole window without an acknowledgement, the window shrinks to one. */
	done(queue: Queue<T>, isAnswered: boolean): void {
		queue.unanswered = isAnswered ? 0 : queue.unanswered + 1;
		this.#count(queue, -1);
	}

	#count(queue: Queue<T>, change: number): void {
		queue.inFlight += change;
		this.#inFlight += change;
		const isWaiting = queue.waiting.length > 0;
		// Avoid building up a backlog at a stalled member.
		const max = queue.unanswered < this.#maxToOne ? this.#maxToOne : 1;
		if (isWaiting && queue.inFlight < max) this.#ready.add(queue);
		else if (!isWaiting && queue.inFlight === 0) this.#queues.delete(queue.to);
	}
}
