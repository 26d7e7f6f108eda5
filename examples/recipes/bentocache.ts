// A BentoCache store whose memory layer is kept current over the mesh.
//
// With BentoCache 1.3 or newer, replace `bentostore().useL1Layer(memoryDriver()).useBus(redisBusDriver(…))` with
// `meshStore(mesh, memoryDriver())`. You can add an L2 layer to the store that it returns.
// - A process that may have lost evictions empties its memory layer, in all namespaces. That also happens when another
//   member crashes, so expect more cache misses then.
// - Keep a TTL. It is also the only remedy if a value changes while its factory is loading it.
// - As with Redis, a write returns before the other processes have evicted the key.
// - The bus carries keys, not values. Without an L2 layer, each process loads its own entries, and `deleteByTag` affects
//   only the process that calls it. In that case pass `skipBusNotify: true` to `getOrSet`. Otherwise each load evicts the
//   key from the other processes.

import { bentostore } from 'bentocache';
import type { BusDriver, CreateDriverResult, L1CacheDriver, RawCommonOptions } from 'bentocache/types';
import type { Mesh } from 'longbow-mesh';

export function meshStore(
	mesh: Mesh,
	memory: CreateDriverResult<L1CacheDriver>,
	options?: RawCommonOptions,
): ReturnType<typeof bentostore> {
	const subscriptions = new Map<string, () => void>();
	function createLayer(config: unknown): L1CacheDriver {
		const layer = memory.factory(config);
		const clear = () => layer.clear();
		// The node gets no evictions before it has joined, and may have lost some when it emits `missed`.
		if (!mesh.readiness.ready) mesh.ready().then(clear, clear);
		mesh.on('missed', ({ topic }) => {
			if (topic === undefined || subscriptions.has(topic)) clear();
		});
		return layer;
	}
	return bentostore(options)
		.useL1Layer({ options: memory.options, factory: createLayer })
		.useBus({ options: {}, factory: () => createBus(mesh, subscriptions) });
}

function createBus(mesh: Mesh, subscriptions: Map<string, () => void>): BusDriver {
	let busId: string;
	return {
		setId(id) {
			busId = id;
			return this;
		},
		async publish(channel, payload) {
			// Not awaited: a stalled member would delay each write by up to 5 s.
			mesh.publish(channel, { from: busId, payload }).catch(console.error);
		},
		async subscribe<Payload>(channel: string, handler: (payload: Payload) => unknown) {
			const unsubscribe = mesh.subscribe(channel, (message) => {
				const { from, payload } = message.json<{ from: string; payload: Payload }>();
				if (from !== busId) handler(payload);
			});
			subscriptions.set(channel, unsubscribe);
		},
		async unsubscribe(channel) {
			subscriptions.get(channel)?.();
		},
		async disconnect() {
			for (const unsubscribe of subscriptions.values()) unsubscribe();
		},
		onReconnect() {
			// The mesh retransmits messages itself.
		},
	};
}
