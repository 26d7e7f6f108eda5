// A roll call finds the members that have gone silent at once, and a small minority accuses none of them (X36).
import { describe, expect, it } from 'vitest';
import { formatAddress } from '../../src/base/index.ts';
import { isLive, type MeshEvent } from '../../src/swim/index.ts';
import { Injector, messagesOf, NOWHERE, sentMessages } from '../support/injector.ts';
import { slowIt } from '../support/slow.ts';
import { type Host, type HostOptions, MachineWorld } from '../support/world.ts';

type Death = Extract<MeshEvent, { type: 'state' }>;

/** The timeout of a suspicion with one confirmation. */
const TIMEOUT_MS = 14_226;

function settled(count: number, options: HostOptions = {}): { world: MachineWorld; hosts: Host[]; node: Host } {
	const world = new MachineWorld(options);
	const hosts = world.cluster(count);
	world.until(() => world.complete, 10_000, 'complete views');
	world.run(3_000);
	return { world, hosts, node: hosts[0]! };
}

function lose(world: MachineWorld, hosts: readonly Host[]): void {
	for (const { sim } of hosts) world.sim.kill(sim, 'machine');
}

function separate(world: MachineWorld, side: readonly Host[]): void {
	const names = new Set(side.map(({ name }) => name));
	world.passes = (from, to) => names.has(from) === names.has(to);
}

const silentIn = ({ machine }: Host): string[] => machine.members().flatMap(({ name, silent }) => (silent ? name : []));
const liveIn = ({ machine }: Host): number => machine.members().filter(isLive).length;
const namesOf = (hosts: readonly Host[]): string[] => hosts.map(({ name }) => name).sort();
const deathsIn = ({ events }: Host): Death[] =>
	events.filter((event): event is Death => event.type === 'state' && event.to === 'dead');
const isByCall = ({ why }: Death): boolean => why.code === 'not-refuted' && why.silent === true;

/** Loses all but the first hosts, and runs until those have marked them. */
function marked(size: number, kept: number, options: HostOptions = {}) {
	const { world, hosts, node } = settled(size, options);
	const [survivors, lost] = [hosts.slice(0, kept), hosts.slice(kept)];
	const lostAt = world.now;
	lose(world, lost);
	world.until(() => survivors.every((host) => silentIn(host).length > 0), 4_000, 'the marks');
	return { world, node, survivors, lost, lostAt };
}

describe('three survivors of twenty', () => {
	it('mark exactly the lost members, and declare them dead after the timeout', () => {
		const { world, survivors, lost, lostAt } = marked(20, 3);
		for (const host of survivors) expect(silentIn(host)).toEqual(namesOf(lost));
		world.until(() => survivors.every((host) => liveIn(host) === 3), 17_000, 'the deaths');
		for (const host of survivors) {
			expect(silentIn(host)).toEqual([]);
			const deaths = deathsIn(host).filter(isByCall);
			expect(deaths.length).toBeGreaterThan(10);
			for (const { at } of deaths) expect(host.sim.timeOf(at) - lostAt).toBeGreaterThan(TIMEOUT_MS);
		}
	});

	it('neither accuse the silent members, nor ask them for help, nor gossip their deaths', () => {
		const { world, survivors, lost } = marked(20, 3);
		const accusations = (): number[] => survivors.map(({ machine }) => machine.counters.accusations);
		const before = accusations();
		world.recording = true;
		world.run(20_000);
		expect(accusations()).toEqual(before);
		expect(sentMessages(world.sent, 'dead')).toEqual([]);
		const addresses = lost.map(({ address }) => formatAddress(address));
		const helpers = sentMessages(world.sent, 'indirectPing').map(({ to }) => formatAddress(to));
		expect(helpers.filter((helper) => addresses.includes(helper))).toEqual([]);
	});

	it('name the member in every packet to a silent address, which another cluster may reuse', () => {
		const { world, node, lost } = marked(20, 3);
		world.recording = true;
		world.setTags(node, { version: '2' });
		world.run(5_000);
		const addresses = lost.map(({ address }) => formatAddress(address));
		const packets = world.sent.filter(({ to }) => addresses.includes(formatAddress(to)));
		const types = packets.map(({ bytes }) => messagesOf(bytes).map(({ type }) => type));
		expect(types.filter((each) => each.includes('alive'))).not.toEqual([]);
		expect(types.filter((each) => !each.includes('ping'))).toEqual([]);
	});

	it('do not pass the silent members on to a new one', () => {
		const { world, node } = marked(20, 3);
		const joiner = world.add('joiner', { streams: false });
		world.discover(joiner, [node]);
		world.run(2_000);
		expect(joiner.machine.members().map(({ name }) => name)).toEqual(['joiner', 'n0', 'n1', 'n2']);
	});

	it('do not count their own stall', () => {
		const { world, survivors } = marked(20, 3);
		for (const host of survivors) world.stall(host, 20_000);
		world.run(25_000);
		expect(survivors.flatMap(deathsIn).filter(isByCall)).toEqual([]);
		world.until(() => survivors.every((host) => liveIn(host) === 3), 15_000, 'the deaths');
	});

	it('clear the mark of a member that restarts, and do not declare it dead', () => {
		const { world, node, lost } = marked(20, 3);
		const { name } = lost.find((host) => !node.machine.isAccused(host.name))!;
		const restarted = world.add(name);
		world.discover(restarted, [node]);
		const hasMoved = (): boolean => node.machine.member(name)?.address.host === restarted.address.host;
		world.until(hasMoved, 5_000, 'the new address');
		expect(silentIn(node)).not.toContain(name);
		world.until(() => liveIn(node) === 4, 25_000, 'the deaths');
		expect(node.states(name)).toEqual(['none>alive', 'alive>suspect', 'suspect>alive']);
	});
});

