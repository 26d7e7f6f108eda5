// The work of joins when the seed or the joining process is slow.

import { expect, it } from 'vitest';
import { type Host, MachineWorld } from '../support/world.ts';

function total(hosts: readonly Host[], count: (counters: Host['machine']['counters']) => number): number {
	return hosts.reduce((sum, { machine }) => sum + count(machine.counters), 0);
}

it('busy nodes that start together join without push/pulls and with little gossip', () => {
	const world = new MachineWorld();
	const [seed, ...hosts] = world.cluster(40);
	seed!.sim.costMs = 2;
	for (const host of hosts) world.stall(host, 30);
	world.until(() => world.complete, 1_000);
	expect(total(hosts, ({ pushPulls }) => pushPulls)).toBe(0);
	expect(total(hosts, ({ traffic }) => traffic.gossip.packetsSent)).toBeLessThan(4 * hosts.length);
});

it('a busy node detects a seed that fails during the join', () => {
	const world = new MachineWorld();
	const [seed, host] = world.cluster(2);
	world.stall(host!, 30);
	world.until(() => world.complete, 100);
	world.kill(seed!);
	expect(world.until(() => host!.view.includes('n0:suspect'), 10_000)).toBeLessThan(2_000);
});

it('one repeated request does not duplicate the rest of a state transfer', () => {
	const pagesAfterStall = (stallMs: number): number => {
		const world = new MachineWorld({ streams: false, tags: { padding: 'x'.repeat(450) } });
		const [seed] = world.cluster(30);
		world.run(10_000);
		const late = world.add('late');
		const id = world.join(late, [seed!.address]);
		world.until(() => late.machine.counters.syncsStarted > 0, 100);
		world.stall(seed!, stallMs);
		world.until(() => late.settled.has(id), 1_000);
		return late.machine.counters.traffic.sync.packetsReceived;
	};
	expect(pagesAfterStall(250)).toBe(pagesAfterStall(0) + 3);
});
