// A cache in each process, in front of a table. A write evicts the key on all members.

import type { Mesh } from 'longbow-mesh';

/** A member that is paused or partitioned misses evictions, so this is how stale a read can be. */
export const TTL_MS = 5_000;

export interface Table {
	get(key: string): Promise<string>;
	set(key: string, value: string): Promise<void>;
}

export function createCache(mesh: Mesh, table: Table, now = () => performance.now()): Table {
	// It holds promises, so that an eviction also discards a read that is in flight.
	const entries = new Map<string, Promise<string>>();
	let expiresAt = 0;
	mesh.subscribe('evict', (message) => entries.delete(message.text()));
	return {
		get(key) {
			if (now() >= expiresAt) {
				entries.clear();
				expiresAt = now() + TTL_MS;
			}
			const entry = entries.get(key) ?? table.get(key);
			entries.set(key, entry);
			entry.catch(() => entries.delete(key));
			return entry;
		},
		async set(key, value) {
			await table.set(key, value);
			await mesh.publish('evict', key);
		},
	};
}
