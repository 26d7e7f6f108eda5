// Probe scheduling, relaying of indirect pings, and piggybacked updates.
import { describe, expect, it } from 'vitest';
import { EMPTY, utf8 } from '../../src/base/index.ts';
import { INJECTOR_ADDRESS, Injector, messagesOf, NOWHERE, sentMessages } from '../support/injector.ts';
import { type Host, MachineWorld } from '../support/world.ts';

const UDP_ONLY = { streams: false } as const;
const PERIOD_MS = 200;

function complete(world: MachineWorld, count: number): Host[] {
	const hosts = world.cluster(count);
	world.until(() => world.complete, 5_000, 'complete views');
	world.run(5_000);
	return hosts;
}

/** Times at which `from` pinged the named member. */
function pingsOf(world: MachineWorld, from: Host, name: string): number[] {
	return sentMessages(world.sent, 'ping').flatMap((ping) =>
		ping.from === from && ping.fields.Node === name ? [ping.at] : [],
	);
}

function longestGap(instants: readonly number[]): number {
	return Math.max(...instants.slice(1).map((at, i) => at - instants[i]!));
}

describe('probe schedule', () => {
	it('probes the only live peer every period and skips 198 dead members', () => {
		const world = new MachineWorld(UDP_ONLY);
		const [a, b] = complete(world, 2) as [Host, Host];
		const injector = new Injector(world);
		for (let i = 0; i < 198; i++) {
			injector.alive(a, { name: `ghost${i}`, incarnation: 7, address: { ...NOWHERE, port: 1_000 + i } });
			injector.dead(a, `ghost${i}`, 7, b.name);
		}
		expect(a.machine.members().filter(({ state }) => state === 'dead')).toHaveLength(198);
		const probed = new Set<string>();
		a.machine.observer.onProbe = (name) => probed.add(name);
		world.recording = true;
		world.run(20_000);
		const pings = pingsOf(world, a, b.name);
		expect(pings.length).toBeGreaterThanOrEqual(99);
		expect(longestGap(pings)).toBeLessThanOrEqual(PERIOD_MS);
		expect([...probed]).toEqual([b.name]);
		world.kill(b);
		world.until(() => a.view.includes('n1:suspect'), 1_000, 'a crash is noticed all the same');
	});

	it('probes every member at least once in 2n - 1 periods', () => {
		const world = new MachineWorld(UDP_ONLY);
		const [a, ...others] = complete(world, 12) as [Host, ...Host[]];
		world.recording = true;
		world.run(60_000);
		for (const other of others) {
			const pings = pingsOf(world, a, other.name);
			expect(longestGap(pings)).toBeLessThanOrEqual((2 * others.length - 1) * PERIOD_MS);
			expect(pings.length).toBeGreaterThanOrEqual(25);
		}
		expect(pingsOf(world, a, a.name)).toEqual([]);
	});

	it.each([50, 200, 1_000, 5_000])('uses a configured period of %i ms', (protocolPeriodMs) => {
		const world = new MachineWorld({ ...UDP_ONLY, protocolPeriodMs, ackTimeoutMs: protocolPeriodMs / 2 });
		const [a] = complete(world, 2) as [Host];
		const before = a.machine.counters.probes;
		world.run(20 * protocolPeriodMs);
		expect(a.machine.counters.probes - before).toBe(20);
	});

	it.each([50, 1_000])('fails a probe at the end of a configured period of %i ms', (protocolPeriodMs) => {
		const world = new MachineWorld({ ...UDP_ONLY, protocolPeriodMs, ackTimeoutMs: protocolPeriodMs / 2 });
		const [a, b] = complete(world, 2) as [Host, Host];
		world.kill(b);
		world.until(() => a.view.includes('n1:suspect'), 3 * protocolPeriodMs);
		expect(a.events.at(-1)).toMatchObject({ why: { code: 'probe-failed', sentAt: world.now - protocolPeriodMs } });
	});

	it.each([20, 90])('uses a configured ack timeout of %i ms', (ackTimeoutMs) => {
		const world = new MachineWorld({ ...UDP_ONLY, ackTimeoutMs });
		const hosts = complete(world, 4);
		world.recording = true;
		world.kill(hosts[3]!);
		world.run(5_000);
		const [request] = sentMessages(world.sent, 'indirectPing');
		const ping = sentMessages(world.sent, 'ping').find(
			({ from, fields }) => from === request!.from && fields.SeqNo === request!.fields.SeqNo,
		)!;
		expect(request!.at - ping.at).toBe(ackTimeoutMs);
	});

	it('needs one ping and one ack per successful probe', () => {
		const world = new MachineWorld(UDP_ONLY);
		const hosts = complete(world, 5);
		const probes = (): number => hosts.reduce((sum, host) => sum + host.machine.counters.probes, 0);
		const before = probes();
		world.recording = true;
		world.setTags(hosts[0]!, { news: 'to carry' });
		world.run(10_000);
		const pings = sentMessages(world.sent, 'ping');
		expect(pings).toHaveLength(probes() - before);
		expect(new Set(pings.map(({ from, fields }) => `${from.name} ${fields.SeqNo}`)).size).toBe(pings.length);
		const acks = sentMessages(world.sent, 'ackResp').length;
		expect(Math.abs(acks - pings.length)).toBeLessThanOrEqual(hosts.length);
	});

	it('is not blocked by an unresponsive target', () => {
		const world = new MachineWorld(UDP_ONLY);
		const hosts = complete(world, 6);
		world.kill(hosts[5]!);
		const before = hosts.map((host) => host.machine.counters.probes);
		world.run(3_000);
		hosts.slice(0, 5).forEach((host, i) => {
			expect(host.machine.counters.probeAnswers.none).toBeGreaterThan(0);
			expect(host.machine.counters.probes - before[i]!).toBeGreaterThanOrEqual(14);
		});
	});

	it('answers pings while a probe is pending', () => {
		const world = new MachineWorld(UDP_ONLY);
		const node = world.add('node');
		const injector = new Injector(world);
		injector.alive(node, { name: 'silent', incarnation: 7 });
		world.recording = true;
		world.until(() => pingsOf(world, node, 'silent').length === 1, 1_000, 'a probe');
		injector.send(node, (packet) => packet.ping(99, utf8('node'), undefined));
		const [ack] = sentMessages(world.sent, 'ackResp');
		expect(ack).toMatchObject({ at: world.now, to: INJECTOR_ADDRESS, fields: { SeqNo: 99 } });
	});
});

