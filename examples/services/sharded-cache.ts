// A cache that stores each key on its owner. Used by ../sharded-cache.ts, and tested in ../testing.ts.
// Its values never change. For values that do, see ../recipes/routed-cache.ts and ../recipes/rooms.ts.

import type { Mesh } from 'longbow-mesh';
import { xxHash32 } from 'longbow-mesh/swim';

type Topics = { 'cache.get'(key: string): string };

/** The ring places shards instead of keys, so a change costs no time per key. */
export const shardOf = (key: string): number => xxHash32(Buffer.from(key)) % 256;

export class ShardedCache {
	readonly #mesh: Mesh<Topics>;
	readonly #load: (key: string) => string;
	readonly #shards = new Map<number, Map<string, string>>();

	constructor(mesh: Mesh<Topics>, load: (key: string) => string) {
		this.#mesh = mesh;
		this.#load = load;
		mesh.handle('cache.get', (message) => this.#getLocal(message.text()));
		mesh.on('rebalance', (ring) => {
			for (const shard of this.#shards.keys()) if (ring.owner(shard) !== mesh.name) this.#shards.delete(shard);
		});
	}

	/** The number of keys stored on this member. */
	get size(): number {
		return [...this.#shards.values()].reduce((sum, { size }) => sum + size, 0);
	}

	/** Requests the value from its owner. If that fails, loads it without caching. */
	async get(key: string): Promise<string> {
		const reply = await this.#mesh.requestByKey(shardOf(key), 'cache.get', key).catch(() => undefined);
		return reply?.text() ?? this.#load(key);
	}

	#getLocal(key: string): string {
		const shard = shardOf(key);
		const values = this.#shards.get(shard) ?? new Map<string, string>();
		const value = values.get(key) ?? this.#load(key);
		// While the owner is suspect, its successor receives requests for keys that it does not own.
		if (this.#mesh.ring.owner(shard) === this.#mesh.name) this.#shards.set(shard, values.set(key, value));
		return value;
	}
}
