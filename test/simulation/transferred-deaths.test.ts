// A node accepts a death from a state transfer only if the member does not answer its pings.
import { describe, expect, it } from 'vitest';
import { utf8 } from '../../src/base/index.ts';
import { DEFAULTS } from '../../src/swim/index.ts';
import { BUCKETS } from '../../src/swim/state/view-digest.ts';
import { Injector, sentMessages } from '../support/injector.ts';
import { type Host, MachineWorld } from '../support/world.ts';

const PERIOD_MS = DEFAULTS.protocolPeriodMs;

function settled(size: number, { latencyMs = 1, streams = false, seed = 1 } = {}) {
	const world = new MachineWorld({ seed, streams });
	world.latencyMs = latencyMs;
	const [node, member, peer] = world.cluster(size) as [Host, Host, Host];
	world.run(20_000);
	world.recording = true;
	/** Lets the peer push the death of the member to the node. */
	function transfer({ by = peer.name, incarnation = member.machine.self.incarnation } = {}): void {
		const injector = new Injector(world);
		const nonce = 7;
		injector.send(node, (packet) => packet.syncRequest(nonce, 0, new Uint32Array(2 * BUCKETS)));
		injector.send(node, (packet) => {
			packet.syncPage(nonce, new Uint8Array(BUCKETS / 8), DEFAULTS.packetBytes);
			packet.record([injector.codec.dead(utf8(member.name), incarnation, utf8(by))]);
			packet.endPage({ end: true, push: true });
		});
	}
	return { world, node, member, peer, transfer, state: () => node.machine.member(member.name)?.state };
}

const deathsIn = ({ events }: Host) =>
	events.flatMap((event) => (event.type === 'state' && event.to === 'dead' ? [event] : []));

describe('a transferred death', () => {
	it.each([1, 300])('is refuted by a member at a latency of %i ms, which learns who has sent it', (latencyMs) => {
		const { world, node, member, peer, transfer } = settled(3, { latencyMs });
		transfer();
		world.run(3_000);
		expect(deathsIn(node)).toEqual([]);
		expect(member.events.findLast(({ type }) => type === 'refuted')).toMatchObject({ by: peer.name });
	});

	it('is not accepted if only the first ping is lost', () => {
		const { world, node, transfer } = settled(3);
		world.passes = () => false;
		transfer();
		world.passes = () => true;
		world.run(3_000);
		expect(deathsIn(node)).toEqual([]);
	});

	it('is accepted after two periods without an answer, and names no accuser', () => {
		const { world, node, member, transfer, state } = settled(3);
		world.kill(member);
		transfer();
		expect(world.until(() => state() === 'dead', 1_000)).toBeCloseTo(2 * PERIOD_MS);
		expect(deathsIn(node).map(({ why }) => why)).toEqual([{ code: 'heard' }]);
	});

	it('needs another ping after a stall, in which the answer may have been missed', () => {
		const { world, node, member, transfer, state } = settled(3);
		world.kill(member);
		transfer();
		world.run(1.5 * PERIOD_MS);
		world.stall(node, 1_000);
		expect(world.until(() => state() === 'dead', 2_000)).toBeCloseTo(1_000 + PERIOD_MS);
	});

	it.each([
		['is outdated', -1],
		['is too high to refute', 2 ** 31],
	])('is not passed on to the member if its incarnation %s', (_, offset) => {
		const { world, member, transfer, state } = settled(3);
		transfer({ incarnation: member.machine.self.incarnation + offset });
		world.run(1_000);
		expect(sentMessages(world.sent, 'dead')).toEqual([]);
		expect(state()).toBe('alive');
	});
});

it('a transferred leave counts at once', () => {
	const { member, transfer, state } = settled(3);
	transfer({ by: member.name });
	expect(state()).toBe('left');
});

it('a gossiped death counts at once', () => {
	const { world, node, member, peer, state } = settled(3);
	new Injector(world).dead(node, member.name, member.machine.self.incarnation, peer.name);
	expect(state()).toBe('dead');
});

describe.each([false, true])('with streams: %s, a member that returns from a partition', (streams) => {
	it.each([3, 5])('over a single path completes all %i views, and causes no death', (size) => {
		for (const seed of [1, 2, 3]) {
			const { world, node, peer } = settled(size, { streams, seed });
			world.passes = (from, to) => ![from, to].includes(peer.name);
			world.run(45_000);
			world.passes = (from, to) => ![from, to].includes(peer.name) || [from, to].includes(node.name);
			world.until(() => world.complete, 15_000, 'complete views');
			const deaths = [...world.hosts.values()].filter((host) => host !== peer).flatMap(deathsIn);
			expect(deaths.filter(({ member }) => member.name !== peer.name)).toEqual([]);
		}
	});

	it('learns of a death that it has missed within seconds', () => {
		const { world, node, member, state } = settled(12, { streams });
		world.passes = (from, to) => ![from, to].includes(node.name);
		world.sim.kill(member.sim, 'machine');
		world.run(12_000);
		expect(state()).toBe('suspect');
		world.passes = () => true;
		expect(world.until(() => state() === 'dead', 30_000)).toBeLessThan(6_000);
	});
});
