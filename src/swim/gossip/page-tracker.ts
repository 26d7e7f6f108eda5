// Follows the pages of one state transfer, and notices lost ones although pages have no numbers (X3: state transfer).

import type { SyncCursor, SyncPage } from '../message.ts';
import { BUCKETS, bucketOf, hasBucket, isEmptyBucket } from '../state/view-digest.ts';

/** Maximum packets per response. Each is no longer than the request, which limits amplification attacks. */
export const RESPONSE_PACKETS = 3;
/**
 * A request is repeated up to this many times if its response has a gap, which suggests a lost page. This is enough for
 * a packet loss of 20 %. The number is limited because a gap can also be real: a peer skips a record that fits no page.
 */
const REPEATS_MAX = 6;

/** The pages that have arrived since the last request. */
interface Response {
	pages: number;
	/** The name hash after the highest one in these pages. */
	reached: SyncCursor;
	hasLast: boolean;
	/** Whether a record is missing within a page. The peer then omits records, and a gap is no sign of a lost page. */
	omitsRecords: boolean;
	/** The buckets that should have had a record before one of these pages. */
	readonly expected: Set<number>;
}

export class PageTracker {
	readonly #sums: Uint32Array;
	/** The buckets of which a record has arrived. */
	readonly #seen = new Uint8Array(BUCKETS);
	/** The name hash from which the last request asked for records. */
	#cursor: SyncCursor = 0;
	#response: Response = emptyResponse();
	/** The incomplete responses at this cursor. */
	#repeats = 0;

	/** `sums`: the bucket sums of this node's view, which change as records arrive. */
	constructor(sums: Uint32Array) {
		this.#sums = sums;
	}

	get hasLast(): boolean {
		return this.#response.hasLast;
	}

	get isResponseComplete(): boolean {
		const { pages, hasLast, omitsRecords, expected } = this.#response;
		if (!hasLast && pages < RESPONSE_PACKETS) return false;
		return omitsRecords || this.#repeats === REPEATS_MAX || [...expected].every((bucket) => this.#seen[bucket]);
	}

	/** Returns the cursor for the next request, which repeats the last one if a page is missing. */
	nextRequest(): SyncCursor {
		const { pages, reached } = this.#response;
		if (pages > 0 && (this.isResponseComplete || this.#repeats === REPEATS_MAX)) {
			this.#cursor = reached;
			this.#repeats = 0;
		} else if (pages > 0) this.#repeats++;
		this.#response = emptyResponse();
		return this.#cursor;
	}

	/**
	 * Adds a page with the name hashes of its records. Returns false for a page of an earlier request. If a request was
	 * repeated and both copies are answered, counting both responses would send every further request twice.
	 */
	add({ differs, end }: SyncPage, hashes: readonly number[]): boolean {
		for (const hash of hashes) this.#seen[bucketOf(hash)] = 1;
		const reached = Math.max(-1, ...hashes) + 1;
		if (!end && reached <= this.#cursor) return false;
		const response = this.#response;
		response.pages++;
		response.reached = Math.max(response.reached, reached);
		response.hasLast ||= end;
		// Records are sent in the order of their buckets. If a bucket differs and is empty here, the peer has a record in it.
		const bitmap = differs.view();
		const first = bucketOf(hashes[0] ?? 0);
		for (let bucket = bucketOf(this.#cursor); bucket < (end ? BUCKETS : bucketOf(reached - 1)); bucket++) {
			if (!hasBucket(bitmap, bucket) || !isEmptyBucket(this.#sums, bucket) || this.#seen[bucket]) continue;
			if (bucket < first) response.expected.add(bucket);
			else response.omitsRecords = true;
		}
		return true;
	}
}

function emptyResponse(): Response {
	return { pages: 0, reached: 0, hasLast: false, omitsRecords: false, expected: new Set() };
}
