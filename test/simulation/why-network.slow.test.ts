// Diagnoses of `why` for injected network faults: blocked links, partitions and latency.

import { describe, expect, it } from 'vitest';
import { CALM } from '../../src/sim/index.ts';
import { Injector } from '../support/injector.ts';
import { bench, untilState } from '../support/why-bench.ts';
import { expectExamples } from '../support/why-examples.ts';

describe('why, with network faults', () => {
	it('names both a cut and packet loss after the first failed probe', () => {
		const rig = bench(8);
		rig.world.passes = (from, to) => !(from === 'n0' && to === 'n5');
		for (let ms = 0; ms < 10_000 && rig.why(0, 5).likely.code !== 'path'; ms += 100) rig.world.run(100);
		expect(rig.why(0, 5).likely.text).toMatch(/^Likely cause: the network path .* has packet loss, or was just cut/);
	});

	it('blames the path when the link to one member is blocked in one direction', () => {
		const rig = bench(8);
		rig.world.passes = (from, to) => !(from === 'n0' && to === 'n5');
		rig.world.run(10_000);
		const { likely, state } = rig.why(0, 5);
		expect([state, likely.code]).toEqual(['alive', 'path']);
		expect(likely.text).toMatch(
			/^Likely cause: the network path from this node to it, or back\. n\d.* reached it\. It stays alive\.$/,
		);
	});

	it('reports a newly blocked path rather than an earlier, refuted suspicion', () => {
		const rig = bench(8);
		rig.world.passes = (from, to) => from !== 'n5' && to !== 'n5';
		untilState(rig, 0, 5, 'suspect');
		rig.world.passes = () => true;
		untilState(rig, 0, 5, 'alive');
		expect(rig.why(0, 5).likely.code).not.toBe('path');
		rig.world.passes = (from, to) => !(from === 'n0' && to === 'n5');
		rig.world.run(10_000);
		expect(rig.why(0, 5).likely.text).toMatch(
			/^Likely cause: the network path from this node to it, or back\. n\d.* reached it\. It stays alive\.$/,
		);
	});

	it('blames the network between two zones when their link is down', () => {
		const rig = bench(9, { streams: false, suspicionTimeoutMs: 5_000 }, (i) => ({
			tags: { zone: `eu-1${'abc'[i % 3]}` },
		}));
		const zone = (name: string): number => Number(name.slice(1)) % 3;
		rig.world.passes = (from, to) => zone(from) + zone(to) !== 3 || zone(from) * zone(to) !== 2;
		rig.world.run(20_000);
		for (const observer of [1, 4, 7]) {
			expect(rig.why(observer, 2)).toMatchObject({
				state: 'alive',
				likely: { code: 'zone', text: 'Likely cause: the network between eu-1b and eu-1c. Other members reach it.' },
			});
		}
	});

	it('reports acks that are slower than ackTimeout', () => {
		const rig = bench(5);
		rig.world.latencyMs = 60;
		rig.world.run(20_000);
		const { likely } = rig.why(0, 3);
		expect(likely).toMatchObject({
			code: 'slow-acks',
			text: 'It answers slowly: acks take up to 120ms, ackTimeout is 100ms. Likely the network is slow, or its process is busy. At this distance, the timeout adapts to 180ms.',
		});
	});

	it('reports blocked UDP when only TCP works', () => {
		const rig = bench(6, { streams: true });
		rig.world.passes = (_from, to, packet) => !(packet && to === 'n4');
		rig.world.until(() => rig.why(0, 4).likely.code === 'udp-blocked', 20_000, 'udp blamed');
		expect(rig.why(0, 4).likely.text).toBe('UDP to it is blocked: it answers on TCP 7946 but not on UDP.');
		const fallbacks = (): number => rig.why(0, 4).timeline.filter(({ kind }) => kind === 'stream').length;
		rig.world.until(() => fallbacks() === 6, 60_000, 'six probes');
		const { observer, timeline } = rig.why(0, 4);
		expect(observer).toMatchObject({ probesFailed: 0, probesIndirect: 6 });
		expect(timeline.slice(1).filter(({ kind }) => kind === 'ack')).toEqual([]);
	});

	it('reports an outage with the affected members during a partition, and a partition afterwards', () => {
		const rig = bench(8);
		const side = (name: string): boolean => Number(name.slice(1)) < 4;
		rig.world.passes = (from, to) => side(from) === side(to);
		for (const member of [4, 5, 6, 7]) untilState(rig, 0, member, 'dead');
		for (const member of [4, 5, 6, 7]) {
			const others = ['n4', 'n5', 'n6', 'n7'].filter((name) => name !== `n${member}`);
			expect(rig.why(0, member).likely).toEqual({
				code: 'outage',
				text: `Likely they crashed together, or the network is partitioned: ${others[0]}, ${others[1]} and ${others[2]} stopped answering within 4.0s of it; 3 others have answered since.`,
			});
		}
		rig.world.passes = () => true;
		rig.world.until(() => rig.world.complete, 60_000, 'healed');
		expect(rig.why(0, 5).likely).toMatchObject({
			code: 'partition',
			text: expect.stringMatching(
				/^Likely the network was partitioned: n4, n6 and n7 stopped answering within 4\.0s of it, and it was back after [\d.]+s; 3 others answered all the time\.$/,
			),
		});
	});

	// Mirrors test/netns/why.test.ts. The seeds vary the order of suspicions and the packets in flight at the heal.
	it.each([
		['without other faults', undefined],
		['while a reachable member stalls', 2],
	])('reports a healed partition of six hosts for 40 seeds, %s', (_, stalled) => {
		const codes = Array.from({ length: 40 }, (_, seed) => {
			const rig = bench(6, { seed, suspicionTimeoutMs: 2_000 });
			const { world } = rig;
			world.sim.network.weather = { ...CALM, delayMs: 0.2, jitterMs: 1 };
			const side = (name: string): boolean => Number(name.slice(1)) < 3;
			world.passes = (from, to) => side(from) === side(to);
			world.run(1_000);
			if (stalled !== undefined) world.stall(rig.hosts[stalled]!, 300);
			for (const member of [3, 4, 5]) untilState(rig, 0, member, 'dead');
			world.run(5 * seed);
			world.passes = () => true;
			world.until(() => world.complete, 60_000, 'healed');
			return [3, 4, 5].map((member) => rig.why(0, member).likely.code);
		});
		expect(codes).toEqual(codes.map(() => ['partition', 'partition', 'partition']));
	});

	it('does not blame an accuser for the suspicions that it raised during an earlier partition', () => {
		const rig = bench(6, { suspicionTimeoutMs: 2_000 });
		const side = (name: string): boolean => Number(name.slice(1)) < 3;
		rig.world.passes = (from, to) => side(from) === side(to);
		for (const member of [3, 4, 5]) untilState(rig, 0, member, 'dead');
		rig.world.passes = () => true;
		rig.world.until(() => rig.world.complete, 60_000, 'healed');
		rig.world.run(5_000);
		const { name, incarnation } = rig.hosts[3]!.machine.self;
		new Injector(rig.world).suspect(rig.hosts[0]!, name, incarnation, 'n2');
		expect(rig.hosts[0]!.machine.member('n3')!.state).toBe('suspect');
		untilState(rig, 0, 3, 'alive');
		expect(rig.why(0, 3).likely.code).toBe('packets-lost');
	});

	it('blames a slow link, and names the members that got faster acks', () => {
		const rig = bench(6);
		const ends = new Set(['n0', 'n3']);
		rig.world.sim.network.impose({
			applies: (from, to) => ends.has(from.name) && ends.has(to.name),
			packetLoss: 0,
			streams: true,
			delayMs: 59,
		});
		rig.world.run(20_000);
		expect(rig.why(0, 3)).toMatchObject({
			state: 'alive',
			likely: {
				code: 'slow-acks',
				text: expect.stringMatching(
					/^The path from this node to it is slow: acks take up to 120ms, ackTimeout is 100ms; n\d.* got answers sooner\. .* 180ms\.$/,
				),
			},
		});
		expect(rig.why(1, 3).likely.code).toBe('healthy');
	});

	it('reports an MTU problem when pings pass but state transfers do not', () => {
		const rig = bench(5, { streams: true });
		rig.world.sim.network.weather = { ...rig.world.sim.network.weather, mtuBytes: 1_000 };
		const newcomer = rig.world.add('n5', { streams: true });
		rig.hosts.push(newcomer);
		rig.world.discover(newcomer, [rig.hosts[0]!]);
		rig.world.until(() => rig.world.complete, 20_000, 'joined over TCP');
		rig.world.until(() => rig.why(5, 0).likely.code === 'mtu', 20_000, 'the size blamed');
		const { likely, next, timeline } = rig.why(5, 0);
		expect(likely.text).toMatch(
			/^Likely large packets are lost in transit: it answers pings, but none of 4 state requests of 1100 bytes\.$/,
		);
		expect(next[0]!.command).toBe('longbow-mesh doctor --only mtu');
		expect(timeline.map(({ kind }) => kind)).toContain('transfer');
	});

	it('reports general packet loss as such, never as a restart and rarely as a partition', () => {
		const rig = bench(8);
		rig.world.loss = 0.3;
		const codes = new Map<string, number>();
		for (let i = 0; i < 100; i++) {
			rig.world.run(500);
			for (let m = 1; m < 8; m++) {
				const { code } = rig.why(0, m).likely;
				codes.set(code, (codes.get(code) ?? 0) + 1);
			}
		}
		const share = (...names: string[]): number =>
			names.reduce((sum, name) => sum + (codes.get(name) ?? 0), 0) / (100 * 7);
		expect(share('packets-lost', 'flapping', 'healthy', 'stalled', 'path')).toBeGreaterThan(0.8);
		expect(share('restarted')).toBe(0);
		expect(share('partition')).toBeLessThan(0.02);
	});
});

it('the tests above produce the sample texts', () => expectExamples('Network'));
