// Simulated clusters: joins, crashes, leaves, restarts, partitions and stalls.
import { describe, expect, it } from 'vitest';
import { casesOfSuite } from '../support/slow.ts';
import { type Host, MachineWorld } from '../support/world.ts';

const UDP_ONLY = { streams: false } as const;

describe('joining', () => {
	it('ten nodes with one static seed converge over UDP only', () => {
		const world = new MachineWorld(UDP_ONLY);
		world.cluster(10);
		const took = world.until(() => world.complete, 3_000, 'ten complete views');
		expect(took).toBeLessThan(2_000);
	});

	it('a late joiner learns all members immediately over UDP only', () => {
		const world = new MachineWorld(UDP_ONLY);
		world.cluster(10);
		world.until(() => world.complete, 3_000);
		world.run(30_000);
		const late = world.add('late');
		world.discover(late, [world.hosts.get('n3')!]);
		world.until(() => late.machine.members().length === 11, 100, 'the joiner knows all');
		world.until(() => world.complete, 1_000, 'all know the joiner');
	});

	it('a node joins although its five seeds start 4 s after it', () => {
		const world = new MachineWorld(UDP_ONLY);
		const early = world.add('early');
		const places = Array.from({ length: 5 }, (_, i) => ({ host: `10.9.0.${i + 1}`, port: 7946 }));
		world.input(early, { type: 'discovered', source: 'test', addresses: places });
		world.run(4_000);
		const seeds = places.map((address, i) => world.add(`s${i}`, { address }));
		for (const seed of seeds.slice(1)) world.discover(seed, [seeds[0]!]);
		world.until(() => world.complete, 3_000, 'everybody sees everybody');
	});

	it('falls back to TCP when state transfer requests exceed the path MTU', () => {
		const world = new MachineWorld();
		const [a] = world.cluster(4);
		world.until(() => world.complete, 2_000);
		world.sim.network.weather = { ...world.sim.network.weather, mtuBytes: 1_000 };
		const late = world.add('late');
		const id = world.join(late, [a!.address]);
		world.until(() => late.settled.has(id), 3_000, 'the join is answered');
		expect(late.settled.get(id)).toMatchObject({ type: 'join', answers: [{ ok: true, via: 'stream', members: 5 }] });
		world.until(() => world.complete, 1_000, 'all know the joiner');
	});

	it('joins through a stream when packets are blocked', () => {
		const world = new MachineWorld();
		const [a] = world.cluster(3);
		world.until(() => world.complete, 3_000);
		const b = world.add('b');
		world.passes = (from, to, packet) => !packet || (from !== 'b' && to !== 'b');
		const id = world.join(b, [a!.address]);
		world.until(() => b.settled.has(id), 3_000);
		expect(b.settled.get(id)).toMatchObject({ type: 'join', answers: [{ ok: true, via: 'stream', members: 4 }] });
	});

	it('reports seeds that did not respond', () => {
		const world = new MachineWorld();
		const a = world.add('a');
		const id = world.join(a, [{ host: '10.9.9.9', port: 1 }]);
		world.until(() => a.settled.has(id), 3_000);
		expect(a.settled.get(id)).toMatchObject({
			answers: [{ ok: false, reason: 'no answer in 2s on udp; tcp: ECONNREFUSED' }],
		});
	});
});

