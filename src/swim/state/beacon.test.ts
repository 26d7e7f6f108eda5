// Tests the retransmission, ageing and expiry of beacons.

import { expect, it } from 'vitest';
import { createCodec } from '../../wire/index.ts';
import { Beacon } from './beacon.ts';

const codec = createCodec({ packetBytes: 1_400 });
const LIMIT = 4;

function held(): { beacon: Beacon; clock: { now: number }; ride: () => number } {
	const clock = { now: 1_000 };
	const beacon = new Beacon({ codec, clock, outbox: { retransmitLimit: LIMIT } });
	beacon.hold(7, 20);
	const ride = (): number => {
		const packet = codec.packet();
		beacon.piggyback(packet);
		return packet.parts;
	};
	return { beacon, clock, ride };
}

it('piggybacks a beacon up to the retransmit limit and replaces it only with a newer one', () => {
	const { beacon, ride } = held();
	expect([1, 2, 3, 4, 5].map(() => ride())).toEqual([1, 1, 1, 1, 0]);
	expect(beacon.transmits).toBe(Number.POSITIVE_INFINITY);
	expect([beacon.isNew(6), beacon.isNew(7), beacon.isNew(8)]).toEqual([false, false, true]);
	beacon.hold(8, 0);
	expect([beacon.transmits, ride(), beacon.transmits]).toEqual([0, 1, 1]);
});

it('adds the time for which it was held to the age of a beacon', () => {
	const { beacon, clock } = held();
	clock.now += 30;
	const packet = codec.packet();
	beacon.piggyback(packet);
	const bytes = packet.finish({ crc: false });
	expect(Buffer.from(bytes).toString('hex')).toBe(Buffer.from(codec.beacon(7, 50)).toString('hex'));
});

it('expires a beacon that has no receivers', () => {
	const { beacon, clock, ride } = held();
	clock.now += 9_999;
	expect(beacon.transmits).toBe(0);
	clock.now += 1;
	expect([beacon.transmits, ride()]).toEqual([Number.POSITIVE_INFINITY, 0]);
});

it('waits for a packet with room', () => {
	const { ride, beacon } = held();
	const packet = codec.packet();
	packet.message(codec.user(new Uint8Array(packet.room - 1)));
	beacon.piggyback(packet);
	expect([packet.parts, beacon.transmits, ride()]).toEqual([1, 0, 1]);
});
