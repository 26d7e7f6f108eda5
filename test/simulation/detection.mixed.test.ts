// Failure detection in simulated clusters: probe schedule, indirect probes, Lifeguard and packet loss.
import { describe, expect, it } from 'vitest';
import { formatAddress, randomBelow, seededRandom } from '../../src/base/index.ts';
import { Injector, messagesOf, sentMessages } from '../support/injector.ts';
import { casesOfSuite, slowIt } from '../support/slow.ts';
import { type Host, MachineWorld } from '../support/world.ts';

const UDP_ONLY = { streams: false } as const;
const PERIOD_MS = 200;
const ACK_TIMEOUT_MS = 100;

/** A converged cluster with no updates in flight. */
function settled(count: number, seed = 1, options: { loss?: number } = {}): { world: MachineWorld; hosts: Host[] } {
	const world = new MachineWorld({ ...UDP_ONLY, seed });
	const hosts = world.cluster(count);
	world.until(() => world.complete, 5_000, 'complete views');
	world.run(5_000);
	world.loss = options.loss ?? 0;
	return { world, hosts };
}

function deaths(world: MachineWorld): string[] {
	return [...world.hosts.values()].flatMap((host) =>
		host.events.flatMap((event) =>
			event.type === 'state' && event.to === 'dead' ? [`${event.member.name} at ${host.name}`] : [],
		),
	);
}

/** Kills the member and returns the time until the first suspicion. */
function timeToSuspicion(world: MachineWorld, victim: Host): number {
	world.kill(victim);
	const isSuspect = (host: Host): boolean => host.machine.member(victim.name)?.state === 'suspect';
	return world.until(() => [...world.hosts.values()].some(isSuspect), 20_000, 'a suspicion');
}

function median(values: readonly number[]): number {
	return values.toSorted((a, b) => a - b)[values.length >> 1]!;
}

describe('probing', () => {
	it('each node pings one member every protocol period', () => {
		const count = 10;
		const { world, hosts } = settled(count);
		world.recording = true;
		world.run(60 * PERIOD_MS);
		const pings = sentMessages(world.sent, 'ping');
		for (const host of hosts) {
			const sent = pings.filter(({ from }) => from === host);
			expect(sent).toHaveLength(60);
			for (let i = 1; i < sent.length; i++) expect(sent[i]!.at - sent[i - 1]!.at).toBe(PERIOD_MS);
			for (const other of hosts) {
				if (other === host) continue;
				const rounds = sent.flatMap(({ fields }, i) => (fields.Node === other.name ? [i] : []));
				const gaps = rounds.map((round, i) => round - (rounds[i - 1] ?? -1));
				expect(Math.max(...gaps, 60 - rounds.at(-1)!)).toBeLessThanOrEqual(2 * count - 1);
			}
		}
		expect(sentMessages(world.sent, 'ackResp')).toHaveLength(pings.length);
		expect(sentMessages(world.sent, 'indirectPing')).toEqual([]);
	});

	it('sends indirect pings after ackTimeout, and a relayed ack keeps the member alive', () => {
		const { world, hosts } = settled(8);
		const [prober, target] = hosts as [Host, Host];
		world.passes = (from, to) => !(from === prober.name && to === target.name);
		world.recording = true;
		world.run(10_000);
		const pings = sentMessages(world.sent, 'ping').filter(
			({ from, fields }) => from === prober && fields.Node === target.name,
		);
		const requests = sentMessages(world.sent, 'indirectPing').filter(({ from }) => from === prober);
		const asks = (seqNo: unknown) => requests.filter(({ fields }) => fields.SeqNo === seqNo);
		const probes = pings.filter(({ fields }) => asks(fields.SeqNo).length > 0);
		expect(probes.length).toBeGreaterThan(3);
		for (const probe of probes) {
			const asked = asks(probe.fields.SeqNo);
			expect(asked.map(({ at }) => at - probe.at)).toEqual([ACK_TIMEOUT_MS, ACK_TIMEOUT_MS, ACK_TIMEOUT_MS]);
			const helpers = asked.map(({ to }) => formatAddress(to));
			expect(new Set(helpers).size).toBe(3);
			expect(helpers).not.toContain(formatAddress(target.address));
			expect(helpers).not.toContain(formatAddress(prober.address));
		}
		expect(hosts.flatMap((host) => host.states(target.name))).not.toContain('alive>suspect');
		expect(prober.machine.health).toBe(0);
	});

	it('repeats an unanswered ping at half and full ackTimeout, each with a new sequence number', () => {
		const { world, hosts } = settled(2);
		const [prober, target] = hosts as [Host, Host];
		world.recording = true;
		world.kill(target);
		world.until(() => prober.view.includes(`${target.name}:suspect`), 1_000);
		const pings = sentMessages(world.sent, 'ping').filter(({ from }) => from === prober);
		const verdictAt = prober.events.at(-1)!.at;
		const [first, second, third] = pings.filter(({ at }) => at >= verdictAt - PERIOD_MS && at < verdictAt);
		expect([second!.at - first!.at, third!.at - first!.at]).toEqual([ACK_TIMEOUT_MS / 2, ACK_TIMEOUT_MS]);
		expect(new Set(pings.map(({ fields }) => fields.SeqNo)).size).toBe(pings.length);
	});

	it('completes a probe on the ack of a repeated ping, and measures the RTT of that ping', () => {
		const { world, hosts } = settled(2);
		const [prober, target] = hosts as [Host, Host];
		const probes = prober.machine.counters.probes;
		let lost = 0;
		// Drop the first ping of a probe.
		world.passes = (from) => from !== prober.name || prober.machine.counters.probes === probes || lost++ > 0;
		world.until(() => prober.machine.counters.probes > probes + 1, 1_000);
		expect(lost).toBeGreaterThan(1);
		expect(prober.machine.counters.probeAnswers.none).toBe(0);
		expect(prober.machine.rttMs(target.name)!).toBeLessThan(ACK_TIMEOUT_MS / 2);
	});

	it('sends no indirect pings in a cluster of two', () => {
		const { world, hosts } = settled(2);
		world.recording = true;
		world.kill(hosts[1]!);
		world.run(1_000);
		expect(hosts[0]!.view).toBe('n0:alive n1:suspect');
		expect(sentMessages(world.sent, 'indirectPing')).toEqual([]);
	});

	it('ignores a failed probe if the member raised its incarnation meanwhile', () => {
		const { world, hosts } = settled(2);
		const [judge, target] = hosts as [Host, Host];
		world.passes = (_from, to) => to !== target.name;
		world.recording = true;
		const probesTarget = (): boolean =>
			sentMessages(world.sent, 'ping').some(({ from, fields }) => from === judge && fields.Node === target.name);
		world.until(probesTarget, 1_000, 'a probe of the target');
		const { name, address, incarnation } = target.machine.self;
		new Injector(world).alive(judge, { name, address, incarnation: incarnation + 1 });
		const failed = judge.machine.counters.probeAnswers.none;
		world.until(() => judge.machine.counters.probeAnswers.none > failed, PERIOD_MS, 'the verdict');
		expect(judge.states(name)).not.toContain('alive>suspect');
	});
});

