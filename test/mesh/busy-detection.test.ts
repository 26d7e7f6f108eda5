// Failure detection and its explanations while the event loops of members are busy.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { busyText, whyDocument } from '../../src/status/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { crashAmongBusy } from '../support/busy-crash.ts';
import { startNodes } from '../support/simulated.ts';

async function makeBusy(cluster: TestCluster, names: readonly string[], turnMs: number): Promise<void> {
	for (const name of names) cluster.busy(name, { turnMs });
	await cluster.sleep(10_000);
}

async function pause(cluster: TestCluster, name: string, ms: number): Promise<void> {
	cluster.pause(name);
	await cluster.sleep(ms);
	cluster.resume(name);
}

function stateChangesOf(mesh: Mesh): string[] {
	const changes: string[] = [];
	for (const type of ['suspect', 'dead'] as const) mesh.on(type, ({ name }) => changes.push(`${name} ${type}`));
	return changes;
}

const why = (mesh: Mesh, name: string) => whyDocument(mesh.status, name)!.likely;

describe('busy members', () => {
	it.each([
		['kill', 300, 30_000],
		['vanish', 300, 30_000],
		['kill', 1_000, 60_000],
		['vanish', 1_000, 60_000],
	] as const)('detect a %s with turns of %i ms within %i ms', (fault, turnMs, timeoutMs) =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a', 'b', 'c', 'd']);
			await makeBusy(cluster, ['a', 'b', 'c', 'd'], turnMs);
			const changes = stateChangesOf(a);
			cluster[fault]('d');
			await cluster.until(() => cluster.nodes.every(({ ring }) => !ring.has('d')), { timeoutMs });
			expect(changes.filter((change) => change.endsWith('dead'))).toEqual(['d dead']);
		}),
	);

	it.each([
		['before', 300],
		['during', 150],
		['during', 300],
	])('detect the crash of a member that has joined %s the load within twelve turns of %i ms', async (joins, turnMs) => {
		for (const seed of [1, 2, 3])
			expect(await crashAmongBusy({ members: 4, turnMs, isNewcomer: joins === 'during', seed })).toBeLessThan(
				12 * turnMs,
			);
	});

	it('wait for their own TCP pings as witnesses, although their distances are still short', async () => {
		expect(await crashAmongBusy({ members: 12, turnMs: 300, isNewcomer: false, seed: 69 })).toBeLessThan(12 * 300);
	});

	it.each([
		[4_000, 0],
		[7_000, 1],
	])('that have been busy for all of their %i ms keep %i watches', (ageMs, watches) =>
		runCluster({}, async (cluster) => {
			const start = (name: string) => cluster.start({ name }, () => cluster.busy(name, { turnMs: 300 }));
			const [a] = await Promise.all([start('a'), start('b')]);
			await cluster.until(() => a.members.length === 2);
			await cluster.sleep(ageMs - a.status.now());
			cluster.kill('b');
			await cluster.sleep(2_000);
			expect(a.status.counters.connectionsLost).toBe(watches);
		}),
	);

	it('give a suspect as many turns to refute as idle members give it periods', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a', 'b', 'c']);
			await makeBusy(cluster, ['a', 'b', 'c'], 1_000);
			const changes = stateChangesOf(a);
			await pause(cluster, 'c', 20_000);
			await cluster.until(() => a.member('c')?.state === 'alive');
			expect(changes).toEqual(['c suspect']);
		}));

	it('discard their probes after a stall that is much longer than their turns', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a', 'b', 'c']);
			await makeBusy(cluster, ['a'], 300);
			const changes = stateChangesOf(a);
			const { probes } = a.status.counters;
			// The acks of the running probes are lost, as if the stall had filled the receive buffer.
			const heal = cluster.partition(['b', 'c'], 'a', { oneWay: true });
			await cluster.until(() => a.status.counters.probes > probes);
			const failed = a.status.counters.probeAnswers.none;
			await pause(cluster, 'a', 3_000);
			heal();
			await cluster.sleep(5_000);
			expect([changes, a.status.counters.probeAnswers.none]).toEqual([[], failed]);
		}));

	it('become ready with turns of 500 ms', () =>
		runCluster({}, async (cluster) => {
			await startNodes(cluster, ['a', 'b']);
			const mesh = await cluster.start({ name: 'c' }, () => cluster.busy('c', { turnMs: 500 }));
			await cluster.until(() => mesh.readiness.ready, { timeoutMs: 30_000 });
			expect(mesh.members).toHaveLength(3);
		}));
});

