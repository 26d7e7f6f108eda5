// An ack that arrives after its probe has ended gives the round trip, unless the node has stalled meanwhile.

import { expect, it } from 'vitest';
import { MachineWorld } from '../support/world.ts';

/** Returns the round trip that `n0` knows just after it has read the late ack of a probe. */
function rttAfterLateAck(stallMs: number): number | undefined {
	const world = new MachineWorld({ streams: false });
	const host = world.cluster(2)[0]!;
	world.run(5_000);
	world.latencyMs = 400;
	world.until(() => host.events.some((event) => event.type === 'probe' && event.answer === 'none'), 1_000);
	if (stallMs > 0) world.stall(host, stallMs);
	const before = host.machine.rttMs('n1');
	world.sim.runUntil(() => host.machine.rttMs('n1') !== before, stallMs + 1_000);
	return host.machine.rttMs('n1');
}

it('measures the round trip of a late ack', () => {
	expect(rttAfterLateAck(0)).toBe(800);
});

it('does not count its own stall as part of a round trip', () => {
	expect(rttAfterLateAck(3_000)).toBe(800);
});
