// Many nodes join at once, without overrunning their seeds or each other.

import { expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { casesOfSuite } from '../support/slow.ts';

const RUNNING = 10;
const SEED = Number(process.env.LONGBOW_TEST_SEED ?? 1);
const DEAD = '10.9.9.9';

const hosts = (count: number) =>
	Array.from({ length: count }, (_, i) => `10.1.${Math.floor(i / 250)}.${1 + (i % 250)}`);

interface ScaleUp {
	readonly size: number;
	readonly turnMs: number;
	readonly streams?: boolean;
	readonly loss?: number;
	readonly hasDeadSeed?: boolean;
}

const SCALE_UPS: readonly ScaleUp[] = [
	{ size: 100, turnMs: 300 },
	{ size: 100, turnMs: 300, streams: true },
	{ size: 100, turnMs: 300, loss: 0.05 },
	{ size: 100, turnMs: 300, hasDeadSeed: true },
	{ size: 200, turnMs: 100, loss: 0.05 },
	{ size: 400, turnMs: 100 },
	{ size: 400, turnMs: 100, streams: true },
	{ size: 400, turnMs: 100, hasDeadSeed: true },
	{ size: 400, turnMs: 100, streams: true, hasDeadSeed: true },
];

it.each(casesOfSuite(SCALE_UPS))('ten members with two busy seeds grow: %j', (plan) => {
	const { size, turnMs, streams = false, loss = 0, hasDeadSeed } = plan;
	return runCluster({ seed: SEED, network: { loss }, onWarning() {} }, async (cluster) => {
		const [busy, running] = [hosts(2), hosts(RUNNING)];
		const seeds = hasDeadSeed ? [...busy, DEAD] : busy;
		const dead = new Set<string>();
		const start = (ip: string) =>
			cluster.start({ name: ip, ip, seeds, streams, events: { notifyLeave: ({ name }) => void dead.add(name) } });
		for (const ip of running) await start(ip);
		for (const name of busy) cluster.busy(name, { turnMs });
		await cluster.sleep(8_000);

		const deadline = cluster.now + 60_000;
		let waiting = await Promise.all(hosts(size).slice(RUNNING).map(start));
		const isReadyApart = (mesh: Mesh) => mesh.readiness.ready && running.some((name) => !mesh.member(name));
		while (waiting.length > 0 || cluster.nodes.some(({ ring }) => ring.size < size)) {
			await cluster.sleep(100);
			expect(cluster.now).toBeLessThan(deadline);
			expect(waiting.filter(isReadyApart).map(({ name }) => name)).toEqual([]);
			waiting = waiting.filter(({ readiness }) => !readiness.ready);
		}
		// The first pings of 400 nodes, which precede any answer, occupy a seed for about the suspicion timeout.
		const overloaded = size === 400 ? busy : [];
		expect([...dead].filter((name) => !overloaded.includes(name))).toEqual([]);
	});
});

it('the nodes of a new cluster do not all ask each other while a seed is missing', () =>
	runCluster({}, async (cluster) => {
		const seeds = [...hosts(2), DEAD];
		const nodes = await Promise.all(hosts(120).map((ip) => cluster.start({ name: ip, ip, seeds, streams: false })));
		await cluster.sleep(4_000);
		expect(nodes.every(({ readiness, ring }) => readiness.ready && ring.size === nodes.length)).toBe(true);
		const pings = nodes.reduce((sum, { status }) => sum + status.counters.pingsSent, 0);
		expect(pings / nodes.length).toBeLessThan(nodes.length);
	}));

it('a small cluster at the start of a long list of seeds forms in the first round', () =>
	runCluster({}, async (cluster) => {
		const nodes = await Promise.all(hosts(3).map((ip) => cluster.start({ name: ip, ip, seeds: hosts(250) })));
		await cluster.sleep(150);
		expect(nodes.map(({ ring }) => ring.size)).toEqual([3, 3, 3]);
	}));