it('a late answer restarts the timeout of the other silent members', () => {
	const { world, hosts, node } = settled(20);
	const lostAt = world.now;
	world.stall(hosts[2]!, 10_000);
	lose(world, hosts.slice(3));
	world.until(() => deathsIn(node).some(isByCall), 40_000, 'the deaths');
	expect(world.now - lostAt).toBeGreaterThan(10_000 + TIMEOUT_MS);
});

it('a periodic push/pull, which names no member, does not go to a silent one', () => {
	const { world, hosts, node } = settled(12, {
		pushPullIntervalMs: 500,
		delegate: { localState: () => Uint8Array.of(1) },
	});
	lose(world, hosts.slice(2));
	world.until(() => silentIn(node).length > 0, 4_000, 'the marks');
	let exchanges = 0;
	node.machine.observer.onPeerState = () => exchanges++;
	world.run(5_000);
	expect(exchanges).toBeGreaterThanOrEqual(9);
});

slowIt('with a third of the members left, the lost ones are marked, but die by the usual accusations', () => {
	// The timeout of the call is then shorter than the time that the accusations need.
	const { world, survivors } = marked(36, 12, { suspicionMaxTimeoutMult: 1, suspicionTimeoutMs: 2_000 });
	world.until(() => survivors.every((host) => liveIn(host) === 12), 14_000, 'the deaths');
	expect(survivors.flatMap(deathsIn).filter(isByCall)).toEqual([]);
});

slowIt.each([
	[24, {}],
	// No failed probe can start a call.
	[12, { awarenessMax: 2 }],
])('a second wave of lost hosts, after %i of 40 were left, gets a call of its own', (kept, options) => {
	const { world, survivors } = marked(40, kept, options);
	const last = survivors.slice(0, 3);
	lose(world, survivors.slice(3));
	const routedBy = ({ machine }: Host): number =>
		machine.members().filter(({ state, silent }) => state === 'alive' && !silent).length;
	world.until(() => last.every((host) => routedBy(host) === 3), 8_000, 'the marks');
	world.until(() => last.every((host) => liveIn(host) === 3), 17_000, 'the deaths');
});

it.each([
	[9, 3],
	[12, 4],
])('after a loss among %i members has left %i, one more lost host is marked within 4 s', (size, kept) => {
	const { world, survivors } = marked(size, kept);
	const [last, ...others] = survivors;
	lose(world, [last!]);
	world.until(() => others.every((host) => silentIn(host).includes(last!.name)), 4_000, 'the mark');
});

