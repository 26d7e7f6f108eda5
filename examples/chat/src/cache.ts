// A cache in each process, in front of a table. A write evicts the key on all members.

import type { Mesh } from 'longbow-mesh';

export type CacheTopics = { evict(key: string): void };
export type Table = { get(key: string): Promise<string>; set(key: string, value: string): Promise<void> };
export type Cache = Table & { has(key: string): boolean };

export function createCache(
	mesh: Mesh<CacheTopics>,
	table: Table,
	ttlMs: number,
	now = () => performance.now(),
): Cache {
	// It holds promises, so that deleting an entry also discards a read that is in flight.
	const entries = new Map<string, Promise<string>>();
	let expiresAt = 0;
	mesh.subscribe('evict', (message) => entries.delete(message.text()));
	mesh.on('missed', ({ topic }) => {
		if (topic === undefined || topic === 'evict') entries.clear();
	});
	return {
		get(key) {
			if (now() >= expiresAt) {
				entries.clear();
				expiresAt = now() + ttlMs;
			}
			const entry = entries.get(key) ?? table.get(key);
			entries.set(key, entry);
			entry.catch(() => entries.delete(key));
			return entry;
		},
		has: (key) => now() < expiresAt && entries.has(key),
		async set(key, value) {
			// A write that fails, for example by a timeout, may still have changed the table.
			await table.set(key, value).finally(() => mesh.publish('evict', key, { timeoutMs: 1_000 }));
		},
	};
}
