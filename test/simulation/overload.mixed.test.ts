// A cluster with slow members recovers from a short fault, and its restraint does not hide failed hosts.
import { describe, expect, it } from 'vitest';
import { CALM, Cluster } from '../../src/sim/index.ts';
import { FAULTS, runSlowMembers } from '../support/overload/slow-members.ts';
import { casesOfSuite, slowIt } from '../support/slow.ts';

it.each(
	casesOfSuite([
		{ size: 20, slow: 10, capacity: 150, streams: true, fault: 'pause' },
		{ size: 60, slow: 18, capacity: 130, streams: true, fault: 'pause' },
		{ size: 100, slow: 20, capacity: 200, streams: true, fault: 'latency' },
		{ size: 100, slow: 5, capacity: 200, streams: false, fault: 'latency' },
		{ size: 100, slow: 50, capacity: 200, streams: false, fault: 'pause' },
		{ size: 40, slow: 20, capacity: 100, streams: true, fault: 'pause', laterCapacity: 150 },
		{ size: 40, slow: 20, capacity: 100, streams: true, fault: 'pause', periodMs: 500 },
	]),
)('a cluster is calm within 20 s, without a false death: %j', async (plan) => {
	const { falselyDead, calmSeconds } = await runSlowMembers(plan);
	expect(falselyDead).toBe(0);
	expect(calmSeconds).toBeLessThanOrEqual(20);
});

describe('no survivor lists a failed host as alive', () => {
	function settled(size: number, loss = 0): Cluster {
		const cluster = new Cluster({ seed: 1, weather: { ...CALM, loss }, host: { streams: false } });
		cluster.addAcquainted(Array.from({ length: size }, (_, i) => `n${i}`));
		cluster.run(5_000);
		return cluster;
	}

	function failAllBut(cluster: Cluster, survivors: number): void {
		for (const host of [...cluster.hosts.values()].slice(survivors)) cluster.kill(host, 'machine');
	}

	function countUndetectedAfter(cluster: Cluster, ms: number): number {
		cluster.run(ms);
		const members = [...cluster.hosts.values()].flatMap(({ machine }) => machine.members());
		return members.filter(({ name, state }) => state === 'alive' && !cluster.hosts.has(name)).length;
	}

	slowIt('3.2 s after the loss of a zone, with 30 % packet loss', () => {
		const cluster = settled(60, 0.3);
		failAllBut(cluster, 40);
		expect(countUndetectedAfter(cluster, 3_200)).toBe(0);
	});

	slowIt('5 s after a mass loss that follows a roll call with late answers', () => {
		const cluster = settled(100);
		FAULTS.latency(cluster);
		cluster.run(5_000);
		failAllBut(cluster, 10);
		expect(countUndetectedAfter(cluster, 5_000)).toBe(0);
	});

	slowIt('6 s after a second wave, although a survivor has paused in the first', () => {
		const cluster = settled(100);
		failAllBut(cluster, 50);
		cluster.stall(cluster.hosts.get('n0')!, 2_500);
		cluster.run(5_000);
		failAllBut(cluster, 10);
		expect(countUndetectedAfter(cluster, 6_000)).toBe(0);
	});
});