describe('Lifeguard §IV-A: local health', () => {
	it('a helper sends a nack after 0.8 × ackTimeout, before the probe ends', () => {
		const { world, hosts } = settled(8);
		const victim = hosts[3]!;
		world.recording = true;
		world.kill(victim);
		world.run(5_000);
		const asked = sentMessages(world.sent, 'indirectPing').filter(({ at }) => at < world.now - PERIOD_MS);
		const nacks = sentMessages(world.sent, 'nackResp');
		expect(asked.length).toBeGreaterThanOrEqual(3);
		for (const { at, fields, from, to } of asked) {
			const answer = nacks.find(
				(nack) => nack.fields.SeqNo === fields.SeqNo && formatAddress(nack.from.address) === formatAddress(to),
			);
			expect(answer).toMatchObject({ to: from.address, at: at + world.latencyMs + 0.8 * ACK_TIMEOUT_MS });
		}
		for (const host of world.hosts.values()) expect(host.machine.health).toBe(0);
	});

	it('missing nacks worsen local health and lengthen the probe interval', () => {
		// In a larger cluster, a roll call would leave it without helpers.
		const { world, hosts } = settled(6);
		const deaf = hosts[2]!;
		world.passes = (_, to) => to !== deaf.name;
		world.recording = true;
		world.run(4_000);
		const scores = deaf.events.flatMap((event) => (event.type === 'health' ? [event.to] : []));
		expect(scores).toEqual([3, 6, 7]);
		// The indirect pings of one probe are sent at the same instant.
		const asked = [
			...new Set(sentMessages(world.sent, 'indirectPing').flatMap(({ from, at }) => (from === deaf ? [at] : []))),
		];
		const windows = asked.slice(1).map((at, i) => at - asked[i]!);
		expect(windows).toEqual([PERIOD_MS, 4 * PERIOD_MS, 7 * PERIOD_MS]);
		world.passes = () => true;
		world.until(() => deaf.machine.health === 0, 20_000, 'trust in itself');
	});
});

