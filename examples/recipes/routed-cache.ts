// A cache that is divided among the members by `route`, and stays correct when a key's requests move for a moment.
//
// It grows with the cluster, and loads each value once. A member that resumes after a pause can serve an old value for
// a moment, until it receives the eviction or emits `missed`. Keep the TTL: see docs/services/state.md#a-cache.
//
// The size limit also removes the keys that have moved to other members. Do not search for those at each `rebalance`,
// which blocks the process.

import type { Mesh } from 'longbow-mesh';

/** Your database. Give its calls timeouts, because all readers of a key wait for one load. */
export interface Table {
	get(key: string): Promise<string>;
	set(key: string, value: string): Promise<void>;
}

export function createCache(mesh: Mesh, table: Table, ttlMs = 60_000, maxKeys = 100_000): Table {
	// It holds promises, so that deleting an entry also discards a read that is in flight.
	const entries = new Map<string, { value: Promise<string>; expiresAt: number }>();

	mesh.handle('cache.get', (message) => {
		const key = message.text();
		const entry = entries.get(key);
		if (entry && entry.expiresAt > Date.now()) return entry.value;
		const value = table.get(key);
		entries.set(key, { value, expiresAt: Date.now() + ttlMs });
		if (entries.size > maxKeys) entries.delete(entries.keys().next().value as string); // the oldest
		value.catch(() => entries.delete(key));
		return value;
	});
	mesh.subscribe('cache.evict', (message) => entries.delete(message.text()));
	mesh.on('missed', ({ topic }) => {
		if (topic === undefined || topic === 'cache.evict') entries.clear();
	});

	return {
		get: (key) =>
			mesh.requestByKey(key, 'cache.get', key).then(
				(reply) => reply.text(),
				() => table.get(key),
			),
		// To every member: the one that `route` returns now may not be the one that has the key.
		// The timeout keeps one stalled member from delaying every write.
		set: (key, value) => table.set(key, value).finally(() => mesh.publish('cache.evict', key, { timeoutMs: 250 })),
	};
}
