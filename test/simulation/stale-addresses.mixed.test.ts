// Hundreds of stale addresses delay neither a join nor the healing of a partition.

import { expect, it } from 'vitest';
import { casesOfSuite } from '../support/slow.ts';
import { MachineWorld } from '../support/world.ts';

const STALE = Array.from({ length: 300 }, (_, i) => ({ name: `old${i}`, address: { host: '10.9.0.1', port: 1 + i } }));

it.each(casesOfSuite([1, 2, 3, 4, 5]))(
	'a partition heals within 15 s although all seeds are gone (seed %i)',
	(seed) => {
		const world = new MachineWorld({ seed });
		const [first, ...hosts] = world.cluster(5, { remembered: STALE });
		world.until(() => world.complete, 3_000);
		const addresses = STALE.map(({ address }) => address);
		for (const host of hosts) world.input(host, { type: 'discovered', source: 'dns', addresses });
		world.kill(first!);
		world.passes = (from, to) => from < 'n3' === to < 'n3';
		world.run(90_000);
		world.passes = () => true;
		expect(world.until(() => world.complete, 60_000)).toBeLessThan(15_000);
	},
);

it('a node contacts its seed before the stored addresses', () => {
	const world = new MachineWorld();
	const seed = world.add('seed');
	const node = world.add('node', { remembered: STALE });
	world.run(50);
	world.discover(node, [seed]);
	expect(world.until(() => world.complete, 60_000)).toBeLessThan(50);
});

it.each([true, false])('a node finds a member behind 100 stale addresses within 3 s (UDP: %s)', (udp) => {
	const world = new MachineWorld();
	world.passes = (_from, _to, packet) => udp || !packet;
	const { name, address } = world.add('member');
	world.add('node', { remembered: [...STALE.slice(0, 100), { name, address }] });
	expect(world.until(() => world.complete, 60_000)).toBeLessThan(3_000);
});

it('a cluster sends at most 12 pings per turn to stale addresses', () => {
	const world = new MachineWorld();
	world.cluster(4, { remembered: STALE });
	world.run(5_000);
	world.recording = true;
	world.run(25_000);
	expect(world.sent.filter(({ to }) => to.host === '10.9.0.1')).toHaveLength(10 * 12);
});
