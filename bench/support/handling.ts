// A state machine with 100 peers and sample packets, to measure packet handling without sockets.

import { seededRandom } from '../../src/base/index.ts';
import { Memberlist, resolveConfig } from '../../src/swim/index.ts';
import { createCodec } from '../../src/wire/index.ts';

const PEERS = 100;
const NAME = 'bench';
const from = { host: '10.0.0.2', port: 7946 };
const codec = createCodec({ packetBytes: resolveConfig({ name: NAME }).packetBytes });
const peers = Array.from({ length: PEERS }, (_, i) => peer(i));

/** Packets that announce all peers. */
export const known: readonly Uint8Array[] = Array.from({ length: PEERS / 5 }, (_, i) =>
	packetOf((packet) => {
		for (const alive of peers.slice(5 * i, 5 * i + 5)) packet.message(alive);
	}),
);

const name = new TextEncoder().encode(NAME);

/** Sample packets. A memberlist ping has no view digest; a longbow-mesh ping and its ack carry one. */
export const packets = {
	'ping → ack': packetOf((packet) => packet.ping(7, name, { a: 1, b: 2 })),
	'memberlist ping → ack': packetOf((packet) => packet.ping(7, name, undefined)),
	'ping + 5 known alives → ack': pingWith(5, { a: 1, b: 2 }),
	'memberlist ping + 5 known alives → ack': pingWith(5, undefined),
	'gossip of 10 known alives': packetOf((packet) => {
		for (const alive of peers.slice(0, 10)) packet.message(alive);
	}),
} as const satisfies Record<string, Uint8Array>;

/** Pings needed to drain the broadcast queue, so that the measured acks carry no updates. */
export const SETTLING_PINGS = 1_000;

/** Primes a state machine with packets. Returns a function that handles one packet and counts the outputs. */
export function startHandling(received: readonly Uint8Array[] = known): (bytes: Uint8Array) => number {
	const config = resolveConfig({ name: NAME, streams: false });
	const machine = new Memberlist({ config, codec, random: seededRandom(1) });
	machine.step(0, { type: 'start', advertise: { host: '10.0.0.1', port: 7946 }, incarnation: 200_000_000 });
	const hand = (bytes: Uint8Array): number => machine.step(1, { type: 'packet', from, bytes }).length;
	for (const packet of received) hand(packet);
	for (let i = 0; i < SETTLING_PINGS; i++) hand(packets['ping → ack']);
	return hand;
}

function pingWith(alives: number, digest: { a: number; b: number } | undefined): Uint8Array {
	return packetOf((packet) => {
		packet.ping(7, name, digest);
		for (const alive of peers.slice(0, alives)) packet.message(alive);
	});
}

function packetOf(fill: (packet: ReturnType<typeof codec.packet>) => void): Uint8Array {
	const packet = codec.packet();
	fill(packet);
	return packet.finish({ crc: false });
}

function peer(i: number): Uint8Array {
	const meta = codec.encodeTags({ lb: '1', role: 'cache', zone: 'a' });
	const identity = {
		name: `node-${i}`,
		nameBytes: new TextEncoder().encode(`node-${i}`),
		addressBytes: Uint8Array.of(10, 0, 1, i),
		port: 7946,
		meta,
		vsn: Uint8Array.of(1, 5, 2, 0, 0, 0),
		protocol: [1, 5, 2, 0, 0, 0],
		nameHash: 0,
		address: from,
		addressText: '10.0.0.2:7946',
		tags: {},
		extension: 1,
	};
	return codec.alive(identity, 200_000_000);
}
