// Members that return from a partition make the others declare no healthy member dead.
import { describe, expect, it } from 'vitest';
import { DEFAULTS, isLive } from '../../src/swim/index.ts';
import { Injector, sentMessages } from '../support/injector.ts';
import { casesOfSuite } from '../support/slow.ts';
import { type Host, MachineWorld } from '../support/world.ts';

const TIMEOUT_MS = DEFAULTS.suspicionTimeoutMs as number;

function settled(count: number, seed = 1): { world: MachineWorld; hosts: Host[] } {
	const world = new MachineWorld({ seed });
	const hosts = world.cluster(count);
	world.until(() => world.complete, 10_000, 'complete views');
	world.run(3_000);
	return { world, hosts };
}

function separate(world: MachineWorld, side: readonly Host[]): void {
	const names = new Set(side.map(({ name }) => name));
	world.passes = (from, to) => names.has(from) === names.has(to);
}

const changesIn = ({ events }: Host, state: string): string[] =>
	events.flatMap((event) => (event.type === 'state' && event.to === state ? [event.member.name] : []));

describe('a side that returns just as it declares its first death', () => {
	it.each(
		casesOfSuite([
			[1, 6],
			[5, 12],
			[1, 12],
			[3, 12],
			[17, 50],
		]),
	)('%i of %i: the others declare none of themselves dead', (count, size) => {
		for (const seed of [1, 2, 3]) {
			const { world, hosts } = settled(size, seed);
			const [side, others] = [hosts.slice(-count), hosts.slice(0, -count)];
			separate(world, side);
			world.until(() => side.some((host) => changesIn(host, 'dead').length > 0), 60_000, 'a death');
			world.passes = () => true;
			world.until(() => world.complete, 15_000, 'complete views');
			const dead = others.flatMap((host) => changesIn(host, 'dead'));
			expect(others.filter(({ name }) => dead.includes(name))).toEqual([]);
		}
	});
});

it('a node that refutes gossips its queued deaths as suspicions', () => {
	const { world, hosts } = settled(5);
	const [node, accuser, victim] = hosts as [Host, Host, Host];
	const injector = new Injector(world);
	world.passes = () => false;
	injector.dead(node, victim.name, victim.machine.self.incarnation, accuser.name);
	injector.suspect(node, node.name, node.machine.self.incarnation, accuser.name);
	world.recording = true;
	world.run(50);
	expect(node.machine.member(victim.name)?.state).toBe('dead');
	expect(sentMessages(world.sent, 'dead')).toEqual([]);
	expect(sentMessages(world.sent, 'suspect')).not.toEqual([]);
});

describe('a gossiped death', () => {
	it.each([
		['has just returned from a death', 2 * TIMEOUT_MS, 0, 'suspect'],
		['has just refuted a long suspicion', 0.8 * TIMEOUT_MS, 0, 'suspect'],
		['has refuted at once', 1_000, 0, 'dead'],
		['has returned more than a suspicion timeout ago', 2 * TIMEOUT_MS, TIMEOUT_MS, 'dead'],
	])('from a member that %s (cut off for %i ms, %i ms ago) makes its subject %s', (_, cutMs, agoMs, state) => {
		const { world, hosts } = settled(6);
		const [node, victim, accuser] = hosts as [Host, Host, Host];
		separate(world, [accuser]);
		world.run(cutMs);
		expect(node.machine.member(accuser.name)?.state).not.toBe('alive');
		world.passes = () => true;
		world.until(() => node.machine.member(accuser.name)?.state === 'alive', 15_000, 'its return');
		world.run(agoMs);
		new Injector(world).dead(node, victim.name, victim.machine.self.incarnation, accuser.name);
		expect(node.machine.member(victim.name)?.state).toBe(state);
	});

	it('from a member that has just restarted stays a death', () => {
		const { world, hosts } = settled(6);
		const [node, victim, accuser] = hosts as [Host, Host, Host];
		world.kill(accuser);
		world.run(2_000);
		world.discover(world.add(accuser.name), [node]);
		world.until(() => node.machine.member(accuser.name)?.state === 'alive', 15_000, 'its restart');
		new Injector(world).dead(node, victim.name, victim.machine.self.incarnation, accuser.name);
		expect(node.machine.member(victim.name)?.state).toBe('dead');
	});
});

it('a push/pull that lists most members as dead makes them refute, and causes no suspicion', () => {
	const { world, hosts } = settled(12);
	const [node, ...others] = hosts.slice(0, -2) as [Host, ...Host[]];
	const side = hosts.slice(-2);
	separate(world, side);
	world.until(() => side.every(({ machine }) => machine.members().filter(isLive).length === 2), 20_000, 'the deaths');
	const before = others.map(({ machine }) => machine.self.incarnation);
	// Only the stream gets through, so that no packet can heal the views first.
	const passes = world.passes;
	world.passes = (from, to, isPacket) => !isPacket || passes(from, to, isPacket);
	world.input(side[0]!, { type: 'push-pull', to: node.address });
	world.run(100);
	expect(others.filter(({ name }) => changesIn(node, 'suspect').includes(name))).toEqual([]);
	expect(others.filter(({ machine }, i) => machine.self.incarnation === before[i])).toEqual([]);
});
