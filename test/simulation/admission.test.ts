// Admission of updates: suspicions from isolated members, name conflicts, and stale updates about reaped members.
import { describe, expect, it } from 'vitest';
import { formatAddress, ipBytes, utf8 } from '../../src/base/index.ts';
import { isLive, type MeshEvent, State } from '../../src/swim/index.ts';
import { Injector, sentMessages } from '../support/injector.ts';
import { type Host, MachineWorld } from '../support/world.ts';

const UDP_ONLY = { streams: false } as const;

function complete(
	count: number,
	options: ConstructorParameters<typeof MachineWorld>[0] = {},
): { world: MachineWorld; hosts: Host[] } {
	const world = new MachineWorld({ ...UDP_ONLY, ...options });
	const hosts = world.cluster(count);
	world.until(() => world.complete, 5_000, 'complete views');
	world.run(2_000);
	return { world, hosts };
}

function dead(host: Host): string[] {
	return host.events.flatMap((event) => (event.type === 'state' && event.to === 'dead' ? [event.member.name] : []));
}

/** The members of the host's ring: alive and suspect ones. */
function ring(host: Host): string[] {
	const members = host.machine.members().filter(isLive);
	return members.map(({ name }) => name);
}

describe('suspicions are accepted only from alive members', () => {
	it.each([1, 2, 3])(
		'a member that can send but not receive removes no other member from any ring (seed %i)',
		(seed) => {
			// In a larger cluster, a roll call would stop its accusations before the others suspect it.
			const { world, hosts } = complete(6, { seed });
			const deaf = hosts[5]!;
			const others = hosts.filter((host) => host !== deaf);
			world.passes = (_, to) => to !== deaf.name;
			world.run(60_000);
			for (const host of others) {
				expect(dead(host)).toEqual([deaf.name]);
				expect(ring(host)).toEqual(others.map(({ name }) => name).sort());
				expect(host.machine.counters.rejected['accuser-not-alive']).toBeGreaterThan(0);
			}
			world.passes = () => true;
			world.until(() => world.complete, 15_000, 'complete views after the heal');
			for (const host of others) expect(dead(host)).toEqual([deaf.name]);
		},
	);
});

describe('a suspicion received in a push/pull', () => {
	/** Delivers the peer's full state, with `accused` marked as suspect. */
	function pushPull(world: MachineWorld, to: Host, peer: Host, accused: Host): void {
		const { codec } = new Injector(world);
		const nodes = [...world.hosts.values()].map(({ name, machine, address }) => ({
			name: utf8(name),
			addr: ipBytes(address.host)!,
			port: address.port,
			meta: codec.encodeTags({ lb: '1' }),
			vsn: Uint8Array.from([1, 5, 2, 0, 0, 0]),
			incarnation: machine.self.incarnation,
			state: name === accused.name ? State.suspect : State.alive,
		}));
		const bytes = codec.streamPushPull('dialer', { join: false, nodes, userState: new Uint8Array(0) });
		world.input(to, { type: 'accept', stream: 1_000_000, from: peer.address });
		world.input(to, { type: 'data', stream: 1_000_000, bytes });
	}

	/** The `From` fields of the suspect messages about `accused` that were sent to other members. */
	function gossipedAccusers(world: MachineWorld, accused: Host): string[] {
		const others = world.sent.filter(({ to }) => to.host !== accused.address.host);
		const accusations = sentMessages(others, 'suspect').filter(({ fields }) => fields.Node === accused.name);
		return accusations.map(({ fields }) => String(fields.From));
	}

	it("is applied and sent to the suspect, but not gossiped under the receiver's name", () => {
		const { world, hosts } = complete(8, { streams: true });
		const [, sender, , , , accused] = hosts as [Host, Host, Host, Host, Host, Host];
		world.recording = true;
		pushPull(world, hosts[2]!, sender, accused);
		expect(hosts[2]!.machine.member(accused.name)?.state).toBe('suspect');
		world.until(() => hosts[2]!.machine.member(accused.name)?.state === 'alive', 10_000, 'refuted');
		expect(gossipedAccusers(world, accused)).toEqual([]);
		expect(hosts.flatMap(({ events }) => events.filter(({ type }) => type === 'confirmed'))).toEqual([]);
	});

	it('does not count as a confirmation, since it may duplicate the existing suspicion', () => {
		const { world, hosts } = complete(8, { streams: true });
		const [, sender, , , , accused] = hosts as [Host, Host, Host, Host, Host, Host];
		world.stall(accused, 20_000);
		const held = (): string | undefined => hosts[2]!.machine.member(accused.name)?.state;
		world.until(() => held() === 'suspect', 5_000, 'suspected');
		const confirmed = (): number => hosts[2]!.events.filter(({ type }) => type === 'confirmed').length;
		const before = confirmed();
		pushPull(world, hosts[2]!, sender, accused);
		expect(confirmed()).toBe(before);
	});

	it('is attributed to the first named accuser, and confirmed only by the second', () => {
		const { world, hosts } = complete(8, { streams: true });
		const [, sender, holder, first, second, accused] = hosts as [Host, Host, Host, Host, Host, Host];
		world.passes = (from, to) => from !== accused.name && to !== accused.name;
		pushPull(world, holder, sender, accused);
		const injector = new Injector(world);
		const { incarnation } = accused.machine.self;
		const by = (): string[] => holder.events.flatMap((event) => (event.type === 'confirmed' ? [event.by] : []));
		injector.suspect(holder, accused.name, incarnation, first.name);
		expect(by()).toEqual([]);
		injector.suspect(holder, accused.name, incarnation, second.name);
		expect(by()).toEqual([second.name]);
	});
});

