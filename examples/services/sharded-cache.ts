// A cache that stores each key on its owner. Used by ../sharded-cache.ts, and tested in ../testing.ts.

import type { Mesh } from 'longbow-mesh';

type Topics = { 'cache.get'(key: string): string };

export class ShardedCache {
	readonly #mesh: Mesh<Topics>;
	readonly #load: (key: string) => string;
	readonly #values = new Map<string, string>();

	constructor(mesh: Mesh<Topics>, load: (key: string) => string) {
		this.#mesh = mesh;
		this.#load = load;
		mesh.handle('cache.get', (message) => this.#getLocal(message.text()));
		mesh.on('rebalance', (ring) => {
			// A large cache would evict lazily instead.
			for (const key of this.#values.keys()) if (ring.owner(key) !== mesh.name) this.#values.delete(key);
		});
	}

	/** The number of keys stored on this member. */
	get size(): number {
		return this.#values.size;
	}

	/** Requests the value from its owner. If that fails, loads it without caching. */
	async get(key: string): Promise<string> {
		const [owner] = this.#mesh.route(key);
		const reply = await this.#mesh.request(owner, 'cache.get', key).catch(() => undefined);
		return reply?.text() ?? this.#load(key);
	}

	#getLocal(key: string): string {
		const value = this.#values.get(key) ?? this.#load(key);
		// While the owner is suspect, its successor receives requests for keys that it does not own.
		if (this.#mesh.ring.owner(key) === this.#mesh.name) this.#values.set(key, value);
		return value;
	}
}
