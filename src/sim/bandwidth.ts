// Limited bandwidth: the queues in front of a host's network interface, which packets and TCP segments share.

import { type Random, randomBelow } from '../base/index.ts';
import type { SimTime, TimeQueue } from './time-queue.ts';

/** The length of a queue. TCP fills it and keeps the rest in its socket buffer; packets that do not fit are dropped. */
export const QUEUE_MS = 50;
/** TCP finds the rate by overflowing the queue, and one in so many packets beside it is lost that way. */
const OVERFLOW_ONE_IN = 50;
/** On a fast link, segments are combined to this duration, so that the number of events does not grow with the rate. */
const SEGMENT_MS = 2;
const SEGMENT_BYTES_MIN = 1_448;

interface Queue {
	readonly bytesPerMs: number;
	/** When all data will have passed, and when the packets alone would have. */
	emptyAt: SimTime;
	packetsEmptyAt: SimTime;
}

interface Limit<Host extends object> {
	readonly applies: (from: Host, to: Host) => boolean;
	readonly bytesPerMs: number;
	readonly outgoing: WeakMap<Host, Queue>;
	readonly incoming: WeakMap<Host, Queue>;
}

/** A part of a TCP stream that has entered the queues. */
export interface Segment {
	readonly bytes: number;
	readonly delayMs: number;
}

export class Bandwidth<Host extends object> {
	readonly #time: TimeQueue;
	readonly #random: Random;
	readonly #limits = new Set<Limit<Host>>();

	constructor(time: TimeQueue, random: Random) {
		this.#time = time;
		this.#random = random;
	}

	/** Each host sends, and receives, at most this rate over all these links together. Returns a function that ends it. */
	limit(applies: Limit<Host>['applies'], bytesPerSecond: number): () => void {
		const limit = { applies, bytesPerMs: bytesPerSecond / 1_000, outgoing: new WeakMap(), incoming: new WeakMap() };
		this.#limits.add(limit);
		return () => void this.#limits.delete(limit);
	}

	isLimited(from: Host, to: Host): boolean {
		return this.#queues(from, to).length > 0;
	}

	/** Queues a packet, and returns its delay; undefined if it is dropped. */
	packet(from: Host, to: Host, bytes: number): number | undefined {
		const { now } = this.#time;
		const queues = this.#queues(from, to);
		if (queues.some((queue) => this.#overflows(queue))) return undefined;
		let delayMs = 0;
		for (const queue of queues) {
			queue.packetsEmptyAt = Math.max(queue.packetsEmptyAt, now) + bytes / queue.bytesPerMs;
			// It does not wait for the segments that are still in socket buffers.
			delayMs = Math.max(delayMs, Math.min(this.#add(queue, bytes), queue.packetsEmptyAt - now + QUEUE_MS));
		}
		return delayMs;
	}

	/** Queues the first segment of so many bytes of a stream. */
	segment(from: Host, to: Host, available: number): Segment {
		const queues = this.#queues(from, to);
		const combined = Math.floor(SEGMENT_MS * Math.min(...queues.map(({ bytesPerMs }) => bytesPerMs)));
		const bytes = Math.min(available, Math.max(SEGMENT_BYTES_MIN, combined));
		return { bytes, delayMs: Math.max(0, ...queues.map((queue) => this.#add(queue, bytes))) };
	}

	#overflows({ emptyAt, packetsEmptyAt }: Queue): boolean {
		const fullAt = this.#time.now + QUEUE_MS;
		return packetsEmptyAt > fullAt || (emptyAt > fullAt && randomBelow(this.#random, OVERFLOW_ONE_IN) === 0);
	}

	/** Returns the time until the bytes have passed. */
	#add(queue: Queue, bytes: number): number {
		const { now } = this.#time;
		queue.emptyAt = Math.max(queue.emptyAt, now) + bytes / queue.bytesPerMs;
		return queue.emptyAt - now;
	}

	#queues(from: Host, to: Host): Queue[] {
		const queues: Queue[] = [];
		for (const { applies, bytesPerMs, outgoing, incoming } of this.#limits) {
			if (applies(from, to)) queues.push(queueOf(outgoing, from, bytesPerMs), queueOf(incoming, to, bytesPerMs));
		}
		return queues;
	}
}

function queueOf<Host extends object>(queues: WeakMap<Host, Queue>, host: Host, bytesPerMs: number): Queue {
	if (!queues.has(host)) queues.set(host, { bytesPerMs, emptyAt: 0, packetsEmptyAt: 0 });
	return queues.get(host)!;
}