describe('name conflict between two live nodes', () => {
	/** The addresses that the other members have for the name. */
	function holders(world: MachineWorld, name: string): Set<string> {
		const others = [...world.hosts.values()].filter((host) => host.name !== name);
		return new Set(others.map((host) => formatAddress(host.machine.member(name)!.address)));
	}

	function conflicts(host: Host): Extract<MeshEvent, { type: 'conflict' }>[] {
		return host.events.filter((event) => event.type === 'conflict');
	}

	it('the newer node wins in every view without flapping, and both emit a conflict event', () => {
		const { world, hosts } = complete(8);
		const older = hosts[2]!;
		const later = world.add('n2');
		world.discover(later, [hosts[0]!]);
		const won = (): boolean => [...holders(world, 'n2')].join() === formatAddress(later.address);
		world.until(() => won() && conflicts(older).length > 0, 3_000, 'the later one everywhere');
		world.recording = true;
		world.run(60_000);
		expect(won()).toBe(true);
		expect(conflicts(older)).toMatchObject([{ held: older.address, claimed: later.address, lost: true }]);
		expect(conflicts(later)).toMatchObject([{ held: later.address, claimed: older.address, lost: false }]);
		const aliveOf = sentMessages(world.sent, 'alive').filter(({ fields }) => fields.Node === 'n2');
		expect(aliveOf.filter(({ from }) => from === older)).toEqual([]);
		for (const host of world.hosts.values()) {
			if (host === later) continue;
			const moves = host.events.filter((event) => event.type === 'update' && event.member.name === 'n2');
			expect(moves).toHaveLength(1);
			expect(host.states('n2')).not.toContain('suspect>dead');
		}
	});
});

describe('reaped members', () => {
	it('are revived by a restart, but never by stale updates', () => {
		const { world, hosts } = complete(5, { tombstoneMs: 20_000 });
		const [keeper, gone] = hosts as [Host, Host];
		// One member keeps its tombstones longer. State transfers with it must not revive the dead member.
		const longRetention = world.add('elephant', { tombstoneMs: 3_600_000 });
		world.discover(longRetention, [keeper]);
		world.recording = true;
		const told = world.setTags(gone, { role: 'about to die' });
		world.until(() => gone.settled.has(told) && longRetention.machine.member('n1')?.tags.role !== undefined, 3_000);
		const old = world.sent.filter(({ bytes }) =>
			sentMessages([{ at: 0, from: gone, to: gone.address, bytes }], 'alive').some(
				({ fields }) => fields.Node === 'n1',
			),
		);
		expect(old.length).toBeGreaterThan(0);
		world.kill(gone);
		world.run(60_000);
		expect(longRetention.machine.member('n1')?.state).toBe('dead');
		const forgetful = hosts.filter((host) => host !== gone);
		for (const host of forgetful) {
			expect(host.machine.member('n1')).toBeUndefined();
			for (const { from, bytes } of old) world.input(host, { type: 'packet', from: from.address, bytes });
			expect(host.machine.member('n1')).toBeUndefined();
		}
		world.setTags(keeper, { role: 'news' });
		world.run(30_000);
		for (const host of forgetful) expect(host.machine.member('n1')).toBeUndefined();
		const again = world.add('n1', { address: gone.address });
		world.discover(again, [keeper]);
		world.until(() => world.complete, 2_000, 'the new start everywhere');
	});
});

