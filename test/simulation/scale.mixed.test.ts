// Scalability: idle load, memory per member and detection time stay constant, and simultaneous joins converge quickly.
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { quantile, utf8 } from '../../src/base/index.ts';
import { Cluster, type SimHost } from '../../src/sim/index.ts';
import { IdentityPool, KnownMembers } from '../../src/swim/index.ts';
import { collectGarbage } from '../support/garbage.ts';
import { casesOfSuite, IS_SLOW_SUITE } from '../support/slow.ts';

const UDP_ONLY = { streams: false } as const;
const PERIOD_MS = 200;
/** An unanswered probe fails at the end of its period. */
const PROBE_MS = PERIOD_MS;

function names(count: number): string[] {
	return Array.from({ length: count }, (_, i) => `n${i}`);
}

/** Packets per second of an idle node, by type and length. Name and tag lengths match the memberlist benchmark. */
function idleLoad(nodes: number): Record<string, number> {
	const cluster = new Cluster({ seed: 22, host: { ...UDP_ONLY, tags: { note: 'x'.repeat(24) } } });
	const packets: Record<string, number> = {};
	cluster.addAcquainted(Array.from({ length: nodes }, (_, i) => `node-${String(i).padStart(3, '0')}`));
	cluster.run(4_000);
	cluster.observe({
		packet(_from, _to, bytes) {
			const kind = `type ${bytes[0]}, ${bytes.length} bytes`;
			packets[kind] = (packets[kind] ?? 0) + 1 / nodes / 4;
		},
	});
	cluster.run(4_000);
	return packets;
}

describe('idle load', () => {
	it.each(casesOfSuite([10, 100, 300]))(
		'is a ping and an ack for each period and nothing else, at %i members',
		(nodes) => {
			const load = idleLoad(nodes);
			expect(Object.keys(load).toSorted()).toEqual(['type 0, 32 bytes', 'type 2, 26 bytes']);
			// The ack of the last ping may fall outside the measured window.
			for (const packets of Object.values(load)) expect(packets).toBeCloseTo(1_000 / PERIOD_MS, 1);
		},
	);
});

if (IS_SLOW_SUITE) {
	describe('memory', () => {
		/** Buffers are freed some time after a garbage collection, so this collects until memory stops shrinking. */
		async function heldBytes(): Promise<number> {
			let held = Number.POSITIVE_INFINITY;
			for (let round = 0; round < 20; round++) {
				collectGarbage();
				await setImmediate();
				const { heapUsed, arrayBuffers } = process.memoryUsage();
				if (heapUsed + arrayBuffers >= held) break;
				held = heapUsed + arrayBuffers;
			}
			return held;
		}

		function membersOf(count: number): KnownMembers {
			const [pool, known] = [new IdentityPool(() => ({})), new KnownMembers()];
			for (const [i, name] of names(count).entries()) {
				const addr = Uint8Array.of(10, 1, i >> 8, i & 255);
				const vsn = Uint8Array.of(1, 5, 2, 0, 0, 0);
				known.add(pool.identity({ name: utf8(name), addr, port: 7946, meta: new Uint8Array(0), vsn }), 1);
			}
			return known;
		}

		/** Bytes per member per view, including the fixed overhead of each host. */
		async function bytesPerMember(observers: number, known: KnownMembers, members: number): Promise<number> {
			const before = await heldBytes();
			const cluster = new Cluster({ seed: 1, host: UDP_ONLY });
			for (const name of names(observers)) cluster.add(`observer-${name}`, { known });
			const cost = (await heldBytes()) - before;
			expect(cluster.hosts.size).toBe(observers);
			return cost / observers / members;
		}

		it.each([5_000, 10_000])('a view of %i members takes at most 64 bytes per member', async (members) => {
			const [warm, known] = [membersOf(1), membersOf(members)];
			await bytesPerMember(20, warm, 1);
			// Code that is compiled or discarded meanwhile moves a single sample by up to 3 bytes.
			const samples: number[] = [];
			while (samples.length < 5) samples.push(await bytesPerMember(20, known, members));
			expect(samples.sort((a, b) => a - b)[2]).toBeLessThanOrEqual(64);
		});
	});
}

describe('members known from the start', () => {
	it('give all nodes the same digest immediately, and emit no events', () => {
		const cluster = new Cluster({ seed: 3, host: UDP_ONLY });
		let events = 0;
		cluster.observe({
			event(_host, event) {
				if (event.type === 'state' && event.why.code !== 'started') events++;
			},
		});
		const hosts = cluster.addAcquainted(names(50));
		const digests = new Set(hosts.map(({ machine: { digest } }) => `${digest.a} ${digest.b}`));
		expect(digests.size).toBe(1);
		for (const { machine } of hosts) expect(machine.members()).toHaveLength(50);
		cluster.run(10_000);
		expect(events).toBe(0);
	});
});

describe('detection', () => {
	/** Time from a crash to the first suspicion in any view, with a new cluster for each crash. */
	function firstSuspicions(nodes: number, crashes: number): number[] {
		return Array.from({ length: crashes }, (_, i) => {
			const cluster = new Cluster({ seed: i, host: UDP_ONLY });
			const [victim] = cluster.addAcquainted(names(nodes)) as [SimHost, ...SimHost[]];
			let suspected = false;
			cluster.observe({
				event(_host, event) {
					if (event.type === 'state' && event.to === 'suspect') suspected = true;
				},
			});
			cluster.run(1_000 + 7 * i);
			cluster.kill(victim);
			return cluster.runUntil(() => suspected, 2 * nodes * PERIOD_MS)!;
		});
	}

	it.each(casesOfSuite([10, 60]))(
		"among %i members averages less than SWIM's e / (e - 1) periods plus one probe",
		(nodes) => {
			const times = firstSuspicions(nodes, 40);
			const expectedMs = (Math.E / (Math.E - 1)) * PERIOD_MS + PROBE_MS;
			const ratio = times.reduce((sum, time) => sum + time, 0) / times.length / expectedMs;
			expect(ratio).toBeGreaterThan(0.5);
			expect(ratio).toBeLessThan(1);
			expect(Math.max(...times)).toBeLessThanOrEqual((2 * nodes - 1) * PERIOD_MS + PROBE_MS);
		},
	);
});

describe('burst joins', () => {
	/** Time until all views are complete. */
	function complete(nodes: number, through: number, seed: number): number {
		const cluster = new Cluster({ seed, host: UDP_ONLY });
		const hosts = names(nodes).map((name) => cluster.add(name));
		for (const host of hosts) cluster.discover(host, hosts.slice(0, through));
		return cluster.runUntil(() => hosts.every(({ machine }) => machine.sizes.members === nodes), 10_000) ?? 10_000;
	}

	// The limits are a fifth of memberlist's medians on real sockets (2,787, 5,881 and 9,041 ms).
	it.each(
		casesOfSuite([
			[64, 3, 8, 557],
			[100, 1, 20, 557],
			[200, 1, 5, 1_176],
			[300, 1, 3, 1_808],
		]),
	)(
		'%i nodes with %i seeds converge within 2 s in all %i runs, with a median under %i ms',
		(nodes, through, runs, medianMs) => {
			const times = Array.from({ length: runs }, (_, i) => complete(nodes, through, i + 1)).sort((a, b) => a - b);
			expect(quantile(times, 0.5)).toBeLessThan(medianMs);
			expect(times.at(-1)).toBeLessThan(2_000);
		},
	);
});
