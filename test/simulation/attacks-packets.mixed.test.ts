// Attacks through UDP packets: decompression bombs, nesting, spoofing, replay and reflection.
import { describe, expect, it } from 'vitest';
import { ipBytes, utf8 } from '../../src/base/index.ts';
import type { MeshEvent } from '../../src/swim/index.ts';
import { Keyring, WIRE_LIMITS } from '../../src/wire/index.ts';
import { Injector, NOWHERE, sentMessages } from '../support/injector.ts';
import { slowIt } from '../support/slow.ts';
import { type Host, MachineWorld } from '../support/world.ts';

const UDP_ONLY = { streams: false } as const;
const KEY = new Uint8Array(32).fill(7);

function mesh(count: number, options = {}): { world: MachineWorld; hosts: Host[]; node: Host; injector: Injector } {
	const world = new MachineWorld({ ...UDP_ONLY, ...options });
	const hosts = world.cluster(count);
	world.until(() => world.complete, 5_000, 'complete views');
	world.run(2_000);
	return { world, hosts, node: hosts[0]!, injector: new Injector(world) };
}

function codes(events: readonly MeshEvent[]): Set<string> {
	return new Set(events.flatMap((event) => (event.type === 'rejected' ? [event.code] : [])));
}

/** The views of all nodes, without timestamps. */
function views(world: MachineWorld): unknown {
	return [...world.hosts.values()].map(({ machine }) =>
		machine.members().map(({ name, state, incarnation, address, tags }) => [name, state, incarnation, address, tags]),
	);
}

describe('attack: decompression bomb of 13 bytes', () => {
	// Each packet has a length prefix of up to 4 GiB.
	it.each([
		['compressed bytes', '0981a3427566dbffffffff6161'],
		['compressed binary', '0981a3427566c6ffffffff6161'],
		['map entries', '09dfffffffffa342756661616161'.slice(0, 26)],
		['a name', '0081a44e6f6465dbffffffff61'],
		['nested entries', '0081a16bddffffffffddffffff'],
		['an extension', '0081a16bc9ffffffff01616161'],
	])('an oversized length for %s is rejected without a large allocation', (_what, hex) => {
		const { node, injector } = mesh(1);
		const bytes = new Uint8Array(Buffer.from(hex, 'hex'));
		expect(bytes).toHaveLength(13);
		const before = process.memoryUsage().arrayBuffers;
		injector.deliver(node, bytes);
		expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(2 ** 20);
		expect(codes(node.events).size).toBe(1);
	});
});

describe('attack: compound nesting', () => {
	const compound = (parts: readonly Uint8Array[]): Uint8Array => {
		const lengths = parts.flatMap(({ length }) => [length >> 8, length & 255]);
		return Uint8Array.of(7, parts.length, ...lengths, ...parts.flatMap((part) => [...part]));
	};

	it('is rejected beyond eight levels', () => {
		const { node, injector, world } = mesh(1);
		world.recording = true;
		const nested = (depth: number): Uint8Array => {
			let bytes: Uint8Array = Uint8Array.from(Buffer.from('0081a55365714e6f01', 'hex'));
			for (let i = 0; i < depth; i++) bytes = compound([bytes]);
			return bytes;
		};
		injector.deliver(node, nested(8));
		expect(sentMessages(world.sent, 'ackResp')).toHaveLength(1);
		for (const depth of [9, 100, 300]) injector.deliver(node, nested(depth));
		expect(sentMessages(world.sent, 'ackResp')).toHaveLength(1);
		expect(node.machine.counters.rejected).toEqual({ 'too-deep': 3 });
	});

	it('is limited to 512 parts, and parsing stops after 16 invalid ones', () => {
		const { node, world } = mesh(1);
		const injector = new Injector(world, { packetBytes: 60_000, compress: true });
		// 100 compounds of 126 parts each, 12,600 parts that compress to a few hundred bytes.
		const many = (part: Uint8Array): Uint8Array => {
			const compounds = compound(Array.from({ length: 126 }, () => part));
			const bytes = injector.packet((packet) => {
				for (let i = 0; i < 100; i++) packet.message(compounds);
			});
			expect(bytes.length).toBeLessThan(1_400);
			return bytes;
		};
		injector.deliver(node, many(new Uint8Array(0)));
		expect(node.machine.counters.rejected).toEqual({ empty: 17 });
		// Valid parts: unsolicited nacks.
		injector.deliver(node, many(Uint8Array.of(11, 0x80)));
		expect(node.machine.counters.rejected).toEqual({ empty: 17, 'too-many': 1 });
		expect(WIRE_LIMITS.parts).toBe(512);
	});

	it('shares one decompression limit among all parts of a packet', () => {
		const { node, world } = mesh(1);
		const injector = new Injector(world, { packetBytes: 2 ** 20, compress: true });
		const third = new Uint8Array(Math.floor(WIRE_LIMITS.packetMessageBytes / 3) - 100);
		const part = injector.packet((packet) => packet.message(injector.codec.user(third)));
		const tooLargeAfter = (count: number): number | undefined => {
			injector.deliver(node, compound(Array.from({ length: count }, () => part)));
			return node.machine.counters.rejected['too-large'];
		};
		expect([3, 3, 5].map(tooLargeAfter)).toEqual([undefined, undefined, 2]);
	});
});

