// A store that one callback enters with `enterWith` reaches no other callback.

import { AsyncLocalStorage } from 'node:async_hooks';
import { expect, it, onTestFinished } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';

const CALLBACKS: Record<string, (mesh: Mesh, callback: () => void, copy: number) => unknown> = {
	listener: (mesh, callback) => mesh.on('update', callback),
	rebalance: (mesh, callback) => mesh.on('rebalance', callback),
	subscriber: (mesh, callback) => mesh.subscribe('news', callback),
	handler: (mesh, callback, copy) => mesh.handle(`order-${copy}`, callback),
	registry: (mesh, callback) => mesh.registry('users').on('change', callback),
	job: (mesh, callback, copy) => mesh.own(`job-${copy}`, callback),
	schedule: (mesh, callback, copy) => mesh.schedule(`schedule-${copy}`, 1_000, callback),
};

it.each([{}, { compat: 'serf' } as const])('each callback begins without a store, with the options %j', (options) =>
	runCluster({}, async (cluster) => {
		const tenant = new AsyncLocalStorage<string>();
		// An enabled storage slows down all promises.
		onTestFinished(() => tenant.disable());
		const seen = new Set<string>();
		const enter = (kind: string) => (): void => {
			seen.add(`${kind} ${tenant.getStore()}`);
			tenant.enterWith(kind);
		};
		const events = { notifyJoin: enter('delegate'), notifyUpdate: enter('delegate') };
		const [a, b] = await startNodes(cluster, ['a', 'b'], { ...options, events });
		const kinds = Object.keys(CALLBACKS).filter((kind) => !('compat' in options && /registry|schedule/.test(kind)));
		for (const mesh of [a, b])
			for (const kind of kinds) for (const copy of [0, 1]) CALLBACKS[kind]!(mesh, enter(kind), copy);
		if (kinds.includes('registry')) a.registry('users').add('ada');
		await Promise.all([a.setWeight(2), a.publish('news'), a.request('b', 'order-0'), a.request('b', 'order-1')]);
		await cluster.sleep(5_000);
		expect([...seen].sort()).toEqual([...kinds, 'delegate'].map((kind) => `${kind} undefined`).sort());
	}),
);
