// Compares the counters of the state machine with independent observations of the same run.

import { expect, it } from 'vitest';
import { MachineWorld } from '../support/world.ts';

it('counts suspicions raised by local probes, and the same stream bytes at both ends', () => {
	const world = new MachineWorld({ seed: 3, streams: true });
	const hosts = world.cluster(6, { extensions: false }); // memberlist peers sync over TCP
	world.join(hosts[5]!, [hosts[0]!.address]);
	world.until(() => world.complete, 20_000);
	world.run(2_000);
	const all = hosts.map(({ machine }) => machine.counters);
	const sum = (key: 'streamBytesSent' | 'streamBytesReceived' | 'accusations'): number =>
		all.reduce((total, counters) => total + counters[key], 0);
	expect(sum('streamBytesSent')).toBeGreaterThan(0);
	expect(sum('streamBytesReceived')).toBe(sum('streamBytesSent'));
	expect(sum('accusations')).toBe(0);
	world.kill(hosts[4]!);
	world.run(3_000);
	const suspicions = hosts.flatMap(({ events }) =>
		events.filter((event) => event.type === 'state' && event.why.code === 'probe-failed'),
	);
	expect(suspicions.length).toBeGreaterThan(0);
	expect(sum('accusations')).toBe(suspicions.length);
});