describe('a lone survivor', () => {
	it('waits 30 s, and 1.6 s for each member', () => {
		const { world, node, lostAt } = marked(10, 1);
		world.until(() => liveIn(node) === 1, 50_000, 'the deaths');
		expect(world.now - lostAt).toBeGreaterThan(46_000);
	});

	it('does not gossip the death of the member that it suspected before the call', () => {
		const { world, node } = marked(10, 1);
		world.recording = true;
		world.run(35_000);
		expect(deathsIn(node).map(isByCall)).toEqual([false]);
		expect(sentMessages(world.sent, 'dead')).toEqual([]);
	});

	it('waits only the usual time once a new member answers it', () => {
		const { world, node } = marked(20, 1);
		world.discover(world.add('joiner'), [node]);
		world.until(() => deathsIn(node).some(isByCall), 20_000, 'the deaths');
	});
});

describe('marks', () => {
	it('end with a partition, before any death', () => {
		const { world, hosts, node } = settled(20);
		separate(world, hosts.slice(0, 2));
		world.run(10_000);
		expect(silentIn(node).length).toBeGreaterThan(10);
		world.passes = () => true;
		world.until(() => silentIn(node).length === 0, 2_500, 'the end of the call');
		world.run(20_000);
		expect(deathsIn(node).filter(isByCall)).toEqual([]);
	});

	it.each([
		['TCP', (_from: string, _to: string, isPacket: boolean) => !isPacket],
		['a helper', (from: string, to: string) => from === 'n1' || to === 'n1'],
	])('end when only %s reaches the members again', (_, passesToNode) => {
		const { world, hosts, node } = settled(20);
		separate(world, hosts.slice(0, 2));
		world.until(() => silentIn(node).length > 0, 4_000, 'the marks');
		world.passes = (from, to, isPacket) => (from !== 'n0' && to !== 'n0') || passesToNode(from, to, isPacket);
		world.until(() => silentIn(node).length === 0, 5_000, 'the end of the call');
	});

	it.each([
		['three of twenty are lost', 20, 3, {}],
		['one of three is lost', 3, 1, {}],
		['one of six is lost', 6, 1, {}],
		['the extensions are off', 12, 10, { extensions: false }],
	])('are not set if %s', (_, size, count, options) => {
		const { world, hosts } = settled(size, options);
		lose(world, hosts.slice(-count));
		const hasMarks = (): boolean => hosts.slice(0, -count).some((host) => silentIn(host).length > 0);
		for (let i = 0; i < 30; i++) {
			world.run(200);
			expect(hasMarks()).toBe(false);
		}
	});

	it('are not set on a survivor that only TCP reaches', () => {
		const { world, hosts, node } = settled(12);
		world.passes = (from, to, isPacket) => !isPacket || (from !== 'n1' && to !== 'n1');
		world.until(() => node.machine.path('n1') === 'stream', 10_000, 'a probe over TCP');
		lose(world, hosts.slice(2));
		world.until(() => silentIn(node).length > 0, 8_000, 'the marks');
		expect(silentIn(node)).not.toContain('n1');
	});

	slowIt('are not set at 30 % packet loss everywhere', () => {
		const { world, hosts } = settled(12, { streams: false });
		const marks: number[] = [];
		for (const { machine } of hosts) machine.observer.onSilence = (count) => marks.push(count);
		world.loss = 0.3;
		world.run(60_000);
		expect(marks).toEqual([]);
	});
});

it('forged members cannot aim a call at their address', () => {
	const { world, node } = settled(8, { streams: false });
	const injector = new Injector(world);
	for (let i = 0; i < 1_000; i++) injector.alive(node, { name: `forged-${i}`, incarnation: 9 });
	world.recording = true;
	world.run(5_000);
	const toVictim = sentMessages(world.sent, 'ping').filter(({ from, to }) => from === node && to.host === NOWHERE.host);
	// A call would send 1,000 pings in its first second.
	expect(toVictim.length).toBeLessThan(200);
	expect(silentIn(node)).toEqual([]);
});
