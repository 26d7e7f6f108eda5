// Round-robin scheduling of receivers, with in-flight limits in total and per receiver.

import type { Slot } from '../state/member-table.ts';

/** The send queue of one member. */
export interface Line<T> {
	readonly to: Slot;
	readonly waiting: T[];
	underWay: number;
	/** Number of consecutive unacknowledged sends. */
	unanswered: number;
}

export class Lane<T> {
	readonly #most: number;
	readonly #mostToOne: number;
	private readonly lines = new Map<Slot, Line<T>>();
	/** Queues that may send; the one that has waited longest comes first. */
	private readonly ready = new Set<Line<T>>();
	private underWay = 0;

	constructor(most: number, mostToOne: number) {
		this.#most = most;
		this.#mostToOne = mostToOne;
	}

	/** Appends an item to the member's queue, or prepends it if `isFirst`. */
	add(to: Slot, item: T, isFirst: boolean): void {
		const line = this.lines.get(to) ?? { to, waiting: [], underWay: 0, unanswered: 0 };
		this.lines.set(to, line);
		if (isFirst) line.waiting.unshift(item);
		else line.waiting.push(item);
		this.#count(line, 0);
	}

	/** The next queue to serve. Take items from it, then call `taken`. */
	next(): Line<T> | undefined {
		if (this.underWay >= this.#most) return undefined;
		for (const line of this.ready) return line;
		return undefined;
	}

	/** Ends the queue's turn. If `isSent`, the send counts as in flight until `done`. */
	taken(line: Line<T>, isSent: boolean): void {
		this.ready.delete(line);
		this.#count(line, isSent ? 1 : 0);
	}

	/** Completes a send. After a whole window without an acknowledgement, the window shrinks to one. */
	done(line: Line<T>, isAnswered: boolean): void {
		line.unanswered = isAnswered ? 0 : line.unanswered + 1;
		this.#count(line, -1);
	}

	#count(line: Line<T>, change: number): void {
		line.underWay += change;
		this.underWay += change;
		const isWaiting = line.waiting.length > 0;
		// Avoid building up a backlog at a stalled member.
		const most = line.unanswered < this.#mostToOne ? this.#mostToOne : 1;
		if (isWaiting && line.underWay < most) this.ready.add(line);
		else if (!isWaiting && line.underWay === 0) this.lines.delete(line.to);
	}
}