describe('indirect probes', () => {
	const ALICE = { host: '10.66.0.1', port: 7_946 };
	const BOB = { host: '10.66.0.2', port: 7_946 };

	/** A helper node with two fake members, whose packets the test injects. */
	function helper(): { world: MachineWorld; node: Host; injector: Injector; lastPing: (name: string) => number } {
		const world = new MachineWorld(UDP_ONLY);
		const node = world.add('helper');
		const injector = new Injector(world);
		for (const name of ['x', 'y']) injector.alive(node, { name, incarnation: 7 });
		world.recording = true;
		const lastPing = (name: string): number =>
			sentMessages(world.sent, 'ping').findLast(({ fields }) => fields.Node === name)!.fields.SeqNo as number;
		return { world, node, injector, lastPing };
	}

	it('two requesters with the same sequence number each receive only their own response', () => {
		const { world, node, injector, lastPing } = helper();
		for (const [from, name] of [
			[ALICE, 'x'],
			[BOB, 'y'],
		] as const) {
			injector.send(node, (packet) => packet.indirectPing(5, injector.identity({ name }), true), from);
		}
		const [toX, toY] = [lastPing('x'), lastPing('y')];
		expect(toX).not.toBe(toY);
		injector.send(node, (packet) => packet.ack(toY, undefined, undefined), NOWHERE);
		world.run(300);
		const to = (type: string): unknown[] => sentMessages(world.sent, type).map((each) => [each.to, each.fields.SeqNo]);
		expect(to('ackResp')).toEqual([[BOB, 5]]);
		expect(to('nackResp')).toEqual([[ALICE, 5]]);
	});

	it("a relayed ack does not complete the helper's own probe with the same sequence number", () => {
		const { world, node, injector, lastPing } = helper();
		const ownProbes = (): number => node.machine.counters.probes;
		world.until(() => ownProbes() === 1, 1_000, 'a probe of its own');
		const probed = sentMessages(world.sent, 'ping')[0]!.fields;
		const other = probed.Node === 'x' ? 'y' : 'x';
		const colliding = probed.SeqNo as number;
		injector.send(node, (packet) => packet.indirectPing(colliding, injector.identity({ name: other }), true), ALICE);
		injector.send(node, (packet) => packet.ack(lastPing(other), undefined, undefined), NOWHERE);
		const answers = sentMessages(world.sent, 'ackResp');
		expect(answers.map((each) => [each.to, each.fields.SeqNo])).toEqual([[ALICE, colliding]]);
		world.until(() => node.machine.member(probed.Node as string)!.state === 'suspect', 400, 'its own verdict');
	});

	it('an ack with an unknown sequence number is ignored, and each process starts at a random number', () => {
		const { world, node, injector } = helper();
		world.until(() => node.machine.counters.probes === 1, 1_000);
		const probed = sentMessages(world.sent, 'ping')[0]!.fields;
		for (const seqNo of [0, 1, 2, (probed.SeqNo as number) - 1, (probed.SeqNo as number) + 1]) {
			injector.send(node, (packet) => packet.ack(seqNo >>> 0, undefined, undefined), NOWHERE);
		}
		world.until(() => node.machine.member(probed.Node as string)!.state === 'suspect', 400, 'the verdict');
		const sequenceNumbers = [1, 2, 3].map((seed) => {
			const again = new MachineWorld({ ...UDP_ONLY, seed });
			const [a] = complete(again, 2) as [Host];
			again.recording = true;
			again.run(300);
			return pingsOf(again, a, 'n1').length > 0 && sentMessages(again.sent, 'ping')[0]!.fields.SeqNo;
		});
		expect(new Set(sequenceNumbers).size).toBe(3);
	});

	it('a helper sends its nack before the probe of the requester ends', () => {
		const world = new MachineWorld(UDP_ONLY);
		const hosts = complete(world, 6);
		world.recording = true;
		world.kill(hosts[5]!);
		world.until(() => hosts.slice(0, 5).every((host) => host.view.includes('n5:suspect')), 5_000);
		const first = hosts.flatMap((host) =>
			host.events.flatMap((event) => (event.type === 'state' && event.why.code === 'probe-failed' ? [event.why] : [])),
		)[0]!;
		expect(first).toMatchObject({ nacks: 3, helpers: { length: 3 } });
		for (const nack of sentMessages(world.sent, 'nackResp')) {
			const request = sentMessages(world.sent, 'indirectPing').findLast(({ at }) => at < nack.at)!;
			expect(nack.at - request.at).toBeLessThanOrEqual(100 - 2 * world.latencyMs);
		}
	});

	it('a target that is not the IP address of a known member is neither resolved nor pinged', () => {
		const { world, node, injector } = helper();
		const target = injector.identity({ name: 'x' });
		const host = utf8('metadata.example');
		expect(host).toHaveLength(16);
		const forged = [utf8('evil.example'), host, Uint8Array.of(10, 0, 0, 9), EMPTY];
		for (const addressBytes of forged) {
			injector.send(node, (packet) => packet.indirectPing(5, { ...target, addressBytes }, true), ALICE);
		}
		expect(world.sent).toEqual([]);
		expect(node.machine.counters.rejected['unknown-member']).toBe(forged.length);
	});
});

