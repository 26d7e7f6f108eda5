// Counts while processes change between the release and the current build, on hosts with two processes each.

import { describe, expect, it } from 'vitest';
import { type Mesh, startNode } from '../../src/mesh/index.ts';
import { type Counters, createCounters } from '../../src/rate-limit/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { releasedModules } from '../api/released-node.ts';
import { countsOf, KEYS } from '../support/counters.ts';

type Version = { readonly startNode: typeof startNode; readonly createCounters: typeof createCounters };

const RELEASED = await releasedModules<Version>(['mesh/create-mesh.ts', 'rate-limit/counters.ts']);
const CURRENT: Version = { startNode, createCounters };
const NAMES = ['e1', 'w1', 'e2', 'w2'];
const WINDOW_MS = 900_000;

class Service {
	readonly running = new Map<string, { readonly mesh: Mesh; readonly counters: Counters }>();
	hits = 0;
	readonly #cluster: SimCluster;

	constructor(cluster: TestCluster) {
		this.#cluster = cluster as SimCluster;
	}

	/** Lets the previous process of this name leave first. */
	async start(name: string, version: Version): Promise<void> {
		const cluster = this.#cluster;
		await this.running.get(name)?.mesh.leave();
		this.running.delete(name);
		const address = { ip: name.startsWith('e') ? '10.0.0.1' : '10.0.0.2', port: 7_000 + NAMES.indexOf(name) };
		// The simulator starts only current nodes. So this starts and closes one, and runs the wanted version in its
		// process.
		const placeholder = await cluster.start({ name, ...address, seeds: [] });
		await placeholder.close();
		const seeds = [...this.running.values()].map(({ mesh }) => `${mesh.address.host}:${mesh.address.port}`);
		const mesh = await version.startNode({ name, port: address.port, seeds }, cluster.process(name));
		this.running.set(name, { mesh, counters: version.createCounters(mesh, 'login') });
		await mesh.ready();
		await cluster.sleep(2_000);
	}

	/** Each process must see the hits of all before it, which it does only if they agree on the first holders. */
	async expectSharedCounts(): Promise<void> {
		for (const { counters } of this.running.values()) {
			const results = await Promise.all(KEYS.map((key) => counters.add(key, 1, WINDOW_MS)));
			this.hits++;
			expect(results.map(({ count }) => count)).toEqual(KEYS.map(() => this.hits));
		}
		await this.#cluster.sleep(100);
	}
}

describe('counters', () => {
	it.each([1, 2, 3])('keep their counts through an upgrade and a rollback: seed %i', async (seed) => {
		await runCluster({ seed }, async (cluster) => {
			const service = new Service(cluster);
			for (const version of [RELEASED, CURRENT, RELEASED]) {
				for (const name of NAMES) {
					await service.start(name, version);
					await service.expectSharedCounts();
				}
			}
		});
	});

	it('copy a slot again to a spare that moves up, because the released process has sent it nothing', async () => {
		await runCluster({}, async (cluster) => {
			const service = new Service(cluster);
			await service.start('w1', RELEASED);
			for (const name of ['w2', 'e1']) await service.start(name, CURRENT);
			await service.expectSharedCounts();
			for (const name of ['w1', 'w2']) {
				cluster.kill(name);
				await cluster.sleep(3_000);
			}
			expect(await countsOf(service.running.get('e1')!.counters)).toEqual(KEYS.map(() => service.hits));
		});
	});
});
