// A host that gets another IP address while its node runs.

import { expect, it } from 'vitest';
import { formatAddress } from '../../src/base/index.ts';
import { MachineWorld } from '../support/world.ts';

it('gossips a changed address and its tags to all members as one update', () => {
	const world = new MachineWorld();
	const hosts = world.cluster(20);
	world.until(() => world.complete, 5_000);
	const moved = hosts[7]!;
	const before = moved.machine.self;

	const id = world.sim.ask(moved.sim, { type: 'set-tags', host: 'fd00::7', tags: { meta: '[fd00::7]:3001' } });
	expect(moved.settled.get(id)).toEqual({ type: 'set-tags' });
	const knows = ({ machine }: { machine: typeof moved.machine }): boolean => {
		const { address, tags } = machine.member(moved.name)!;
		return formatAddress(address) === '[fd00::7]:7946' && tags.meta === '[fd00::7]:3001';
	};
	world.until(() => hosts.every(knows), 1_000, 'the new address everywhere');

	expect(moved.machine.self.incarnation).toBe(before.incarnation + 1);
	const updates = hosts[0]!.events.filter(({ type }) => type === 'update');
	expect(updates).toMatchObject([{ member: { name: moved.name }, previous: { address: before.address } }]);
	expect(hosts.flatMap(({ events }) => events.filter(({ type }) => type === 'conflict'))).toEqual([]);
});

it.each([1, 2, 3, 4])('hosts that restart with swapped addresses cause no name conflict (seed %i)', (seed) => {
	const world = new MachineWorld({ streams: false, seed });
	const hosts = world.cluster(8);
	world.until(() => world.complete, 5_000);
	const moving = hosts.slice(2, 5);
	for (const host of moving) world.kill(host);
	const again = moving.map(({ name }, i) => world.add(name, { address: moving[(i + 1) % moving.length]!.address }));
	for (const host of again) world.discover(host, [hosts[0]!]);
	world.run(20_000);
	expect(world.complete).toBe(true);
	expect([...world.hosts.values()].flatMap(({ events }) => events.filter(({ type }) => type === 'conflict'))).toEqual(
		[],
	);
});