describe('suspicion', () => {
	it('Lifeguard §IV-C: a ping to a suspect carries the suspicion, and the ack carries the refutation', () => {
		const { world, hosts } = settled(2);
		const [observer, mute] = hosts as [Host, Host];
		world.passes = (from) => from !== mute.name;
		world.until(() => observer.view.includes(`${mute.name}:suspect`), 1_000);
		world.recording = true;
		world.run(2_000);
		const pings = world.sent.filter(
			({ from, bytes }) => from === observer && messagesOf(bytes).at(-1)?.type === 'ping',
		);
		expect(pings.length).toBeGreaterThan(0);
		for (const { bytes } of pings) {
			expect(messagesOf(bytes)[0]).toMatchObject({ type: 'suspect', fields: { Node: mute.name, From: observer.name } });
		}
		// The suspect's replies were dropped. It resends the same refutation instead of creating a new one.
		expect(mute.machine.counters.refutations).toBe(1);
		const before = sentMessages(world.sent, 'ping').filter(({ from }) => from === observer).length;
		world.passes = () => true;
		world.until(() => world.complete, 2_000, 'the refutation');
		const after = sentMessages(world.sent, 'ping').filter(({ from }) => from === observer).length;
		expect(after - before).toBeLessThanOrEqual(2);
	});

	it.each([2, 3, 4, 5, 10])(
		'in a cluster of %i, a crashed member is declared dead 5 to 6 s after the first suspicion',
		(count) => {
			const { world, hosts } = settled(count, count);
			const [victim, ...rest] = hosts as [Host, ...Host[]];
			world.kill(victim);
			world.until(() => rest.some((host) => host.view.includes('n0:suspect')), 2 * count * PERIOD_MS, 'a suspicion');
			const suspectedAt = world.now;
			world.until(() => rest.some((host) => host.view.includes('n0:dead')), 8_000, 'a death');
			expect(world.now - suspectedAt).toBeGreaterThanOrEqual(5_000);
			expect(world.now - suspectedAt).toBeLessThan(6_000);
			world.until(() => rest.every((host) => host.view.includes('n0:dead')), 1_500, 'its death everywhere');
		},
	);
});

describe('memberlist peers', () => {
	it('receive SourceNode in direct and indirect pings, since some require it', () => {
		const world = new MachineWorld({ streams: true });
		const own = world.cluster(2);
		const [helper, victim] = [world.add('f0', { extensions: false }), world.add('f1', { extensions: false })];
		for (const foreign of [helper, victim]) world.discover(foreign, [own[0]!]);
		world.until(() => world.complete, 5_000, 'complete views');
		world.recording = true;
		world.kill(victim);
		world.run(3_000);
		world.leave(own[0]!);
		world.run(1_000);
		const foreign = new Set([helper.address.host, victim.address.host]);
		const pings = [...sentMessages(world.sent, 'ping'), ...sentMessages(world.sent, 'indirectPing')];
		const named = pings.filter(({ from, fields }) => own.includes(from) && fields.Node !== '');
		for (const { from, to, fields } of named) expect(fields.SourceNode).toBe(foreign.has(to.host) ? from.name : '');
		expect(named.some(({ to, fields }) => to.host === helper.address.host && 'Nack' in fields)).toBe(true);
	});

	it('survive a 2 s pause, although the local protocol period is shorter than theirs', () => {
		const auto = { streams: true, suspicionTimeoutMs: 'auto' } as const;
		const world = new MachineWorld({ ...auto, seed: 5 });
		const own = world.cluster(2);
		const foreign = world.add('f', { extensions: false, protocolPeriodMs: 1_000, ackTimeoutMs: 500 });
		world.discover(foreign, [own[0]!]);
		world.until(() => world.complete, 5_000, 'complete views');
		world.run(5_000);
		for (let pause = 0; pause < 5; pause++) {
			world.stall(foreign, 2_000);
			world.run(10_000);
		}
		expect(own.every((host) => host.states('f').includes('alive>suspect'))).toBe(true);
		expect(deaths(world)).toEqual([]);
		world.kill(foreign);
		world.until(() => own.every((host) => host.view.includes('f:dead')), 8_000, 'its real death');
	});
});

describe('a bad network', () => {
	// Measured over 56 seeds, per run: about 13,000 suspicions across all views, 800 refutations and no death. Seeds 3
	// and 9 each cause a death unless the ack to a ping with a suspicion carries the refutation.
	it.each(casesOfSuite([3, 1, 9]))(
		'20 nodes that lose one packet in five for 120 s declare no member dead (seed %i)',
		(seed) => {
			const { world } = settled(20, seed, { loss: 0.2 });
			world.run(120_000);
			expect(deaths(world)).toEqual([]);
			const suspicions = [...world.hosts.values()].flatMap((host) =>
				host.events.filter((event) => event.type === 'state' && event.to === 'suspect'),
			);
			expect(suspicions.length).toBeGreaterThan(1_000);
			world.loss = 0;
			world.until(() => world.complete, 5_000, 'everybody alive everywhere');
		},
	);

	it('a crash in a cluster of 10 is noticed in under 1 s typically', () => {
		const took = Array.from({ length: 30 }, (_, seed) => {
			const { world, hosts } = settled(10, seed);
			world.run(randomBelow(seededRandom(seed), PERIOD_MS));
			return timeToSuspicion(world, hosts[seed % 10]!);
		});
		expect(median(took)).toBeLessThan(1_000);
	});

	slowIt('crashes in a cluster of 50 are noticed in under 1 s typically', () => {
		const { world, hosts } = settled(50);
		const took = hosts.slice(0, 11).map((victim) => timeToSuspicion(world, victim));
		expect(median(took)).toBeLessThan(1_000);
	});

	it.each([
		[0, 1_000],
		[0.1, 2_000],
	])('a tag change reaches all 50 members at a loss rate of %f within %i ms', (loss, within) => {
		const { world, hosts } = settled(50, 3, { loss });
		world.setTags(hosts[17]!, { role: 'new' });
		const know = (host: Host): boolean => host.machine.member('n17')!.tags.role === 'new';
		world.until(() => hosts.every(know), within, 'the new tags everywhere');
	});
});