describe('piggybacking', () => {
	it('adds updates to acks as well as pings', () => {
		const world = new MachineWorld(UDP_ONLY);
		const node = world.add('node');
		const injector = new Injector(world);
		injector.alive(node, { name: 'member', incarnation: 7 });
		world.setTags(node, { role: 'db' });
		world.recording = true;
		injector.send(node, (packet) => packet.ping(1, utf8('node'), undefined));
		const answer = messagesOf(world.sent[0]!.bytes);
		expect(answer.map(({ type }) => type)).toEqual(['ackResp', 'alive', 'alive']);
		const incarnation = node.machine.self.incarnation;
		expect(answer.map(({ fields }) => [fields.Node, fields.Incarnation])).toContainEqual(['node', incarnation]);
	});

	it('delivers an update within one period when gossip packets are disabled', () => {
		const world = new MachineWorld({ ...UDP_ONLY, gossipNodes: 0 });
		const [a, b] = complete(world, 2) as [Host, Host];
		world.setTags(b, { role: 'db' });
		world.recording = true;
		world.until(() => a.machine.member('n1')!.tags.role === 'db', PERIOD_MS + 2);
		expect(world.sent.filter(({ from }) => from === b).length).toBeLessThanOrEqual(2);
	});

	it('sends the least transmitted updates first', () => {
		const world = new MachineWorld(UDP_ONLY);
		const node = world.add('node');
		const injector = new Injector(world);
		world.recording = true;
		const piggybacked = (): unknown[] => {
			injector.send(node, (packet) => packet.ping(1, utf8('node'), undefined));
			return messagesOf(world.sent.at(-1)!.bytes).flatMap(({ type, fields }) =>
				type === 'alive' ? [fields.Node] : [],
			);
		};
		for (const name of ['a', 'b', 'c', 'd']) injector.alive(node, { name, incarnation: 7 });
		expect(piggybacked()).toEqual(['node', 'a', 'b', 'c', 'd']);
		injector.alive(node, { name: 'fresh', incarnation: 7 });
		expect(piggybacked()[0]).toBe('fresh');
	});

	it('adds the suspicion to a ping to the suspect', () => {
		const world = new MachineWorld(UDP_ONLY);
		// Without helpers all pings are probes.
		const hosts = complete(world, 2);
		world.passes = (from) => from !== 'n1';
		world.until(() => hosts[0]!.view.includes('n1:suspect'), 3_000);
		world.recording = true;
		world.until(() => pingsOf(world, hosts[0]!, 'n1').length > 0, 3_000);
		const ping = sentMessages(world.sent, 'ping').find(
			({ from, fields }) => from === hosts[0] && fields.Node === 'n1',
		)!;
		expect(messagesOf(ping.bytes)).toContainEqual(
			expect.objectContaining({ type: 'suspect', fields: expect.objectContaining({ Node: 'n1' }) }),
		);
	});
});