describe('attack: spoofed member updates', () => {
	it('a spoofed death is refuted, and gone from every view within a second', () => {
		const { world, hosts, node, injector } = mesh(5);
		const { incarnation } = hosts[1]!.machine.self;
		injector.dead(node, 'n1', incarnation, 'n2');
		expect(node.machine.member('n1')?.state).toBe('dead');
		world.until(() => world.complete, 1_000, 'n1 alive in every view');
		world.run(10_000);
		expect(world.complete).toBe(true);
		expect(hosts[1]!.machine.self.incarnation).toBe(incarnation + 1);
	});

	it('a spoofed leave is refuted', () => {
		const { world, hosts, node, injector } = mesh(5);
		injector.dead(node, 'n1', hosts[1]!.machine.self.incarnation, 'n1');
		world.until(() => world.complete, 2_000, 'n1 alive in every view');
	});

	it('an unencrypted update is rejected by an encrypted cluster', () => {
		const { world, hosts, node, injector } = mesh(3, { wire: { keyring: new Keyring([KEY]) } });
		const before = views(world);
		const events = node.events.length;
		injector.dead(node, 'n1', hosts[1]!.machine.self.incarnation, 'n2');
		expect(codes(node.events.slice(events))).toEqual(new Set(['cannot-decrypt']));
		world.run(10_000);
		expect(views(world)).toEqual(before);
	});

	it.each(['n1', 'n0', 'somebody new'])('updates about %s at incarnation 2³² - 1 are rejected', (name) => {
		const { world, node, injector } = mesh(3);
		const before = views(world);
		injector.alive(node, { name, incarnation: 2 ** 32 - 1 });
		injector.suspect(node, name, 2 ** 32 - 1, 'n2');
		injector.dead(node, name, 2 ** 32 - 1, 'n2');
		expect(node.machine.counters.rejected['bad-incarnation']).toBe(3);
		world.run(5_000);
		expect(views(world)).toEqual(before);
	});

	it('a member can refute a death at the highest accepted incarnation', () => {
		const { world, hosts, node, injector } = mesh(5);
		const highest = hosts[1]!.machine.self.incarnation + 2 ** 30 - 100;
		injector.dead(node, 'n1', highest, 'n2');
		expect(node.machine.member('n1')?.state).toBe('dead');
		world.until(() => world.complete, 2_000, 'n1 alive in every view');
		expect(hosts[1]!.machine.self.incarnation).toBe(highest + 1);
	});
});

describe('attack: replayed packets', () => {
	/** Records all packets of a cluster in which members join, change tags, die and leave. */
	function recorded(wire: { keyring?: Keyring }): { world: MachineWorld; hosts: Host[] } {
		const world = new MachineWorld({ ...UDP_ONLY, wire });
		world.recording = true;
		const hosts = world.cluster(6);
		world.until(() => world.complete, 5_000);
		world.setTags(hosts[1]!, { role: 'first' });
		world.run(2_000);
		world.setTags(hosts[1]!, { role: 'second' });
		world.leave(hosts[4]!);
		world.kill(hosts[5]!);
		world.run(40_000);
		world.recording = false;
		return { world, hosts };
	}

	slowIt.each([
		['unencrypted', {}],
		['encrypted', { keyring: new Keyring([KEY]) }],
	])('an old packet changes nothing, %s', (_how, wire) => {
		const { world, hosts } = recorded(wire);
		const before = views(world);
		const steps = hosts.map(({ events }) => events.filter(({ type }) => type === 'state').length);
		const packets = world.sent.splice(0);
		expect(packets.length).toBeGreaterThan(2_000);
		const running = [...world.hosts.values()];
		for (let i = 0; i < 4_000; i++) {
			// Replay in scrambled order, to each node in turn, from the original source address.
			const { from, bytes } = packets[(i * 7_919) % packets.length]!;
			world.input(running[i % running.length]!, { type: 'packet', from: from.address, bytes });
			if (i % 50 === 0) world.run(20);
		}
		world.run(10_000);
		expect(views(world)).toEqual(before);
		expect(hosts.map(({ events }) => events.filter(({ type }) => type === 'state').length)).toEqual(steps);
	});
});