it('a single stall cancels the early death after refused connections', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startNodes(cluster, ['a', 'b']);
		await cluster.sleep(2_000);
		cluster.kill('b');
		await cluster.until(() => a.member('b')?.state === 'suspect');
		await pause(cluster, 'a', 1_000);
		await cluster.until(() => a.status.counters.stalls > 0);
		expect(a.status.deadAt('b')! - a.status.now()).toBeGreaterThan(4_000);
	}));

describe('why', () => {
	it.each([150, 300, 1_000])('names the own event loop first, with turns of %i ms', (turnMs) =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a', 'b', 'c']);
			await makeBusy(cluster, ['a', 'b', 'c'], turnMs);
			const { likely, next } = whyDocument(a.status, 'b')!;
			expect(likely.text).toMatch(/this node is busy: its event loop has been up to [\d.]+m?s late/);
			expect(next.map(({ command }) => command)).toEqual(['longbow-mesh doctor --only clock']);
		}),
	);

	it('still names the own stalls when the load has ended', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a', 'b', 'c']);
			// Stalls during the start are not recorded.
			await cluster.sleep(2_000);
			const end = cluster.busy('a', { turnMs: 300 });
			await cluster.sleep(10_000);
			end();
			await cluster.sleep(60_000);
			expect(why(a, 'b').text).toMatch(/^It has had no problem for 1m.* because this node was busy/);
		}));

	it('still names a single stall that has followed shorter late turns', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a', 'b', 'c']);
			await cluster.sleep(2_000);
			const end = cluster.busy('a', { turnMs: 150 });
			await cluster.sleep(5_000);
			await pause(cluster, 'a', 300);
			await cluster.until(() => a.status.counters.stalls > 0);
			end();
			await cluster.sleep(60_000);
			expect(a.status.evidence.own.filter(({ type }) => type === 'stall')).toMatchObject([{ usual: true }]);
			expect(busyText(a.status)).toMatch(/^this node is busy/);
		}));

	it('does not call a member healthy that no probe has reached since a stall', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a', 'b']);
			await cluster.sleep(2_000);
			cluster.vanish('b');
			await pause(cluster, 'a', 10_000);
			await cluster.until(() => a.status.counters.stalls > 0);
			expect(why(a, 'b')).toMatchObject({ code: 'unknown', text: expect.stringContaining('has not finished a probe') });
		}));

	it('does not take a rejecting firewall for a stall', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a', 'b', 'c']);
			await cluster.sleep(7_000);
			await cluster.sleep(2_500).then(cluster.link('c', ['a', 'b'], { loss: 1, tcp: 'refuse' }));
			await cluster.sleep(3_000);
			expect(why(a, 'c')).toMatchObject({ code: 'unreachable-for-a-while', text: expect.stringContaining('firewall') });
		}));

	it.each([3, 30])('gives the length of the last stall only, among %i members', (size) =>
		runCluster({}, async (cluster) => {
			const names = Array.from({ length: size }, (_, index) => `n${index}`);
			const nodes = await startNodes(cluster, names);
			await cluster.sleep(7_000);
			await pause(cluster, 'n0', 500);
			await cluster.sleep(20_000);
			await pause(cluster, 'n0', 2_000);
			await cluster.sleep(3_000);
			const seconds = nodes.slice(1).map((mesh) => Number(/for about ([\d.]+)s/.exec(why(mesh, 'n0').text)?.[1]));
			expect(seconds.filter((each) => !(each >= 1 && each <= 4))).toEqual([]);
		}),
	);
});
