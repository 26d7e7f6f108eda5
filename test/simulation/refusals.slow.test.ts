// Fast crash detection: a member whose host refuses TCP connections is declared dead within a second, without false
// positives.
import { describe, expect, it } from 'vitest';
import type { Why } from '../../src/swim/index.ts';
import { type Host, type HostOptions, MachineWorld } from '../support/world.ts';

const PERIOD_MS = 200;
const ACK_TIMEOUT_MS = 100;
/** Covers the wait for the next probe, an ack timeout before indirect pings, and the time to refute. */
const SOON_MS = 2_000;
const ORDINARY_MS = 5_000;

type Death = Extract<Why, { code: 'not-refuted' }>;

/** A converged cluster whose initial TCP reachability checks have finished. */
function settled(count: number, options: HostOptions & { readonly seed?: number } = {}): MachineWorld {
	const world = new MachineWorld(options);
	world.cluster(count);
	world.until(() => world.complete, 5_000, 'complete views');
	world.run(count * 500);
	return world;
}

function isDeadEverywhere(world: MachineWorld, name: string): boolean {
	return [...world.hosts.values()].every((host) => host.machine.member(name)?.state === 'dead');
}

/** Kills a member and returns the time until it is dead in every view. */
function timeToDeath(world: MachineWorld, victim: Host, end: 'process' | 'machine' = 'process'): number {
	world.sim.kill(victim.sim, end);
	return world.until(() => isDeadEverywhere(world, victim.name), 40_000, `the death of ${victim.name}`);
}

/** Deaths that the hosts declared themselves, as opposed to those received by gossip. */
function verdicts(hosts: Iterable<Host>): (Death & { readonly of: string; readonly at: number })[] {
	return [...hosts].flatMap((host) =>
		host.events.flatMap((event) =>
			event.type === 'state' && event.why.code === 'not-refuted'
				? [{ ...event.why, of: event.member.name, at: event.at }]
				: [],
		),
	);
}

/** Refuses TCP connections on the matching links. UDP passes if `packets` is true. */
function reject(world: MachineWorld, applies: (from: string, to: string) => boolean, packets: boolean): () => void {
	return world.sim.network.impose({
		applies: (from, to) => applies(from.name, to.name),
		packetLoss: packets ? 0 : 1,
		streams: false,
		refuses: true,
	});
}

const seeds = Array.from({ length: 10 }, (_, i) => i + 1);

describe('a crashed process', () => {
	it.each([2, 3, 5, 10])('is dead in every view of a cluster of %i within 2 s', (count) => {
		const took = seeds.map((seed) => {
			const world = settled(count, { seed });
			return timeToDeath(world, world.hosts.get('n1')!);
		});
		expect(Math.max(...took)).toBeLessThan(SOON_MS);
		expect(took.sort((a, b) => a - b)[5]).toBeLessThan(800);
	});

	it('is detected quickly in a new large cluster, where only three members have connected to it', () => {
		for (const seed of seeds) {
			const world = new MachineWorld({ seed });
			world.cluster(30);
			world.until(() => world.complete, 5_000, 'complete views');
			world.run(2 * PERIOD_MS);
			const newcomer = world.add('new');
			world.discover(newcomer, [world.hosts.get('n0')!]);
			world.run(2 * PERIOD_MS);
			expect(newcomer.machine.counters.streamsOpened).toBe(3);
			expect(timeToDeath(world, world.hosts.get('n1')!)).toBeLessThan(SOON_MS);
		}
	});

	it('the TCP reachability check of a new member is deferred while the node is busy', () => {
		const world = settled(2);
		const [busy, seed] = [...world.hosts.values()] as [Host, Host];
		const { counters } = busy.machine;
		const before = counters.streamsOpened;
		// It runs for a moment every 60 ms, so all its probes but the first are 40 ms late.
		const work = (): void => {
			for (let i = 0; i < 10; i++) {
				world.stall(busy, 60);
				world.run(60);
			}
		};
		work();
		world.discover(world.add('new'), [seed]);
		work();
		expect(busy.machine.members()).toHaveLength(3);
		expect(counters.streamsOpened).toBe(before);
		world.run(2 * PERIOD_MS);
		expect(counters.streamsOpened).toBe(before + 1);
	});

	it('is detected quickly when the only witness has just joined', () => {
		for (const seed of seeds) {
			const world = settled(2, { seed });
			world.discover(world.add('new'), [world.hosts.get('n0')!]);
			world.until(() => world.complete, 1_000, 'complete views');
			world.run(PERIOD_MS + 50);
			expect(timeToDeath(world, world.hosts.get('n1')!)).toBeLessThan(SOON_MS);
		}
	});

	it('is suspected as soon as the helpers get ECONNREFUSED, without waiting for an ack', () => {
		for (const seed of seeds) {
			const world = settled(4, { seed });
			timeToDeath(world, world.hosts.get('n1')!);
			const took = [...world.hosts.values()].flatMap(({ events }) =>
				events.flatMap(({ at, ...event }) =>
					event.type === 'state' && event.why.code === 'probe-failed' ? [at - event.why.sentAt] : [],
				),
			);
			expect(Math.min(...took)).toBeLessThan(ACK_TIMEOUT_MS + 25);
		}
	});

	it('has one ack timeout to refute, and the event lists the members that got ECONNREFUSED', () => {
		for (const seed of seeds) {
			const world = settled(5, { seed });
			timeToDeath(world, world.hosts.get('n2')!);
			for (const { refusedBy, at, suspectedAt } of verdicts(world.hosts.values())) {
				expect(refusedBy!.length).toBeGreaterThan(1);
				expect(refusedBy).not.toContain('n2');
				expect(at - suspectedAt).toBeGreaterThanOrEqual(ACK_TIMEOUT_MS);
			}
		}
	});

	it.each<[string, HostOptions]>([
		['without streams', { streams: false }],
		['without deadOnRefusal', { deadOnRefusal: false }],
		['without extensions', { extensions: false }],
	])('is declared dead only after the suspicion timeout %s', (_, options) => {
		const world = settled(5, options);
		expect(timeToDeath(world, world.hosts.get('n1')!)).toBeGreaterThan(ORDINARY_MS);
		expect(verdicts(world.hosts.values()).every(({ refusedBy }) => refusedBy === undefined)).toBe(true);
	});

	it('is declared dead only after the suspicion timeout if its host is down too', () => {
		const world = settled(5);
		expect(timeToDeath(world, world.hosts.get('n1')!, 'machine')).toBeGreaterThan(ORDINARY_MS);
	});

	it('is quickly dead on a node with deadOnRefusal disabled, through gossip from the others', () => {
		const world = new MachineWorld();
		world.cluster(4);
		const last = world.add('off', { deadOnRefusal: false });
		world.discover(last, [world.hosts.get('n0')!]);
		world.run(5_000);
		expect(timeToDeath(world, world.hosts.get('n1')!)).toBeLessThan(SOON_MS);
		expect(verdicts([last])).toEqual([]);
	});
});

