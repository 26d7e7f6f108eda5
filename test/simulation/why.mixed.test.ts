// Diagnoses of `why` for injected process faults: crashes, stalls, restarts and misconfiguration.

import { describe, expect, it } from 'vitest';
import { Keyring } from '../../src/wire/index.ts';
import { slowIt } from '../support/slow.ts';
import { bench, kinds, untilState } from '../support/why-bench.ts';
import { expectExamples } from '../support/why-examples.ts';
import type { HostOptions } from '../support/world.ts';

describe('why, with process faults', () => {
	slowIt('blames the process or host after a crash, and lists every witness', () => {
		const rig = bench(8);
		rig.world.kill(rig.hosts[5]!);
		untilState(rig, 0, 5, 'suspect');
		const suspect = rig.why(0, 5);
		expect(suspect.deadAt).not.toBeNull();
		expect(kinds(suspect).slice(-2)).toEqual(['now', 'expected']);
		untilState(rig, 0, 5, 'dead');
		const { likely, timeline, state, next } = rig.why(0, 5);
		expect([state, likely.code]).toEqual(['dead', 'process']);
		expect(likely.text).toMatch(
			/^Likely cause: its process or host, or the network to it\. It did not answer \d members\.$/,
		);
		expect(next[0]!.command).toBe('longbow-mesh info n5');
		expect(timeline.at(-1)).toMatchObject({ kind: 'dead', title: 'dead' });
		expect(timeline.map(({ at }) => at)).toEqual(timeline.map(({ at }) => at).toSorted());
	});

	it('names this node as the only witness in a cluster of two, and collapses repeated probes', () => {
		const rig = bench(2);
		rig.world.kill(rig.hosts[1]!);
		untilState(rig, 0, 1, 'dead');
		const { likely, timeline } = rig.why(0, 1);
		expect(likely.text).toBe('Likely cause: its process or host, or the network to it. It did not answer this node.');
		expect(timeline.map(({ title }) => title.replace(/\d+/, 'N'))).toEqual([
			'last ack',
			'probe #N',
			'no helpers',
			'suspected',
			'probed again',
			'dead',
		]);
	});

	it('names a partition and a crash for each member that the lone side of a split has lost', () => {
		const rig = bench(3);
		rig.world.passes = (from, to) => from !== 'n0' && to !== 'n0';
		for (const lost of [1, 2]) untilState(rig, 0, lost, 'dead');
		for (const lost of [1, 2]) expect(rig.why(0, lost).likely.text).toMatch(/crashed, or the network is partitioned/);
	});

	it('reports refused connections as an ended process, unless a firewall has always refused them', () => {
		const crash = bench(5, {});
		crash.world.kill(crash.hosts[4]!);
		untilState(crash, 0, 4, 'dead');
		const judge = crash.hosts.findIndex(({ events }) =>
			events.some((event) => event.type === 'state' && event.why.code === 'not-refuted'),
		);
		expect(crash.why(judge, 4).likely.text).toBe(
			'Likely its process has ended: its host refuses connections to TCP 7946.',
		);

		const walled = bench(4, {});
		const rule = { packetLoss: 0, streams: false, refuses: true };
		walled.world.sim.network.impose({ ...rule, applies: (_, to) => to.name === 'n4' });
		walled.hosts.push(walled.world.add('n4'));
		walled.world.discover(walled.hosts[4]!, [walled.hosts[0]!]);
		walled.world.run(5_000);
		walled.world.stall(walled.hosts[4]!, 3_000);
		untilState(walled, 0, 4, 'suspect');
		expect(walled.why(0, 4).likely.text).toMatch(/^Likely cause: its process or host/);
	});

	it.each([
		['with', {}, /^It is silent: 5 of 6 members do not answer this node, .* Likely this node is cut off/],
		[
			'without',
			{ extensions: false },
			/^Likely cause: this node \(n0\), which suspects it, is slow or cut off itself \(.*it suspected \d members within a minute\)\.$/,
		],
	])('blames this node when it receives no packets, %s roll calls', (_, options, text) => {
		const rig = bench(6, options);
		rig.world.passes = (_, to) => to !== 'n0';
		const suspects = (): number => rig.hosts[0]!.machine.members().filter(({ state }) => state === 'suspect').length;
		rig.world.until(() => suspects() >= 4, 60_000, 'accusations');
		const victim = rig.hosts[0]!.machine.members().find(({ state }) => state === 'suspect')!;
		const { likely } = rig.why(0, victim.name);
		expect(likely.code).toBe('accuser');
		expect(likely.text).toMatch(text);
	});

	slowIt('blames the accuser when another node loses most incoming packets', () => {
		const rig = bench(12);
		rig.world.sim.network.impose({ applies: (_, to) => to.name === 'n3', packetLoss: 0.6, streams: true });
		const blamed: string[] = [];
		for (let second = 0; second < 60 && blamed.length === 0; second++) {
			rig.world.run(1_000);
			for (let m = 4; m < 12; m++)
				blamed.push(...[rig.why(0, m).likely].filter(({ code }) => code === 'accuser').map(({ text }) => text));
		}
		expect(blamed[0]).toMatch(
			/^Likely cause: n3, which suspects it, is slow or cut off itself \(it suspected \d members within a minute\)\.$/,
		);
	});

	it('reports a 3 s pause as a stall', () => {
		const rig = bench(8);
		rig.world.stall(rig.hosts[5]!, 3_000);
		untilState(rig, 0, 5, 'suspect');
		untilState(rig, 0, 5, 'alive');
		const { likely } = rig.why(0, 5);
		expect(likely).toMatchObject({ code: 'stalled' });
		expect(likely.text).toMatch(/^Likely its process stalled for about (2\.[5-9]|3\.\d|4\.\d)s\. Check CPU limits/);
		expect(rig.why(5, 5).likely).toEqual({
			code: 'self-overloaded',
			text: expect.stringMatching(
				/^This is the node that you are asking\. It is overloaded: its process stalled once in the last 10 minutes, for up to (2\.\d|3\.0)s\. Check CPU limits and long synchronous work\. It has refuted \d suspicions?\.$/,
			),
		});
		expect(kinds(rig.why(5, 5))).toContain('stall');
	});

	it('reports repeated stalls as flapping', () => {
		const rig = bench(6);
		for (let i = 0; i < 3; i++) {
			rig.world.stall(rig.hosts[5]!, 2_000);
			untilState(rig, 0, 5, 'suspect');
			untilState(rig, 0, 5, 'alive');
			rig.world.run(20_000);
		}
		const { likely } = rig.why(0, 5);
		expect(likely.code).toBe('flapping');
		expect(likely.text).toMatch(
			/^It flaps: suspected 3 times, every 2\d\.\ds on average, and refuted each time\. Likely packets are lost/,
		);
	});

	it('explains the incident at a given past time, ignoring later ones', () => {
		const rig = bench(6);
		rig.world.run(10_000);
		const stalled = (): void => {
			rig.world.stall(rig.hosts[5]!, 4_000);
			untilState(rig, 0, 5, 'suspect');
			untilState(rig, 0, 5, 'alive');
		};
		stalled();
		const told = rig.why(0, 5);
		const [suspect, alive] = ['suspect', 'alive'].map((kind) => told.timeline.find((line) => line.kind === kind)!.at);
		rig.world.run(20_000);
		for (let i = 0; i < 2; i++) {
			stalled();
			rig.world.run(20_000);
		}
		rig.world.kill(rig.hosts[5]!);
		untilState(rig, 0, 5, 'dead');
		expect(rig.why(0, 5)).toMatchObject({ state: 'dead', likely: { code: 'process' } });

		for (const at of [suspect, alive, new Date(Date.parse(alive!) + 10_000).toISOString()]) {
			const then = rig.why(0, 5, Date.parse(at!));
			expect(then).toMatchObject({ state: 'alive', likely: told.likely, probe: told.probe, deadAt: null });
			expect(then.timeline).toEqual(told.timeline);
			expect(then.asked).toEqual({
				at,
				turns: [
					{ state: 'suspect', at: suspect },
					{ state: 'alive', at: alive },
				],
			});
		}
		expect(rig.why(0, 5, Date.parse(suspect!) - 10_000)).toMatchObject({
			state: 'alive',
			likely: { code: 'healthy' },
			timeline: [],
			asked: { turns: [] },
		});
		const now = Date.parse(rig.why(0, 5).observer.at);
		const { asked, ...last } = rig.why(0, 5, now);
		expect(asked!.turns.map(({ state }) => state)).toEqual(['suspect', 'dead']);
		expect(last).toEqual(rig.why(0, 5));
	});

	it('names another process that has taken over the address', () => {
		const rig = bench(5);
		const { address } = rig.hosts[4]!;
		rig.world.kill(rig.hosts[4]!);
		const taker = rig.world.add('api-4', { address });
		rig.world.discover(taker, [rig.hosts[0]!]);
		untilState(rig, 0, 4, 'dead');
		const { likely, next } = rig.why(0, 4);
		expect(likely.code).toBe('address-taken');
		expect(likely.text).toBe(`Another process now has its address ${address.host}:7946: api-4.`);
		expect(next[0]!.command).toBe('longbow-mesh why api-4');
	});

	it('reports a restart and its time', () => {
		const rig = bench(5);
		const { address } = rig.hosts[4]!;
		rig.world.kill(rig.hosts[4]!);
		untilState(rig, 0, 4, 'dead');
		rig.world.run(3_000);
		const startedMs = Date.UTC(2020, 0, 1) + rig.world.sim.wallSeconds * 1_000;
		rig.world.discover(rig.world.add('n4', { address }), [rig.hosts[0]!]);
		untilState(rig, 0, 4, 'alive');
		const { likely } = rig.why(0, 4);
		expect(likely).toEqual({ code: 'restarted', text: `It restarted at ${new Date(startedMs).toISOString()}.` });
	});

	it('reports a member that refuted its death as temporarily unreachable', () => {
		const rig = bench(6);
		rig.world.passes = (from, to) => from !== 'n5' && to !== 'n5';
		untilState(rig, 0, 5, 'dead');
		rig.world.passes = () => true;
		untilState(rig, 0, 5, 'alive');
		expect(rig.why(0, 5).likely.code).toBe('unreachable-for-a-while');
		expect(rig.why(0, 5).likely.text).toMatch(
			/^It was unreachable for about [\d.]+s, but is alive: it refuted its death\. Likely the network was partitioned, or its process stalled\.$/,
		);
	});

	it('reports a graceful leave as no failure', () => {
		const rig = bench(4);
		rig.world.leave(rig.hosts[3]!);
		untilState(rig, 0, 3, 'left');
		expect(rig.why(0, 3).likely.text).toMatch(/^It left gracefully at \S+Z\. This is not a failure\.$/);
	});

	it('reports overload on the overloaded node, while other nodes blame its process', () => {
		const rig = bench(8);
		const [overloaded] = rig.hosts;
		// Each input takes 250 ms, more than a period.
		overloaded!.sim.costMs = 250;
		untilState(rig, 3, 0, 'suspect');
		expect(rig.why(3, 0).likely).toMatchObject({
			code: 'process',
			text: expect.stringMatching(/^Likely cause: its process or host, or the network to it\. It did not answer /),
		});
		rig.world.run(30_000);
		expect(rig.why(0, 0)).toMatchObject({
			likely: {
				code: 'self-overloaded',
				text: expect.stringMatching(
					/^This is the node that you are asking\. It is overloaded: its process stalled \d+ times in the last 10 minutes, for up to \d+ms\. Check CPU limits and long synchronous work\./,
				),
			},
			next: [{ command: 'longbow-mesh doctor --only clock' }],
		});
		expect(overloaded!.events.filter((event) => event.type === 'state' && event.to === 'suspect')).toEqual([]);
	});

	it('reports poor local health on a node that loses most packets', () => {
		const rig = bench(8);
		rig.world.sim.network.impose({
			applies: (from, to) => from.name === 'n0' || to.name === 'n0',
			packetLoss: 0.7,
			streams: true,
		});
		rig.world.until(() => rig.why(0, 0).likely.code === 'self-doubts', 30_000, 'doubts');
		expect(rig.why(0, 0).likely.text).toMatch(
			/^This is the node that you are asking\. Its local health is (Fair|Poor), \d \(worst: 7\)\. Likely cause: its own host or network, because its direct and indirect probes get no answers\./,
		);
	});

	it.each([
		[
			'wrong key',
			'key',
			{ keys: 1 },
			{ keys: 2 },
			'cannot-decrypt',
			'likely the two nodes have different keys, or one of them has none',
		],
		[
			'no key',
			'key',
			{ keys: 1 },
			{},
			'cannot-decrypt',
			'likely the two nodes have different keys, or one of them has none',
		],
		[
			'another label',
			'label',
			{ label: 'blue' },
			{ label: 'green' },
			'bad-label',
			'its label differs from that of this node',
		],
	] as const)(
		'reports rejected packets and their cause after a restart with %s',
		(_, code, right, wrong, refused, because) => {
			const rig = bench(5, { streams: false, wire: wireOf(right) });
			const { address } = rig.hosts[4]!;
			rig.world.kill(rig.hosts[4]!);
			const stranger = rig.world.add('n4', { address, wire: wireOf(wrong) });
			rig.world.discover(stranger, [rig.hosts[0]!]);
			untilState(rig, 0, 4, 'dead');
			const { likely, next } = rig.why(0, 4);
			expect(likely).toMatchObject({
				code,
				text: expect.stringMatching(
					new RegExp(
						`^It sends packets, but this node rejected \\d+ packets from ${address.host} in the last 10m \\(${refused}\\): ${because}\\.$`,
					),
				),
			});
			expect(next.at(-1)!.command).toBe('longbow-mesh doctor --only label');
		},
	);

	it('reports a protocol mismatch when the original Longbow takes over the address', () => {
		const rig = bench(5, { streams: false });
		const { address } = rig.hosts[4]!;
		rig.world.kill(rig.hosts[4]!);
		untilState(rig, 0, 4, 'dead');
		rig.world.input(rig.hosts[0]!, { type: 'packet', from: address, bytes: Uint8Array.of(1, 0, 0, 0, 0, 7, 0) });
		expect(rig.why(0, 4).likely).toEqual({
			code: 'version',
			text: `It sends packets, but this node rejected 1 packet from ${address.host} in the last 10m (original-longbow): it is a node of the original Longbow, which uses a different protocol.`,
		});
	});

	it('blames no key for an HTTP client on the host of a dead member', () => {
		const rig = bench(5, { streams: true });
		const from = { host: rig.hosts[4]!.address.host, port: 40_000 };
		rig.world.kill(rig.hosts[4]!);
		untilState(rig, 0, 4, 'dead');
		const { likely } = rig.why(0, 4);
		rig.world.input(rig.hosts[0]!, { type: 'accept', stream: 1_000_000, from });
		rig.world.input(rig.hosts[0]!, { type: 'data', stream: 1_000_000, bytes: Buffer.from('GET / HTTP/1.1\r\n') });
		expect(rig.hosts[0]!.machine.counters.rejected['unknown-type']).toBe(1);
		expect(rig.why(0, 4).likely).toEqual(likely);
	});

	it('reports rejected packets after a restart with incompatible versions', () => {
		const foreign = { streams: true, extensions: false };
		const rig = bench(5, { streams: true }, (i) => (i === 4 ? foreign : {}));
		const { address } = rig.hosts[4]!;
		rig.world.kill(rig.hosts[4]!);
		untilState(rig, 0, 4, 'dead');
		const other = rig.world.add('n4', { ...foreign, address, vsn: [1, 5, 2, 3, 3, 3] });
		rig.world.discover(other, [rig.hosts[0]!]);
		rig.world.until(() => rig.why(0, 4).likely.code === 'version', 30_000, 'the version blamed');
		expect(rig.why(0, 4).likely.text).toMatch(
			/^It sends packets, but this node rejected \d+ packets? from [\d.]+ in the last 10m \(bad-version\): it uses a protocol version that not all members support\.$/,
		);
	});

	it('reports the time and cause of death of a reaped member', () => {
		const rig = bench(6, { streams: false, tombstoneMs: 60_000 });
		rig.world.kill(rig.hosts[5]!);
		untilState(rig, 0, 5, 'dead');
		rig.world.until(() => rig.hosts[0]!.machine.member('n5') === undefined, 120_000, 'forgotten');
		expect(rig.why(0, 5)).toMatchObject({
			state: 'forgotten',
			likely: {
				code: 'forgotten',
				text: expect.stringMatching(
					/^It was declared dead at \S+Z \(not refuted in [\d.]+s, confirmed by \d\) and removed from the member list 1m\d*s? later, at \S+Z\. Likely cause: its process or host, or the network to it\. It did not answer \d members\.$/,
				),
			},
		});
	});

	it('reports a reaped member that had left as no failure', () => {
		const rig = bench(4, { streams: false, tombstoneMs: 60_000 });
		rig.world.leave(rig.hosts[3]!);
		untilState(rig, 0, 3, 'left');
		rig.world.until(() => rig.hosts[0]!.machine.member('n3') === undefined, 120_000, 'forgotten');
		expect(rig.why(0, 3).likely.text).toMatch(
			/^It left gracefully at \S+Z and was removed from the member list 1m\d*s? later, at \S+Z\. This is not a failure\.$/,
		);
	});

	it('has nothing to explain for a healthy member', () => {
		const rig = bench(4);
		expect(rig.why(0, 3)).toMatchObject({
			state: 'alive',
			likely: { code: 'healthy', text: 'Nothing to explain: it answers every probe, the last one in 2.0ms.' },
			timeline: [],
			observer: { name: 'n0', health: 0, healthMax: 7, stalls: 0, probesFailed: 0 },
		});
		expect(rig.why(0, 0).likely).toEqual({ code: 'self', text: 'This is the node that you are asking.' });
	});
});

function wireOf({
	keys,
	label,
}: {
	readonly keys?: number;
	readonly label?: string;
}): NonNullable<HostOptions['wire']> {
	return {
		...(keys !== undefined && { keyring: new Keyring([new Uint8Array(16).fill(keys)]) }),
		...(label !== undefined && { label }),
	};
}

it('the tests above produce the sample texts', () => expectExamples('Processes and configuration'));