describe('after a name conflict', () => {
	it.each([1, 2, 3, 4, 5, 6])('the loser regains the name once the winner is gone (seed %i)', (seed) => {
		const world = new MachineWorld({ streams: false, seed });
		world.cluster(8);
		world.until(() => world.complete, 3_000);
		const loser = world.hosts.get('n2')!;
		world.run(2_000);
		const winner = world.add('n2');
		world.discover(winner, [world.hosts.get('n0')!]);
		world.run(5_000);
		expect(loser.events.some((event) => event.type === 'conflict' && event.lost)).toBe(true);
		world.kill(winner);
		const others = [...world.hosts.values()].filter((host) => host.name !== 'n2');
		const back = (host: Host): boolean => {
			const member = host.machine.member('n2')!;
			return member.state === 'alive' && formatAddress(member.address) === formatAddress(loser.address);
		};
		world.until(() => others.every(back), 30_000, 'the loser under its name again');
	});
});

describe('three nodes with the same name and seed', () => {
	const clones = (world: MachineWorld, gapMs: number, seed?: Host): Host[] => {
		const first = world.add('clone', { address: { host: '10.0.0.201', port: 7946 } });
		const all = [first];
		for (const host of ['10.0.0.202', '10.0.0.203']) {
			world.run(gapMs);
			all.push(world.add('clone', { address: { host, port: 7946 } }));
		}
		for (const each of all) if (each !== seed) world.discover(each, [seed ?? first]);
		return all;
	};
	const isDisplaced = ({ events }: Host): boolean => {
		const last = events.findLast(({ type }) => type === 'conflict' || type === 'refuted');
		return last?.type === 'conflict' && last.lost;
	};

	it.each([
		['one of them, started together', 0, false],
		['one of them, started one by one', 2_000, false],
		['another member', 0, true],
	])('one keeps the name and the others detect the conflict within 10 s, if the seed is %s', (_, gapMs, other) => {
		const world = new MachineWorld({ streams: true });
		const all = clones(world, gapMs, other ? world.add('seed') : undefined);
		world.until(() => all.filter(isDisplaced).length === 2, 10_000, 'two are displaced');
		world.run(30_000);
		expect(all.filter(isDisplaced)).toHaveLength(2);
	});
});

describe('name conflict without other members', () => {
	it.each([
		['UDP only', false],
		['UDP and TCP', true],
	])('the loser regains the name only when the winner stops responding (%s)', (_, streams) => {
		const world = new MachineWorld({ streams });
		const loser = world.add('n0');
		world.run(2_000);
		const winner = world.add('n0', { address: { host: '10.0.0.250', port: 7946 } });
		world.discover(winner, [loser]);
		const told = (type: MeshEvent['type']): number => loser.events.filter((event) => event.type === type).length;
		world.until(() => told('conflict') === 1, 3_000, 'the older one sees the conflict');
		world.run(30_000);
		expect([told('conflict'), told('refuted')]).toEqual([1, 0]);
		world.kill(winner);
		world.until(() => told('refuted') === 1, 8_000, 'the name is its own again');
		const again = world.add('n1');
		world.discover(again, [loser]);
		world.until(() => again.view === 'n0:alive n1:alive', 3_000, 'a newcomer knows it');
		expect(again.machine.member('n0')?.address).toEqual(loser.address);
	});
});

describe('a restart within the same second', () => {
	it.each([1, 2, 3, 4, 5, 6, 7, 8])(
		'at a new address supersedes the previous instance immediately (seed %i)',
		(seed) => {
			const world = new MachineWorld({ streams: false, seed });
			world.cluster(5);
			world.until(() => world.complete, 3_000);
			const former = world.hosts.get('n2')!;
			const { incarnation } = former.machine.self;
			world.kill(former);
			// One address sorts before the old one and one after it: byte order must not break the tie.
			const address = { host: seed % 2 === 0 ? '10.0.0.250' : '9.0.0.1', port: 7946 };
			const again = world.add('n2', { address, incarnation });
			world.discover(again, [world.hosts.get('n0')!]);
			const moved = (host: Host): boolean =>
				formatAddress(host.machine.member('n2')!.address) === formatAddress(address);
			world.until(() => [...world.hosts.values()].every(moved) && world.complete, 1_000, 'the new address everywhere');
			expect(again.events.some((event) => event.type === 'conflict' && event.lost)).toBe(false);
		},
	);
});
