// Membership rules: joining, restarts, incarnations, suspicion timeouts, tombstones, partitions and labels.
import { describe, expect, it } from 'vitest';
import type { Address } from '../../src/base/index.ts';
import { Injector, NOWHERE, sentMessages } from '../support/injector.ts';
import { type Host, MachineWorld } from '../support/world.ts';

const UDP_ONLY = { streams: false } as const;
const HEADROOM = 2 ** 30;

function complete(world: MachineWorld, count: number): Host[] {
	const hosts = world.cluster(count);
	world.until(() => world.complete, 5_000, 'complete views');
	return hosts;
}

/** A node with fake members, alive at incarnation 7. They answer no probes, so do not advance time. */
function nodeWithMembers(...names: string[]): { world: MachineWorld; node: Host; injector: Injector } {
	const world = new MachineWorld(UDP_ONLY);
	const node = world.add('node');
	const injector = new Injector(world);
	for (const name of names) injector.alive(node, { name, incarnation: 7 });
	return { world, node, injector };
}

describe('joining', () => {
	it('a node that joins a long-idle cluster learns all members', () => {
		const world = new MachineWorld(UDP_ONLY);
		const [first] = complete(world, 3) as [Host];
		world.run(60_000);
		const late = world.add('late');
		world.discover(late, [first]);
		world.until(() => late.machine.members().length === 4, 1_000, 'the newcomer knows all');
		world.until(() => world.complete, 2_000, 'all know the newcomer');
	});

	it('a node keeps retrying seeds that do not respond', () => {
		const world = new MachineWorld(UDP_ONLY);
		const early = world.add('early');
		const places: Address[] = [1, 2, 3, 4, 5].map((i) => ({ host: `10.9.0.${i}`, port: 7_946 }));
		world.input(early, { type: 'discovered', source: 'test', addresses: places });
		world.run(4_000);
		world.add('seed', { address: places[3]! });
		world.until(() => world.complete, 3_000, 'both see both');
	});
});

describe('restart', () => {
	it.each([
		['counting from 1 again', 1],
		['with the time of its start', undefined],
	])('a dead member that restarts %s at another address is readmitted', (_, incarnation) => {
		const world = new MachineWorld(UDP_ONLY);
		const [a, , c] = complete(world, 3) as [Host, Host, Host];
		world.kill(world.hosts.get('n1')!);
		world.until(() => [a, c].every((host) => host.view.includes('n1:dead')), 15_000, 'its death');
		const again = world.add('n1', incarnation === undefined ? {} : { incarnation });
		world.discover(again, [a]);
		world.until(() => world.complete, 3_000, 'readmitted');
	});

	it('a member that restarts at a new address is pinged only there after a second', () => {
		const world = new MachineWorld(UDP_ONLY);
		const [a, old] = complete(world, 4) as [Host, Host];
		world.run(2_000);
		world.kill(old);
		const again = world.add('n1');
		world.discover(again, [a]);
		const moved = (host: Host): boolean => host.machine.member('n1')!.address.host === again.address.host;
		world.until(() => [...world.hosts.values()].every(moved), 1_000, 'the new address everywhere');
		world.recording = true;
		world.run(5_000);
		const places = sentMessages(world.sent, 'ping').map(({ to }) => to.host);
		expect(places).toContain(again.address.host);
		expect(places).not.toContain(old.address.host);
		for (const host of world.hosts.values()) expect(host.states('n1')).toEqual(['none>alive']);
	});
});

