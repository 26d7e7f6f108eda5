// A node backs off when its seed answers late, but not for packet loss, distance or its own pauses.

import { describe, expect, it } from 'vitest';
import { type NodeOptions, runCluster, type TestCluster } from '../../src/testing/index.ts';

const ip = (i: number) => `10.1.0.${i}`;

async function timeOf(cluster: TestCluster, work: Promise<unknown>) {
	const startedAt = cluster.now;
	await work;
	return cluster.now - startedAt;
}

async function pause(cluster: TestCluster, name: string, ms: number) {
	cluster.pause(name);
	await cluster.sleep(ms);
	cluster.resume(name);
}

/** Starts n1, n2 and n3, and resolves to a function that starts n4. */
async function runThree(cluster: TestCluster, shared: Partial<NodeOptions>) {
	const start = (i: number, options = {}) =>
		cluster.start({ name: `n${i}`, ip: ip(i), seeds: [ip(1)], ...shared, ...options });
	for (const i of [1, 2, 3]) await start(i);
	await cluster.sleep(6_000);
	return (options: Partial<NodeOptions> = {}) => start(4, options);
}

function run(network: object, test: (cluster: TestCluster) => Promise<void>) {
	return runCluster({ network: { delayMs: 1, ...network }, onWarning() {} }, test);
}

describe.each([false, true])('with streams: %s, a new node is soon ready', (streams) => {
	it('after its own pause, during which one of its seeds has left', () =>
		run({}, async (cluster) => {
			const startNew = await runThree(cluster, { streams, seeds: [ip(1), ip(2)] });
			const mesh = await startNew();
			await cluster.sleep(1);
			await Promise.all([pause(cluster, 'n4', 2_000), cluster.sleep(1_000).then(() => cluster.node('n1').leave())]);
			expect(await timeOf(cluster, mesh.ready({ members: 3 }))).toBeLessThan(5_000);
		}));

	it('after its own pause, on a path that drops long packets', () =>
		run({ mtuBytes: 1_200 }, async (cluster) => {
			const startNew = await runThree(cluster, { streams });
			const mesh = await startNew();
			await cluster.sleep(1);
			await pause(cluster, 'n4', 1_500);
			expect(await timeOf(cluster, mesh.ready({ members: 4 }))).toBeLessThan(1_500);
		}));

	it('after its first pings were lost, on a path that drops long packets', () =>
		run({ mtuBytes: 1_200 }, async (cluster) => {
			const startNew = await runThree(cluster, { streams });
			const mesh = await startNew();
			const mend = cluster.link('n4', 'n1', { loss: 1 });
			await cluster.sleep(700);
			mend();
			expect(await timeOf(cluster, mesh.ready({ members: 4 }))).toBeLessThan(1_500);
		}));

	it('if its seed pauses, sends the members and crashes', () =>
		run({}, async (cluster) => {
			const startNew = await runThree(cluster, { streams });
			const [, mesh] = await Promise.all([pause(cluster, 'n1', 1_500), startNew()]);
			await cluster.until(() => mesh.members.length === 4);
			await cluster.sleep(10);
			cluster.kill('n1');
			expect(await timeOf(cluster, mesh.ready())).toBeLessThan(4_000);
		}));

	it('with round trips of 300 ms', () =>
		run({ delayMs: 150 }, async (cluster) => {
			const startNew = await runThree(cluster, { streams });
			const mesh = await startNew();
			expect(await timeOf(cluster, mesh.ready({ members: 4 }))).toBeLessThan(1_900);
		}));
});

it('join repeats lost requests within its time limit, although the peer has answered late', () =>
	run({ mtuBytes: 1_200 }, async (cluster) => {
		const startNew = await runThree(cluster, { streams: false });
		const mesh = await startNew({ seeds: [] });
		const joined = Promise.all([pause(cluster, 'n1', 600), mesh.join([ip(1)])]);
		expect(await timeOf(cluster, joined)).toBeLessThan(2_000);
		expect(mesh.members).toHaveLength(4);
	}));

it('a node backs off for 6 s if its seed answers late and crashes', () =>
	run({}, async (cluster) => {
		const startNew = await runThree(cluster, { streams: false });
		const [, mesh] = await Promise.all([pause(cluster, 'n1', 1_500), startNew()]);
		await cluster.sleep(1);
		cluster.kill('n1');
		const firstProbe = cluster.until(() => mesh.status.counters.probes > 0);
		expect(await timeOf(cluster, firstProbe)).toBeCloseTo(6_000, -3);
		await mesh.ready();
	}));

it.each([1_500, 2_500])('a node whose seed answers after %i ms waits for the members, and sends little', (ms) =>
	run({}, async (cluster) => {
		const startNew = await runThree(cluster, { streams: false });
		cluster.pause('n1');
		const mesh = await startNew();
		await cluster.sleep(ms / 2);
		cluster.link('n4', 'n1', { delayMs: ms / 2 });
		cluster.resume('n1');
		await cluster.until(() => mesh.members.length === 4 || mesh.readiness.ready, { timeoutMs: 30_000 });
		await cluster.sleep(1_000);
		const { probes, traffic, syncsStarted } = mesh.status.counters;
		expect({ probes, gossip: traffic.gossip.packetsSent, syncsStarted }).toEqual({
			probes: 0,
			gossip: 0,
			syncsStarted: 1,
		});
		expect(mesh.readiness.reasons).toEqual(['This node is still receiving the cluster state.']);
		await mesh.ready();
		expect(mesh.members).toHaveLength(4);
	}),
);

it('a ready node keeps probing while the follow-up of its join waits for a slow peer', () =>
	run({ delayMs: 300 }, async (cluster) => {
		const startNew = await runThree(cluster, { streams: false });
		const mesh = await startNew({ seeds: [] });
		await mesh.join([ip(1)]);
		cluster.kill('n1');
		const { probes } = mesh.status.counters;
		await cluster.sleep(3_000);
		expect(mesh.status.counters.probes).toBeGreaterThan(probes);
	}));

it('a new node does not wait for a follow-up with each of many distant seeds', () =>
	run({ delayMs: 400 }, async (cluster) => {
		const seeds = Array.from({ length: 11 }, (_, i) => ip(1 + i));
		for (const host of seeds) await cluster.start({ name: host, ip: host, seeds, streams: false });
		await cluster.sleep(20_000);
		const mesh = await cluster.start({ name: 'new', ip: ip(12), seeds, streams: false });
		expect(await timeOf(cluster, mesh.ready())).toBeLessThan(10_000);
	}));

it('a slow seed that lacks many members gets only the record of the new node', () =>
	run({ delayMs: 300 }, async (cluster) => {
		const start = (i: number, seeds: string[]) => cluster.start({ name: `n${i}`, ip: ip(i), seeds, streams: false });
		for (let i = 1; i <= 20; i++) await start(i, [ip(1)]);
		const seed = await start(21, []);
		await cluster.sleep(20_000);
		await start(22, [ip(1), ip(21)]);
		cluster.link('n22', 'n21', { delayMs: 350 });
		await cluster.until(() => seed.member('n22'));
		expect(seed.members).toHaveLength(2);
	}));
