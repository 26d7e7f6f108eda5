// A BentoCache store whose memory layer is kept current over the mesh.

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