describe('suspicions and deaths', () => {
	it('a stale death is ignored and never lowers an incarnation', () => {
		const { node, injector } = nodeWithMembers('member', 'accuser');
		for (const incarnation of [0, 1, 6]) injector.dead(node, 'member', incarnation, 'accuser');
		for (const incarnation of [0, 6]) injector.suspect(node, 'member', incarnation, 'accuser');
		expect(node.machine.member('member')).toMatchObject({ state: 'alive', incarnation: 7 });
		injector.dead(node, 'member', 7, 'accuser');
		injector.alive(node, { name: 'member', incarnation: 6 });
		injector.dead(node, 'member', 0, 'accuser');
		expect(node.machine.member('member')).toMatchObject({ state: 'dead', incarnation: 7 });
	});

	it('a member that is first seen as suspect is declared dead unless it refutes', () => {
		const world = new MachineWorld(UDP_ONLY);
		const [a, , , victim] = complete(world, 4) as [Host, Host, Host, Host];
		world.kill(victim);
		world.until(() => a.view.includes('n3:suspect'), 5_000, 'a suspicion');
		const late = world.add('late');
		world.discover(late, [a]);
		world.until(() => late.view.includes('n3:suspect'), 1_000, 'the newcomer learns of a suspect');
		// Isolated from now on, the node must time out the suspicion itself, after at most 6 × 5 s.
		world.passes = (from, to) => from !== 'late' && to !== 'late';
		world.until(() => late.view.includes('n3:dead'), 31_000, 'its own verdict');
	});

	it('incarnations that could overflow are rejected, so the suspect can still refute', () => {
		const world = new MachineWorld(UDP_ONLY);
		const node = world.add('node');
		const injector = new Injector(world);
		const before = node.machine.self.incarnation;
		injector.alive(node, { name: 'accuser', incarnation: 7 });
		for (const incarnation of [2 ** 32 - 1, 2 ** 32 - 2, 2 ** 31 + before + 1]) {
			injector.suspect(node, 'node', incarnation, 'accuser');
			injector.dead(node, 'node', incarnation, 'accuser');
			injector.alive(node, { name: 'node', incarnation, address: node.address });
		}
		expect(node.machine.self).toMatchObject({ state: 'alive', incarnation: before });
		expect(node.machine.counters.rejected['bad-incarnation']).toBe(9);
		injector.suspect(node, 'node', before, 'accuser');
		expect(node.machine.self).toMatchObject({ state: 'alive', incarnation: before + 1 });
	});

	it('any accepted death can be refuted, even if the nodes started years apart', () => {
		const world = new MachineWorld(UDP_ONLY);
		const starts = [0, 5, 10, 15].map((years) => 200_000_000 + years * 31_536_000);
		const hosts = starts.map((incarnation, i) => world.add(`n${i}`, { incarnation }));
		for (const host of hosts.slice(1)) world.discover(host, [hosts[0]!]);
		world.until(() => world.complete, 3_000);
		const injector = new Injector(world);
		for (const believer of hosts) {
			const accuser = believer.name === 'n0' ? 'n1' : 'n0';
			for (const victim of hosts.filter(({ name }) => name !== believer.name && name !== accuser)) {
				for (const start of starts) injector.dead(believer, victim.name, start + HEADROOM, accuser);
			}
		}
		expect(world.complete).toBe(false);
		world.until(() => world.complete, 5_000, 'all refuted');
	});

	it('the suspicion timeout starts at its maximum, and only confirmations by distinct members shorten it', () => {
		const { world, node, injector } = nodeWithMembers('member', 'a', 'b', 'c', 'd');
		const wait = (): number => node.machine.deadAt('member')! - world.now;
		injector.suspect(node, 'member', 7, 'a');
		expect(wait()).toBe(30_000);
		for (let i = 0; i < 5; i++) injector.suspect(node, 'member', 7, 'a');
		injector.suspect(node, 'member', 7, 'nobody');
		expect(wait()).toBe(30_000);
		injector.suspect(node, 'member', 7, 'b');
		expect(wait()).toBeGreaterThan(5_000);
		expect(wait()).toBeLessThan(20_000);
		injector.suspect(node, 'member', 7, 'c');
		expect(wait()).toBe(5_000);
	});

	it('a suspect is declared dead exactly at its deadline', () => {
		const world = new MachineWorld(UDP_ONLY);
		const [a] = complete(world, 2) as [Host];
		world.run(1_000);
		world.kill(world.hosts.get('n1')!);
		world.until(() => a.view.includes('n1:suspect'), 2_000);
		const deadAt = a.machine.deadAt('n1')!;
		world.until(() => a.view.includes('n1:dead'), 10_000);
		expect(world.now).toBe(deadAt);
	});

	it('a node that receives nothing for 20 s causes no death of another member', () => {
		const world = new MachineWorld(UDP_ONLY);
		const hosts = complete(world, 8);
		world.passes = (_, to) => to !== 'n0';
		world.run(20_000);
		world.passes = () => true;
		world.until(() => world.complete, 15_000);
		for (const host of hosts.slice(1)) {
			for (const other of hosts.slice(1)) expect(host.states(other.name)).not.toContain('suspect>dead');
		}
	});
});

