// Validation of incoming packets: resource limits, encryption, checksums, versions and labels.
import { describe, expect, it } from 'vitest';
import { utf8 } from '../../src/base/index.ts';
import type { Delegate, MeshEvent } from '../../src/swim/index.ts';
import { type CodecOptions, Keyring } from '../../src/wire/index.ts';
import { INJECTOR_ADDRESS, Injector, NOWHERE, sentMessages } from '../support/injector.ts';
import { type Host, MachineWorld } from '../support/world.ts';

const UDP_ONLY = { streams: false } as const;
const MIB = 2 ** 20;

function complete(world: MachineWorld, count: number): Host[] {
	const hosts = world.cluster(count);
	world.until(() => world.complete, 5_000, 'complete views');
	return hosts;
}

/** A node with one known member, and a non-member with its own codec. */
function alone(
	wire: Partial<CodecOptions> = {},
	delegate: Delegate = {},
): { node: Host; injector: Injector; world: MachineWorld } {
	const world = new MachineWorld(UDP_ONLY);
	const node = world.add('node', { delegate });
	new Injector(world).alive(node, { name: 'member', incarnation: 7 });
	return { world, node, injector: new Injector(world, wire) };
}

function codes(events: readonly MeshEvent[]): string[] {
	return events.flatMap((event) => (event.type === 'rejected' ? [event.code] : []));
}

describe('resources', () => {
	it('a packet that would decompress to 16 MiB is rejected with less than 1 MiB allocated', () => {
		const received: Uint8Array[] = [];
		const { node, injector } = alone(
			{ packetBytes: 17 * MIB, compress: true },
			{ userMessage: (body) => void received.push(body) },
		);
		const bomb = injector.packet((packet) => packet.message(injector.codec.user(new Uint8Array(16 * MIB))));
		expect(bomb.length).toBeLessThan(32_768);
		const before = process.memoryUsage().arrayBuffers;
		injector.deliver(node, bomb);
		expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(MIB);
		expect(codes(node.events)).toEqual(['too-large']);
		expect(received).toEqual([]);
		injector.send(node, (packet) => packet.message(injector.codec.user(new Uint8Array(40_000))));
		expect(received).toHaveLength(1);
	});

	it('indirect pings are relayed only to members, and only up to the limit', () => {
		const { world, node, injector } = alone();
		world.recording = true;
		const ask = (name: string, address = NOWHERE): void =>
			injector.send(node, (packet) => packet.indirectPing(1, injector.identity({ name, address }), false));
		ask('nobody');
		ask('member', { host: '10.0.0.9', port: 22 });
		expect(world.sent).toEqual([]);
		for (let i = 0; i < 10_000; i++) ask('member');
		expect(sentMessages(world.sent, 'ping')).toHaveLength(node.machine.config.limits.relays);
	});

	it('the member table is capped, ignores deaths of unknown members, and evicts dead members first', () => {
		const { limits } = new MachineWorld().add('any').machine.config;
		const world = new MachineWorld({ ...UDP_ONLY, limits: { ...limits, members: 100 } });
		const node = world.add('node');
		const injector = new Injector(world);
		injector.alive(node, { name: 'm0', incarnation: 7 });
		for (let i = 0; i < 500; i++) injector.dead(node, `unknown${i}`, 7, 'm0');
		expect(node.machine.members()).toHaveLength(2);
		for (let i = 0; i < 500; i++) injector.alive(node, { name: `m${i}`, incarnation: 7 });
		expect(node.machine.members()).toHaveLength(100);
		expect(codes(node.events)).toContain('table-full');
		injector.dead(node, 'm1', 7, 'm0');
		injector.alive(node, { name: 'late', incarnation: 7 });
		expect(node.machine.member('late')?.state).toBe('alive');
		expect(node.machine.members()).toHaveLength(100);
	});

	it('oversized tags fail with MESH_TAGS_TOO_LARGE, and the largest accepted tags propagate', () => {
		const world = new MachineWorld(UDP_ONLY);
		const [a, b] = complete(world, 2) as [Host, Host];
		const refused = world.setTags(a, { note: 'x'.repeat(600) });
		expect(a.settled.get(refused)).toMatchObject({ type: 'error', code: 'MESH_TAGS_TOO_LARGE' });
		let length = 600;
		while (a.settled.get(world.setTags(a, { note: 'x'.repeat(length) }))?.type === 'error') length--;
		expect(length).toBeGreaterThan(450);
		world.until(() => b.machine.member('n0')!.tags.note?.length === length, 1_000, 'the long tag');
	});

	it('tag changes reach every member, and their encoding does not depend on key order', () => {
		const world = new MachineWorld(UDP_ONLY);
		const hosts = complete(world, 5);
		world.setTags(hosts[1]!, { role: 'db', zone: 'b' });
		const tagged = (tags: Record<string, string>) => () =>
			hosts.every((host) =>
				Object.entries(tags).every(([tag, value]) => host.machine.member('n1')!.tags[tag] === value),
			);
		world.until(tagged({ role: 'db', zone: 'b' }), 1_000, 'the tags everywhere');
		world.setTags(hosts[1]!, { zone: 'c', role: 'web' });
		world.until(tagged({ role: 'web', zone: 'c' }), 1_000, 'the changed tags everywhere');
		const codec = new Injector(world).codec;
		expect(codec.encodeTags({ a: '1', b: '2' })).toEqual(codec.encodeTags({ b: '2', a: '1' }));
	});
});

