// Process ids and name takeovers in the protocol, also beside nodes that drop the id.

import { describe, expect, it } from 'vitest';
import { slowIt } from '../support/slow.ts';
import { type Host, MachineWorld } from '../support/world.ts';

const restartsAt = ({ events }: Host): string[] =>
	events.flatMap((event) => (event.type === 'restart' ? event.member.name : []));

describe.each([
	['current nodes', {}],
	['memberlist peers', { extensions: false }],
])('among %s', (_, options) => {
	function cluster(seed: number) {
		const world = new MachineWorld({ seed });
		const others = world.cluster(6, options, 'other');
		const [observer, subject] = [world.add('observer'), world.add('subject')];
		world.run(1_000);
		for (const host of [observer, subject]) world.discover(host, others.slice(0, 1));
		world.until(() => observer.machine.member('subject') !== undefined, 60_000);
		world.run(5_000);
		return { world, others, observer, subject };
	}

	slowIt.each([-60, 0, 5])('a restart whose incarnation differs by %i is reported once', (offset) => {
		for (let seed = 1; seed <= 5; seed++) {
			const { world, others, observer, subject } = cluster(seed);
			const incarnation = subject.machine.self.incarnation + offset;
			world.kill(subject);
			world.discover(world.add('subject', { address: subject.address, incarnation }), others.slice(0, 1));
			world.run(10_000);
			expect(restartsAt(observer), `seed ${seed}`).toEqual(['subject']);
		}
	});

	it('new tags, a refutation and a return from a false death are no restart', () => {
		const { world, observer, subject } = cluster(1);
		world.setTags(subject, { role: 'db' });
		for (const stallMs of [2_000, 40_000]) {
			world.stall(subject, stallMs);
			world.run(stallMs + 10_000);
		}
		expect(observer.states('subject')).toEqual(expect.arrayContaining(['suspect>alive', 'dead>alive']));
		expect(restartsAt(observer)).toEqual([]);
	});
});

it('two live processes with one name that cannot reach each other stop taking it in turns', () => {
	const world = new MachineWorld();
	const [seed, , first] = world.cluster(3) as [Host, Host, Host];
	world.run(5_000);
	world.passes = (from, to) => from !== to;
	const second = world.add(first.name);
	world.discover(second, [seed]);
	world.run(120_000);
	const hasLost = ({ events }: Host): boolean => events.some((event) => event.type === 'conflict' && event.lost);
	expect([first, second].map(hasLost)).toEqual([true, false]);
	expect(seed.machine.member(first.name)?.address).toEqual(second.address);
});
