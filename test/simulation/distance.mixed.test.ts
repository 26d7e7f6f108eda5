// Failure detection with default options when members are distant, busy or few.

import { describe, expect, it } from 'vitest';
import { MeasuredCluster } from '../support/networks.ts';
import { casesOfSuite } from '../support/slow.ts';

const SEEDS = [1, 2, 3, 4, 5];
const median = (values: number[]) => values.toSorted((a, b) => a - b)[values.length >> 1];

it.each(
	casesOfSuite([
		{ nodes: 2, rttMs: 300 },
		{ nodes: 5, rttMs: 150 },
		{ nodes: 10, rttMs: 300 },
		{ nodes: 2, pauseMs: 500 },
		{ nodes: 5, pauseMs: 190 },
		{ nodes: 10, pauseMs: 500 },
		{ nodes: 5, rttMs: 150, pauseMs: 300 },
		{ nodes: 5, rttMs: 300, host: { streams: false } },
	]),
)('no member is suspected with %j', (conditions) => {
	const world = new MeasuredCluster(conditions);
	world.cluster.run(60_000);
	expect(world.failovers).toBe(0);
});

describe('distance', () => {
	it.each([
		[80, 1_000],
		[150, 1_500],
		[300, 3_000],
	])('at a round trip of %d ms, a killed process is dead within %d ms', (rttMs, limitMs) => {
		expect(median(SEEDS.map((seed) => new MeasuredCluster({ nodes: 5, rttMs }, seed).crash().deadMs))).toBeLessThan(
			limitMs,
		);
	});

	it.each([0, 300])('a node sends five pings and five acks a second at a round trip of %d ms', (rttMs) => {
		const { cluster } = new MeasuredCluster({ nodes: 5, rttMs });
		const before = cluster.packets;
		cluster.run(20_000);
		expect((cluster.packets - before) / 5 / 20).toSatisfy((rate: number) => rate > 9.5 && rate < 12);
	});

	it('timeouts follow a round trip that rises and falls again', () => {
		const world = new MeasuredCluster({ nodes: 4 });
		const end = world.cluster.network.impose({ applies: () => true, packetLoss: 0, streams: true, delayMs: 150 });
		world.cluster.run(15_000);
		const { failovers } = world;
		world.cluster.run(20_000);
		end();
		world.cluster.run(3_000);
		expect(world.failovers).toBe(failovers);
		expect(world.crash().deadMs).toBeLessThan(150);
	});

	it('a pause of either side is not measured as distance', () => {
		const { cluster, hosts } = new MeasuredCluster({ nodes: 2 });
		for (const host of [...hosts, ...hosts]) {
			cluster.stall(host, 550);
			cluster.run(2_030);
		}
		for (const { machine } of hosts) expect(machine.longestDistanceMs).toBeLessThan(5);
	});
});

describe('an accepted connection', () => {
	it.each([
		['mute', 600],
		['closes', 200],
	] as const)('behind a proxy of kind %s, delays the suspicion of a dead process to %d ms', (proxy, ms) => {
		const { avoidedMs, deadMs } = new MeasuredCluster({ nodes: 4, host: { proxy } }).crash();
		expect(avoidedMs).toBeCloseTo(ms, -2);
		expect(deadMs).toBeGreaterThan(5_000);
	});
});

describe('few survivors', () => {
	it('two wait for no third', () => {
		const world = new MeasuredCluster({ nodes: 4 });
		expect(world.crash(2, 'machine').deadMs).toSatisfy((ms: number) => ms > 5_000 && ms < 6_000);
		expect(world.events).toContainEqual(expect.objectContaining({ why: expect.objectContaining({ unanimous: true }) }));
	});

	it('two that are less than a third of the members wait for confirmations', () => {
		expect(new MeasuredCluster({ nodes: 6 }).crash(4, 'machine').deadMs).toBeLessThan(12_000);
		expect(new MeasuredCluster({ nodes: 7 }).crash(5, 'machine').deadMs).toBeGreaterThan(14_000);
	});

	it('one waits for the longest timeout', () => {
		expect(new MeasuredCluster({ nodes: 4 }).crash(3, 'machine').deadMs).toBeGreaterThan(30_000);
	});
});
