// Nodes that restart without seeds, using the members saved from their previous run.

import { describe, expect, it } from 'vitest';
import { type Host, type HostOptions, MachineWorld } from '../support/world.ts';

const COUNT = 12;
const SOON_MS = 5_000;

/** Crashes all nodes of a converged cluster, and returns the members that each one knew. */
function outage(options: HostOptions = {}) {
	const world = new MachineWorld(options);
	const hosts = world.cluster(COUNT, options);
	world.until(() => world.complete, 30_000);
	const knownTo = (host: Host) =>
		host.machine.members().flatMap(({ name, address }) => (name === host.name ? [] : [{ name, address }]));
	const former = hosts.map((host) => ({ name: host.name, address: host.address, remembered: knownTo(host) }));
	for (const host of hosts) world.kill(host);
	return { world, former };
}

describe.each([
	['packets and streams', {}, true],
	['packets alone', { streams: false }, true],
	['streams alone', {}, false],
])('after a full outage, over %s', (_, options, packets) => {
	it('the members rejoin without the seed, one of them at a new address', () => {
		const { world, former } = outage(options);
		world.passes = (_from, _to, packet) => packets || !packet;
		const [, moved, ...others] = former;
		for (const { name, ...host } of others) world.add(name, host);
		world.add(moved!.name, { remembered: moved!.remembered });
		expect(world.until(() => world.complete, SOON_MS)).toBeLessThan(SOON_MS);
	});

	it('an unrelated node at a saved address is not joined', () => {
		const { world, former } = outage(options);
		world.passes = (_from, _to, packet) => packets || !packet;
		const [, one, other] = former;
		const stranger = world.add('stranger', { address: other!.address });
		const host = world.add(one!.name, one);
		world.run(SOON_MS);
		expect([host.view, stranger.view]).toEqual(['n1:alive', 'stranger:alive']);
	});
});