describe('attack: reflection', () => {
	const VICTIM = { host: '10.77.0.1', port: 53 } as const;

	function toVictim(world: MachineWorld): number {
		return world.sent.filter(({ to }) => to.host === VICTIM.host).reduce((sum, { bytes }) => sum + bytes.length, 0);
	}

	it('indirect pings go only to known members at their known addresses, at a bounded rate', () => {
		const { world, node, injector } = mesh(3);
		world.recording = true;
		const ask = (name: string, address = NOWHERE): void =>
			injector.send(node, (packet) => packet.indirectPing(1, injector.identity({ name, address }), false));
		ask('nobody', VICTIM);
		ask('n1', VICTIM);
		expect(world.sent).toEqual([]);
		expect(node.machine.counters.rejected['unknown-member']).toBe(2);
		for (let i = 0; i < 10_000; i++) ask('n1', world.hosts.get('n1')!.address);
		const { relays, relaysPerSecond } = node.machine.config.limits;
		expect(sentMessages(world.sent, 'ping').length).toBeLessThanOrEqual(Math.min(relays, relaysPerSecond));
	});

	it('a spoofed reply address receives no more bytes than the attacker sent', () => {
		const { world, node, injector, hosts } = mesh(3);
		// Queue updates that would be piggybacked on every ack.
		for (let i = 0; i < 50; i++) injector.alive(node, { name: `x${i}`, incarnation: 9, tags: { t: 'x'.repeat(400) } });
		world.recording = true;
		const { bytes: addr } = { bytes: ipBytes(VICTIM.host)! };
		const source = [0xaa, ...utf8('SourceAddr'), 0xa4, ...addr, 0xaa, ...utf8('SourcePort'), VICTIM.port];
		const ping = Uint8Array.of(0, 0x83, 0xa5, ...utf8('SeqNo'), 7, ...source);
		for (let i = 0; i < 100; i++) injector.deliver(node, ping);
		expect(toVictim(world)).toBeGreaterThan(0);
		expect(toVictim(world)).toBeLessThanOrEqual(100 * ping.length);
		// An ack to the packet's real source does carry the updates.
		world.input(node, {
			type: 'packet',
			from: hosts[1]!.address,
			bytes: Uint8Array.of(0, 0x81, 0xa5, ...utf8('SeqNo'), 7),
		});
		expect(sentMessages(world.sent, 'alive').length).toBeGreaterThan(0);
	});

	it('a state transfer amplifies spoofed traffic at most threefold', () => {
		const { world, node, injector, hosts } = mesh(3);
		for (let i = 0; i < 400; i++) injector.alive(node, { name: `x${i}`, incarnation: 9, tags: { t: 'x'.repeat(400) } });
		const { digest } = node.machine;
		expect(digest).toBeDefined();
		world.recording = true;
		let sent = 0;
		const spoofed = (bytes: Uint8Array): void => {
			sent += bytes.length;
			world.input(node, { type: 'packet', from: VICTIM, bytes });
		};
		// The bucket checksums of an empty view.
		const request = (nonce: number): Uint8Array =>
			injector.packet((packet) => packet.syncRequest(nonce, 0, new Uint32Array(256)));
		for (let nonce = 1; nonce <= 50; nonce++) spoofed(request(nonce));
		expect(toVictim(world)).toBeGreaterThan(sent);
		expect(toVictim(world)).toBeLessThanOrEqual(3 * sent);
		// Stale records in a running transfer make the node reply with its newer ones.
		const stale = (nonce: number): Uint8Array =>
			injector.packet((packet) => {
				packet.syncPage(nonce, new Uint8Array(16));
				for (let i = 0; i < 100; i++) {
					const identity = injector.identity({ name: `x${i}` });
					if (!packet.record([injector.codec.alive(identity, 1)])) break;
				}
				packet.endPage({ end: true, push: true });
			});
		for (let nonce = 1; nonce <= 50; nonce++) {
			spoofed(stale(nonce));
			expect(toVictim(world)).toBeLessThanOrEqual(3 * sent);
		}
		expect(hosts[1]!.machine.member('n0')?.state).toBe('alive');
	});

	it('several requests or pages in one packet are answered once', () => {
		const { world, node, injector } = mesh(1);
		injector.alive(node, { name: 'x', incarnation: 9 });
		world.recording = true;
		const request = injector.packet((packet) => packet.syncRequest(7, 0, new Uint32Array(256)));
		const length = [request.length >> 8, request.length & 255];
		injector.deliver(node, Uint8Array.of(7, 3, ...length, ...length, ...length, ...request, ...request, ...request));
		expect(sentMessages(world.sent, 'syncPage').length).toBeLessThanOrEqual(1);
		expect(node.machine.counters.rejected['bad-sync']).toBe(2);
	});
});
