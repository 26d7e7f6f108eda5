// A limiter for rate-limiter-flexible whose store is the counters of the mesh.
//
// With version 4 or newer, replace `RateLimiterRedis` and its client, and keep the other options:
// `new RateLimiterMesh({ storeClient: createCounters(mesh, 'login'), points: 5, duration: 900 })`.
//
// All methods work, and so do `blockDuration` and `duration: 0`. No call fails because of the network, so you need no
// `insuranceLimiter`. Counts do not survive the end of all processes, so keep permanent bans in a database.
//
// It differs from `RateLimiterRedis` in these cases:
// - A count never falls below 0, so `reward` gives no points in advance. After `set(key, 0)`, `get` returns `null`.
// - `block` never lowers a count, and a block of 0 seconds stays permanent. With Redis, the next `consume` limits it
//   to `duration`.
// - `set` first deletes the key, so a request at the same moment can pass. Use `block` to shut a client out.

import type { Counter, Counters } from 'longbow-mesh/rate-limit';
import {
	type IRateLimiterStoreOptions,
	RateLimiterRedis,
	RateLimiterRes,
	type RateLimiterStoreAbstract,
} from 'rate-limiter-flexible';

// The package exports only the type of its stores' base class.
const RateLimiterStore: typeof RateLimiterStoreAbstract = Object.getPrototypeOf(RateLimiterRedis);

export class RateLimiterMesh extends RateLimiterStore {
	readonly #counters: Counters;

	constructor(options: Omit<IRateLimiterStoreOptions, 'storeClient'> & { storeClient: Counters }) {
		super(options);
		this.#counters = options.storeClient;
	}

	override getKey(key: string | number): string {
		return String(super.getKey(key));
	}

	override async set(key: string | number, points: number, secDuration: number): Promise<RateLimiterRes> {
		await this.#counters.reset(this.getKey(key));
		return super.set(key, points, secDuration);
	}

	async _upsert(key: string, points: number, msDuration: number, forceExpire = false): Promise<Counter> {
		const windowMs = msDuration > 0 ? msDuration : Number.POSITIVE_INFINITY;
		if (!forceExpire) return this.#counters.add(key, points, windowMs);
		// A block only raises the count. After a reset, the requests of other processes would pass for a moment.
		const { count } = await this.#counters.expire(key, windowMs);
		await this.#counters.add(key, Math.max(points - count, 0), windowMs);
		return this.#counters.expire(key, windowMs); // another process may have started a window meanwhile
	}

	async _get(key: string): Promise<Counter | null> {
		const counter = await this.#counters.get(key);
		return counter.leftMs > 0 ? counter : null;
	}

	async _delete(key: string): Promise<boolean> {
		return (await this.#counters.reset(key)).leftMs > 0;
	}

	_getRateLimiterRes(_key: string, changedPoints: number, { count, leftMs }: Counter): RateLimiterRes {
		const msBeforeNext = Number.isFinite(leftMs) ? leftMs : -1;
		return new RateLimiterRes(Math.max(this.points - count, 0), msBeforeNext, count, count === changedPoints);
	}
}