describe('a running member', () => {
	it('survives a stall if its TCP port has always refused connections', () => {
		for (const seed of seeds) {
			const world = new MachineWorld({ seed });
			reject(world, (_, to) => to === 'n1', true);
			world.cluster(5);
			world.run(8_000);
			world.stall(world.hosts.get('n1')!, 3_000);
			world.run(6_000);
			expect(verdicts(world.hosts.values())).toEqual([]);
		}
	});

	it('survives a stall, and the probe reports that its kernel accepted the connection', () => {
		const world = settled(5);
		world.stall(world.hosts.get('n1')!, 3_000);
		world.run(6_000);
		expect(verdicts(world.hosts.values())).toEqual([]);
		const whys = [...world.hosts.values()].flatMap((host) =>
			host.events.flatMap((event) => (event.type === 'state' && event.why.code === 'probe-failed' ? [event.why] : [])),
		);
		expect(whys.length).toBeGreaterThan(0);
		for (const { streamAnswer, refusedBy } of whys) expect([streamAnswer, refusedBy]).toEqual(['accepted', undefined]);
	});

	it('stays alive when only one peer gets ECONNREFUSED', () => {
		const world = settled(5);
		reject(world, (from, to) => from === 'n0' && to === 'n1', false);
		world.run(20_000);
		expect(verdicts(world.hosts.values())).toEqual([]);
	});

	it('survives a stall if it kept sending acks after its TCP port began to refuse connections', () => {
		const world = settled(5);
		// Acks arrive after the stream has been tried, and before the helpers give up.
		world.latencyMs = 55;
		reject(world, (_, to) => to === 'n1', true);
		world.run(5_000);
		world.latencyMs = 1;
		world.run(1_000);
		world.stall(world.hosts.get('n1')!, 3_000);
		world.run(6_000);
		expect(verdicts(world.hosts.values())).toEqual([]);
	});
});

describe('a probing node', () => {
	it('does not declare a death on resuming if it stalled after raising the suspicion', () => {
		for (const seed of seeds) {
			const world = settled(2, { seed });
			const [prober, other] = [...world.hosts.values()] as [Host, Host];
			world.kill(other);
			world.until(() => prober.machine.member(other.name)!.state === 'suspect', 2_000, 'a verdict');
			world.stall(prober, 1_000);
			world.run(1_000 + ACK_TIMEOUT_MS);
			expect(prober.machine.member(other.name)!.state).toBe('suspect');
		}
	});

	it('treats many simultaneous refusals as a partition, and limits fast deaths', () => {
		const count = 20;
		const most = 2 + 1;
		const world = settled(count, { seed: 3 });
		const half = (name: string): boolean => Number(name.slice(1)) < count / 2;
		const end = reject(world, (from, to) => half(from) !== half(to), false);
		world.run(2_000);
		end();
		const dead = new Set(verdicts(world.hosts.values()).map(({ of }) => of));
		expect(dead.size).toBeLessThanOrEqual(2 * (most + 2));
		world.until(() => world.complete, 30_000, 'that all return');
	});
});
