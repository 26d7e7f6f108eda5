// State transfers of a new node: with many seeds, under packet loss, and from a seed that omits silent members.

import { expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { seedsOfSuite } from '../support/slow.ts';

const range = (count: number): number[] => Array.from({ length: count }, (_, i) => i);

it.each([140, 300])('a seed that waits behind seven others for its transfer is not given up, %i ms away', (delayMs) =>
	runCluster({}, async (cluster) => {
		const options = { streams: false };
		await cluster.start({ name: 'seed', ip: '10.1.9.1', ...options });
		await cluster.start({ name: 'old', ...options });
		await cluster.sleep(5_000);
		// Each is alone and new, so none can pass on the running members, and each needs a transfer of its own.
		const ips = range(7).map((i) => `10.1.1.${10 + i}`);
		for (const ip of ips) await cluster.start({ name: ip, ip, seeds: [ip], ...options });
		const mesh = await cluster.start({ name: 'new', seeds: [...ips, '10.1.9.1'], ...options });
		cluster.link('new', ips, { delayMs });
		cluster.link('new', 'seed', { delayMs: delayMs + 10 });
		await mesh.ready();
		expect(mesh.ring.has('old')).toBe(true);
	}),
);

it('two new nodes know all members when they are ready, although a fifth of the packets is lost', () =>
	runCluster({ seed: 8 }, async (cluster) => {
		const options = { tags: { note: 'x'.repeat(400) }, streams: false };
		const names = range(20).map((i) => `old-${i}`);
		for (const name of names) await cluster.start({ name, ...options });
		await cluster.sleep(6_000);
		for (const wave of range(4)) {
			// They agree with each other, so they would be ready with the same part of the members.
			const pair = [`10.2.${wave}.1`, `10.2.${wave}.2`];
			const start = async (ip: string): Promise<Mesh> => {
				const mesh = await cluster.start({ name: ip, ip, seeds: [...pair, 'old-0'], ...options });
				const end = cluster.link(ip, names, { delayMs: 40, loss: 0.2 });
				await mesh.ready();
				expect(names.filter((name) => !mesh.ring.has(name))).toEqual([]);
				end();
				return mesh;
			};
			const nodes = await Promise.all(pair.map(start));
			await Promise.all(nodes.map((mesh) => mesh.leave()));
		}
	}));

it.each(seedsOfSuite(4, 2))('a new node does not join the cluster that has reused lost addresses, seed %i', (seed) =>
	runCluster({ seed, onWarning() {} }, async (cluster) => {
		const ipOf = (i: number): string => `10.1.0.${i + 1}`;
		const lost = range(12).slice(3);
		for (const i of range(12)) await cluster.start({ name: `shop-${i}`, ip: ipOf(i), seeds: ['shop-0'] });
		await cluster.start({ name: 'billing-0', seeds: ['billing-0'] });
		await cluster.sleep(4_000);
		for (const i of lost) cluster.vanish(`shop-${i}`);
		await cluster.sleep(7_000);
		for (const i of lost) await cluster.start({ name: `billing-${i}`, ip: ipOf(i), seeds: ['billing-0'] });
		const mesh = await cluster.start({ name: 'shop-12', seeds: ['shop-0'] });
		await cluster.sleep(25_000);
		expect(mesh.readiness.ready).toBe(true);
		expect(mesh.members.map(({ name }) => name)).toEqual(['shop-0', 'shop-1', 'shop-12', 'shop-2']);
	}),
);