describe('leaving and reaping', () => {
	it('dead members are reaped after tombstoneMs, and stale updates do not revive them', () => {
		const world = new MachineWorld({ ...UDP_ONLY, tombstoneMs: 60_000 });
		const hosts = complete(world, 10);
		for (const host of hosts.slice(5)) world.kill(host);
		world.until(() => hosts.slice(0, 5).every((host) => host.view.includes('n9:dead')), 30_000);
		world.run(90_000);
		for (const host of world.hosts.values()) expect(host.machine.members()).toHaveLength(5);
		const injector = new Injector(world);
		injector.alive(hosts[0]!, { name: 'n9', incarnation: 200_000_000, address: NOWHERE });
		expect(hosts[0]!.machine.member('n9')).toBeUndefined();
	});

	it('a leave reaches all members within a period and causes no suspicion', () => {
		const world = new MachineWorld(UDP_ONLY);
		const hosts = complete(world, 8);
		const leaver = hosts[3]!;
		const id = world.leave(leaver);
		const others = hosts.filter((host) => host !== leaver);
		world.until(() => others.every((host) => host.view.includes('n3:left')), 200, 'the leave everywhere');
		world.until(() => leaver.settled.has(id), 1_000);
		world.kill(leaver);
		world.run(10_000);
		for (const host of others) expect(host.states('n3')).toEqual(['none>alive', 'alive>left']);
	});
});

describe('clusters', () => {
	it.each([
		['two halves', 6, (name: string) => name < 'n3'],
		['one apart from the rest', 4, (name: string) => name < 'n1'],
		['the two of a pair', 2, (name: string) => name],
		['every node isolated', 5, (name: string) => name],
	])('a partition heals automatically after the sides have declared each other dead: %s', (_, count, side) => {
		const world = new MachineWorld(UDP_ONLY);
		const hosts = complete(world, count);
		const parted = (a: Host, b: Host): boolean => side(a.name) !== side(b.name);
		world.passes = (from, to) => side(from) === side(to);
		const seesDeath = (host: Host): boolean =>
			hosts.every((other) => !parted(host, other) || host.view.includes(`${other.name}:dead`));
		world.until(() => hosts.every(seesDeath), 120_000, 'everybody beyond the cut is dead');
		// Wait until all gossip has ended, including gossip to recently dead members.
		world.run(60_000);
		world.passes = () => true;
		world.until(() => world.complete, 20_000, 'one cluster');
	});

	it('the newer of two processes with the same name wins, and the older one emits a conflict event', () => {
		const world = new MachineWorld(UDP_ONLY);
		const [a, older, c] = complete(world, 3) as [Host, Host, Host];
		world.run(2_000);
		const younger = world.add('n1');
		world.discover(younger, [a]);
		const lost = (host: Host): boolean => host.events.some((event) => event.type === 'conflict' && event.lost);
		world.until(() => lost(older), 1_000, 'the older one sees the conflict');
		world.run(10_000);
		expect(lost(younger)).toBe(false);
		for (const host of [a, c]) {
			expect(host.machine.member('n1')).toMatchObject({ state: 'alive', address: younger.address });
		}
	});

	it('clusters with different labels do not merge', () => {
		const world = new MachineWorld(UDP_ONLY);
		const [red] = world.cluster(3, { wire: { label: 'red' } }, 'red') as [Host];
		const blues = world.cluster(3, { wire: { label: 'blue' } }, 'blue');
		const plain = world.add('plain');
		for (const host of [...blues, plain]) world.discover(host, [red]);
		world.run(30_000);
		expect(red.view).toBe('red0:alive red1:alive red2:alive');
		expect(blues[0]!.view).toBe('blue0:alive blue1:alive blue2:alive');
		expect(plain.view).toBe('plain:alive');
		expect(red.machine.counters.rejected['bad-label']).toBeGreaterThan(0);
	});
});
