// Idle TCP connections that start a probe when they close.

import { expect, it } from 'vitest';
import { Cluster, type SimHost } from '../../src/sim/index.ts';
import { MeasuredCluster } from '../support/networks.ts';

const total = (hosts: readonly SimHost[], counter: 'connectionsLost' | 'accusations') =>
	hosts.reduce((sum, { machine }) => sum + machine.counters[counter], 0);

it.each([2, 3, 5, 30])('among %d members, a crash is avoided at once, and the time to refute remains', (nodes) => {
	const world = new MeasuredCluster({ nodes });
	const { avoidedMs, deadMs } = world.crash();
	expect(avoidedMs).toBeLessThan(80);
	expect(deadMs).toSatisfy((ms: number) => ms >= 100 && ms < 200);
	expect(total(world.hosts, 'connectionsLost')).toBe(Math.min(3, nodes - 1));
});

it.each([0, 5.1, 6, 20, 100])('a crash %d ms after new tags needs no suspicion timeout', (afterMs) => {
	for (const nodes of [3, 12]) {
		const world = new MeasuredCluster({ nodes });
		world.cluster.ask(world.hosts[0]!, { type: 'set-tags', tags: { v: '2' } });
		world.cluster.run(afterMs);
		expect(world.crash().deadMs).toBeLessThan(800);
	}
});

it('a member is watched again after a restart, and after its connections were renewed', () => {
	const { cluster, hosts } = new MeasuredCluster({ nodes: 4 });
	const { name, address } = hosts[0]!;
	for (const forMs of [3_000, 200_000, 0]) {
		cluster.kill(cluster.hosts.get(name)!);
		cluster.discover(cluster.add(name, { address }), hosts);
		cluster.run(forMs + 10);
	}
	expect(total(hosts, 'connectionsLost')).toBe(9);
});

it('an exit after a leave starts no probe', () => {
	const { cluster, hosts } = new MeasuredCluster({ nodes: 30 });
	cluster.observe({ settled: (host) => cluster.time.after(0, () => cluster.kill(host)) });
	cluster.ask(hosts[0]!, { type: 'leave' });
	cluster.run(3_000);
	expect([hosts[0]!.up, total(hosts, 'connectionsLost')]).toEqual([false, 0]);
});

it.each([50, 15_000])('a proxy that resets connections after %d ms causes no suspicion, and few retries', (idleMs) => {
	const cluster = new Cluster({ seed: 1 });
	cluster.observe({
		stream(host, { type, stream }) {
			if (type === 'open')
				cluster.time.after(idleMs, () => cluster.input(host, { type: 'fail', stream, reason: 'ECONNRESET' }));
		},
	});
	const hosts = cluster.addAcquainted(['a', 'b', 'c', 'd']);
	cluster.run(60_000);
	expect(total(hosts, 'accusations')).toBe(0);
	expect(total(hosts, 'connectionsLost') / 12).toSatisfy((each: number) => each >= 3 && each <= 6);
});

it('a member holds at most eight watches', () => {
	const { cluster, hosts } = new MeasuredCluster({ nodes: 2 });
	const held = new Set<number>();
	cluster.observe({
		stream(host, output) {
			if (host !== hosts[0]) return;
			if (output.type === 'write' && output.retain) held.add(output.stream);
			else held.delete(output.stream);
		},
	});
	// A failed host closes none of its connections.
	for (let i = 0; i < 12; i++) {
		const watcher = cluster.add('watcher');
		cluster.discover(watcher, hosts);
		cluster.run(2_000);
		cluster.kill(watcher, 'machine');
	}
	expect(held.size).toBe(8);
});