describe('crashes', () => {
	it.each(casesOfSuite([2, 3, 4, 5, 10, 32]))(
		'in a cluster of %i, a crashed member becomes suspect and then dead in every view',
		(count) => {
			const world = new MachineWorld(UDP_ONLY);
			const hosts = world.cluster(count);
			world.until(() => world.complete, 5_000);
			world.run(2_000);
			const [victim, ...rest] = [hosts[0]!, ...hosts.slice(1)] as [Host, ...Host[]];
			world.kill(victim);
			const firstSuspect = world.until(
				() => rest.some((host) => host.view.includes('n0:suspect')),
				10_000,
				'a suspicion',
			);
			const allDead =
				firstSuspect + world.until(() => rest.every((host) => host.view.includes('n0:dead')), 15_000, 'its death');
			expect(firstSuspect).toBeLessThan(200 * (2 * count));
			expect(allDead).toBeLessThan(8_500);
			if (count > 2)
				world.until(() => rest.every((host) => host.machine.health === 0), 2_000, 'everybody healthy again');
		},
	);

	it('a refutation clears a suspicion', () => {
		const world = new MachineWorld(UDP_ONLY);
		const [a, b] = world.cluster(5) as [Host, Host];
		world.until(() => world.complete, 3_000);
		world.passes = (from) => from !== 'n1';
		world.until(() => a.view.includes('n1:suspect'), 10_000);
		world.passes = () => true;
		world.until(() => world.complete, 4_000, 'all alive again');
		expect(a.states('n1')).toContain('suspect>alive');
		expect(b.machine.self.incarnation).toBeGreaterThan(200_000_000);
		expect([...world.hosts.values()].flatMap((host) => host.states('n1'))).not.toContain('suspect>dead');
	});

	it('new nodes can join through any member after the seed has died', () => {
		const world = new MachineWorld(UDP_ONLY);
		const [seed] = world.cluster(5);
		world.until(() => world.complete, 3_000);
		world.kill(seed!);
		const late = world.add('late');
		world.discover(late, [world.hosts.get('n4')!]);
		world.until(() => world.complete, 12_000, 'all others see each other');
	});
});

describe('leaving', () => {
	it('notifies all members, is not reported as a death, and stops the node', () => {
		const world = new MachineWorld(UDP_ONLY);
		const hosts = world.cluster(10);
		world.until(() => world.complete, 3_000);
		const leaver = hosts[4]!;
		const id = world.leave(leaver);
		world.until(() => leaver.settled.has(id), 1_000);
		expect(leaver.settled.get(id)).toMatchObject({ type: 'leave', told: 9, of: 9 });
		expect(leaver.machine.deadline).toBe(Number.POSITIVE_INFINITY);
		world.kill(leaver);
		world.run(10_000);
		for (const host of world.hosts.values()) expect(host.states('n4')).toEqual(['none>alive', 'alive>left']);
	});

	it('is not cancelled by a concurrent tag change or join', () => {
		const world = new MachineWorld(UDP_ONLY);
		const hosts = world.cluster(5);
		world.until(() => world.complete, 3_000);
		const [seed, leaver, deaf] = hosts as [Host, Host, Host];
		// An unresponsive member keeps the leave pending.
		world.passes = (_, to) => to !== deaf.name;
		const leaveId = world.leave(leaver);
		world.until(() => leaver.machine.self.state === 'left', 1_000);
		const tags = world.setTags(leaver, { role: 'draining' });
		world.join(leaver, [seed.address]);
		world.until(() => leaver.settled.has(leaveId), 5_000);
		expect(leaver.settled.get(tags)).toMatchObject({ type: 'error', code: 'MESH_STOPPED' });
		world.kill(leaver);
		world.run(10_000);
		const others = [...world.hosts.values()].filter((host) => host !== deaf);
		for (const host of others) expect(host.states('n1')).toEqual(['none>alive', 'alive>left']);
	});
});

describe('restarts', () => {
	it.each([
		['the same address', true],
		['a new address', false],
	])('a restart under the same name at %s is readmitted at once', (_, same) => {
		const world = new MachineWorld(UDP_ONLY);
		const hosts = world.cluster(5);
		world.until(() => world.complete, 3_000);
		const old = hosts[2]!;
		world.kill(old);
		world.run(8_000);
		expect(hosts[0]!.view).toContain('n2:dead');
		const again = world.add('n2', same ? { address: old.address } : {});
		world.discover(again, [hosts[0]!]);
		world.until(() => world.complete, 1_000, 'readmitted');
		for (const host of world.hosts.values()) expect(host.machine.member('n2')!.address).toEqual(again.address);
	});

	it('a restart at a new address is accepted before the crash is detected', () => {
		const world = new MachineWorld(UDP_ONLY);
		const hosts = world.cluster(5);
		world.until(() => world.complete, 3_000);
		world.run(2_000);
		world.kill(hosts[2]!);
		const again = world.add('n2');
		world.discover(again, [hosts[0]!]);
		world.until(
			() => [...world.hosts.values()].every((host) => host.machine.member('n2')!.address.host === again.address.host),
			1_000,
			'the new address everywhere',
		);
		world.run(10_000);
		expect(world.complete).toBe(true);
	});

	it('a node that restarts with an earlier clock refutes its death', () => {
		const world = new MachineWorld(UDP_ONLY);
		const hosts = world.cluster(5);
		world.until(() => world.complete, 3_000);
		const old = hosts[2]!;
		world.kill(old);
		world.run(8_000);
		const again = world.add('n2', { address: old.address, incarnation: 100_000_000 });
		world.discover(again, [hosts[0]!]);
		world.until(() => world.complete, 3_000, 'readmitted');
	});
});