describe('security', () => {
	it.each([
		['a death', 'n2', 0],
		['a death at a much higher incarnation', 'n2', 2 ** 30],
		['a leave', 'n1', 0],
	])('without encryption, %s forged by a non-member is refuted within a second', (_, by, ahead) => {
		for (const receivers of [['n0'], ['n0', 'n2', 'n3', 'n4'], ['n0', 'n1', 'n2', 'n3', 'n4']]) {
			const world = new MachineWorld(UDP_ONLY);
			const hosts = complete(world, 5);
			const { incarnation } = hosts[1]!.machine.self;
			const injector = new Injector(world);
			for (const host of hosts.filter(({ name }) => receivers.includes(name))) {
				injector.dead(host, 'n1', incarnation + ahead, by);
			}
			world.until(() => world.complete, 1_000, `refuted, heard by ${receivers.join()}`);
			world.run(10_000);
			expect(world.complete).toBe(true);
			expect(hosts[1]!.machine.self.incarnation).toBe(incarnation + ahead + 1);
		}
	});

	it('with encryption, packets without the right key change nothing', () => {
		const key = new Uint8Array(32).fill(1);
		const world = new MachineWorld({ ...UDP_ONLY, wire: { keyring: new Keyring([key]) } });
		const hosts = complete(world, 5);
		const before = hosts.map(({ view }) => view);
		const injectors = [new Injector(world), new Injector(world, { keyring: new Keyring([new Uint8Array(32)]) })];
		for (const host of hosts) {
			for (const injector of injectors) {
				injector.dead(host, 'n1', 200_000_000, 'n2');
				injector.alive(host, { name: 'intruder', incarnation: 7 });
			}
			expect(host.machine.counters.rejected['cannot-decrypt']).toBe(4);
		}
		expect(hosts.map(({ view }) => view)).toEqual(before);
		const member = new Injector(world, { keyring: new Keyring([key]) });
		member.alive(hosts[0]!, { name: 'welcome', incarnation: 7 });
		expect(hosts[0]!.machine.member('welcome')?.state).toBe('alive');
	});

	it('a packet with a checksum is rejected if any single bit is flipped', () => {
		const { node, injector } = alone();
		const packet = injector.packet(
			(writer) => writer.message(injector.codec.alive(injector.identity({ name: 'newcomer' }), 7)),
			true,
		);
		const before = node.view;
		// Skip the first byte: it marks the checksum, so changing it gives another message type.
		for (let bit = 8; bit < packet.length * 8; bit++) {
			const flipped = new Uint8Array(packet);
			flipped[bit >> 3]! ^= 1 << (bit & 7);
			// Use a new source host each time, since a single one would be muted.
			injector.deliver(node, flipped, { host: `10.66.${bit >> 8}.${bit & 255}`, port: 6_666 });
		}
		expect(node.view).toBe(before);
		expect(new Set(codes(node.events))).toEqual(new Set(['bad-crc']));
		injector.deliver(node, packet);
		expect(node.view).toContain('newcomer:alive');
	});

	it.each([
		['no version', []],
		['protocol 0', [0, 0, 0, 0, 0, 0]],
		['an inverted version range', [5, 1, 3, 0, 0, 0]],
	])('a member with %s is rejected', (_, vsn) => {
		const { node, injector } = alone();
		injector.alive(node, { name: 'newcomer', incarnation: 7, vsn });
		expect(codes(node.events)).toEqual(['bad-version']);
		expect(node.machine.member('newcomer')).toBeUndefined();
	});

	it('a packet with a wrong or missing label is rejected before it is parsed', () => {
		const world = new MachineWorld({ ...UDP_ONLY, wire: { label: 'ours' } });
		const node = world.add('node');
		const ours = new Injector(world, { label: 'ours' });
		for (const label of [undefined, 'theirs', 'our', 'oursandmore']) {
			const injector = new Injector(world, { label });
			injector.alive(node, { name: 'newcomer', incarnation: 7 });
			injector.send(node, (packet) => packet.ping(1, utf8('node'), undefined), INJECTOR_ADDRESS);
		}
		expect(node.view).toBe('node:alive');
		expect(new Set(codes(node.events))).toEqual(new Set(['bad-label']));
		ours.alive(node, { name: 'newcomer', incarnation: 7 });
		expect(node.view).toBe('newcomer:alive node:alive');
	});
});
