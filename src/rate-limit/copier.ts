// Copies keys to one other holder: each request is repeated until it is confirmed.

import { sharedBytesOf } from '../mesh/index.ts';
import type { Host } from './host.ts';
import { COUNTER_LIMITS } from './limits.ts';
import type { Parts } from './parts.ts';
import { type Copy, decodeCopy, encodeCopy } from './protocol.ts';
import type { Table } from './table.ts';

/** The shortest timeout of a request. It is longer while processes are busy. */
const TIMEOUT_MS = 2_000;
const RETRY_MS = 250;
/** Changes within this time share a request. */
const GATHER_MS = 5;
/**
 * The most requests in flight. A reply from a busy process takes several turns of its event loop. With only one
 * request, changes would wait for that reply, and be lost if this process crashed meanwhile.
 */
const REQUESTS_MAX = 16;

export interface CopierParts {
	readonly host: Host;
	readonly table: Table;
	readonly topic: string;
	/** Merges the reply, which has the parts that are newer on the other holder. */
	merge(reply: Copy): void;
}

/** Keys with their slots. */
type Keys = Map<string, number>;

export class Copier {
	readonly #parts: CopierParts;
	readonly #to: string;
	readonly #changed: Keys = new Map();
	/** The slots to copy completely. Once the copy of a slot has begun, its value iterates over the remaining keys. */
	readonly #moving = new Map<number, IterableIterator<string> | undefined>();
	/** The keys of each request in flight. */
	readonly #inFlight = new Set<Keys>();
	/** The number of running calls of `#run`. Each sends one request at a time. */
	#senders = 0;
	#isGathering = false;
	#hasEnded = false;

	constructor(parts: CopierParts, to: string) {
		this.#parts = parts;
		this.#to = to;
	}

	/** The slots with keys that the holder has not confirmed. */
	get pendingSlots(): number[] {
		return [...this.#moving.keys(), ...[this.#changed, ...this.#inFlight].flatMap((keys) => [...keys.values()])];
	}

	copyKey(slot: number, key: string): void {
		if (this.#changed.size < COUNTER_LIMITS.changedKeys) this.#changed.set(key, slot);
		else this.#moving.set(slot, undefined);
		this.#start();
	}

	copySlot(slot: number): void {
		this.#moving.set(slot, undefined);
		this.#start();
	}

	/** Sends the changes now, unless too many requests are in flight. */
	hurry(): void {
		if (this.#changed.size > 0 && this.#senders < REQUESTS_MAX) void this.#run(false);
	}

	/** Sends the key now if its copy is waiting. */
	hurryKey(slot: number, key: string): void {
		if (this.#moving.has(slot)) this.copyKey(slot, key);
		if (this.#changed.has(key)) this.hurry();
	}

	end(): void {
		this.#hasEnded = true;
	}

	get #hasWork(): boolean {
		return this.#changed.size + this.#moving.size > 0 && !this.#hasEnded && !this.#parts.host.scope.isClosed;
	}

	#start(): void {
		if (!this.#isGathering && this.#senders < REQUESTS_MAX) void this.#run(true);
	}

	async #run(gathersFirst: boolean): Promise<void> {
		const { scope } = this.#parts.host;
		this.#senders++;
		// Ends if another sender is gathering changes, because that sender will send all of them.
		for (let gathers = gathersFirst; this.#hasWork && !(gathers && this.#isGathering); gathers = true) {
			// `leave` waits for the requests, but not for the retry after a failure.
			if (!(await scope.track(this.#sendAll(gathers)))) await scope.sleep(RETRY_MS);
		}
		this.#senders--;
	}

	/** Resolves to false at the first failure. */
	async #sendAll(gathers: boolean): Promise<boolean> {
		const { host, topic, merge } = this.#parts;
		if (gathers) {
			this.#isGathering = true;
			await host.scope.sleep(GATHER_MS);
			this.#isGathering = false;
		}
		while (this.#hasWork) {
			const taken: Keys = new Map();
			this.#inFlight.add(taken);
			try {
				const timeoutMs = Math.max(TIMEOUT_MS, host.delay.waitMs);
				const reply = await host.mesh.request(this.#to, topic, this.#nextCopy(taken), { timeoutMs });
				merge(decodeCopy(sharedBytesOf(reply), host.now()));
			} catch {
				for (const [key, slot] of taken) this.copyKey(slot, key);
				return false;
			} finally {
				this.#inFlight.delete(taken);
			}
			if (this.#moving.size === 0 && this.#changed.size < COUNTER_LIMITS.batch) break;
		}
		return true;
	}

	#nextCopy(taken: Keys): string {
		const { host, table } = this.#parts;
		const now = host.now();
		const isMoving = this.#moving.size > 0;
		const keys: [string, Parts][] = [];
		let size = 0;
		for (const [key, slot] of this.#takeKeys()) {
			const parts = table.get(slot, key, now);
			taken.set(key, slot);
			if (parts.length > 0) keys.push([key, parts]);
			size += Math.max(parts.length, 1);
			if (size >= COUNTER_LIMITS.batch) break;
		}
		return encodeCopy({ keys, isMoving }, now);
	}

	/** Yields the changed keys first, so that they do not wait behind the copy of whole slots. */
	*#takeKeys(): Generator<[key: string, slot: number]> {
		for (const change of this.#changed) {
			this.#changed.delete(change[0]);
			yield change;
		}
		for (const [slot, begun] of this.#moving) {
			const keys = begun ?? this.#parts.table.keysOf(slot);
			this.#moving.set(slot, keys);
			for (const key of keys) yield [key, slot];
			this.#moving.delete(slot);
		}
	}
}