describe('partitions', () => {
	it.each([
		['briefly', 10, 3_600_000],
		['after the other side was declared dead', 60, 3_600_000],
		['after the tombstones expired', 100, 30_000],
	])('a partition heals by itself, %s', (_, seconds, tombstoneMs) => {
		const world = new MachineWorld({ ...UDP_ONLY, tombstoneMs });
		world.cluster(8);
		world.until(() => world.complete, 3_000);
		world.passes = (from, to) => from < 'n4' === to < 'n4';
		world.run(seconds * 1_000);
		world.passes = () => true;
		const took = world.until(() => world.complete, 30_000, 'both halves one again');
		expect(took).toBeLessThan(15_000);
		const digests = () => new Set([...world.hosts.values()].map((host) => JSON.stringify(host.machine.digest)));
		world.until(() => digests().size === 1, 5_000, 'one digest');
		// No node ever declared a member of its own side dead, so live members stayed in the ring.
		for (const host of world.hosts.values()) {
			for (const name of world.hosts.keys()) {
				if (host.name < 'n4' === name < 'n4') expect(host.states(name)).toEqual(['none>alive']);
			}
		}
	});
});

describe('stalls', () => {
	it('a stalled node suspects no member when it resumes, and is readmitted', () => {
		const world = new MachineWorld(UDP_ONLY);
		const hosts = world.cluster(6);
		world.until(() => world.complete, 3_000);
		world.run(1_000);
		const sleeper = hosts[1]!;
		world.stall(sleeper, 3_000);
		world.run(3_000);
		const seen = sleeper.events.length;
		world.until(() => world.complete, 2_000);
		const accused = sleeper.events.slice(seen).filter((event) => event.type === 'state' && event.to === 'suspect');
		expect(accused).toEqual([]);
		expect(sleeper.machine.counters.stalls).toBe(1);
		world.stall(sleeper, 60_000);
		world.run(60_000);
		expect(hosts[0]!.view).toContain('n1:dead');
		world.until(() => world.complete, 3_000, 'welcomed back after its death');
	});

	it('delays during start-up are not counted as stalls', () => {
		const world = new MachineWorld(UDP_ONLY);
		const [, starter] = world.cluster(3) as [Host, Host, Host];
		const stalls = (): number => starter.events.filter(({ type }) => type === 'stall').length;
		for (const durationMs of [1_500, 400, 3_000, 800]) {
			world.run(300);
			world.stall(starter, durationMs);
			world.run(durationMs);
		}
		expect([starter.machine.counters.stalls, stalls()]).toEqual([0, 0]);
		world.run(1_500);
		world.stall(starter, 800);
		world.run(1_000);
		expect([starter.machine.counters.stalls, stalls()]).toEqual([1, 1]);
	});

	it('continuous delays are eventually counted as stalls, even from start-up', () => {
		const world = new MachineWorld(UDP_ONLY);
		const [, overloaded] = world.cluster(3) as [Host, Host, Host];
		for (let i = 0; i < 40; i++) {
			world.run(300);
			world.stall(overloaded, 900);
			world.run(900);
		}
		expect(overloaded.machine.counters.stalls).toBeGreaterThan(5);
	});
});

describe('a member that is unreachable over UDP', () => {
	it('stays alive and in sync over TCP', () => {
		const world = new MachineWorld();
		const hosts = world.cluster(5);
		world.until(() => world.complete, 3_000);
		world.passes = (from, to, packet) => !packet || (from !== 'n1' && to !== 'n1');
		world.setTags(hosts[3]!, { zone: 'b' });
		world.setTags(hosts[1]!, { zone: 'c' });
		world.run(10_000);
		const tag = (host: Host, name: string): string | undefined => host.machine.member(name)!.tags.zone;
		world.until(() => hosts.every((host) => tag(host, 'n3') === 'b' && tag(host, 'n1') === 'c'), 20_000, 'equal tags');
		for (const host of hosts) expect(host.states('n1').filter((change) => change.endsWith('>dead'))).toEqual([]);
	});
});
