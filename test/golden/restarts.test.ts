// Test vectors for the process ids and event ages of docs/protocol.md.

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { ipBytes, utf8 } from '../../src/base/index.ts';
import { decodeState, encodeState } from '../../src/serf/messages.ts';
import { IdentityPool, State } from '../../src/swim/index.ts';
import { PROCESS_ID_REQUEST } from '../../src/swim/members/restarts.ts';
import { createCodec, decodeTags, encodeTags, WIRE_LIMITS } from '../../src/wire/index.ts';
import { streamPushPull } from '../../src/wire/stream-writer.ts';
import { bytes, hex } from './vectors.ts';

const VECTORS: Readonly<Record<'alive' | 'idRequest' | 'pushPull' | 'serfState', string>> = JSON.parse(
	readFileSync(new URL('vectors/restarts.json', import.meta.url), 'utf8'),
);
const INCARNATION = 200_000_001;
const member = {
	name: utf8('a'),
	addr: ipBytes('10.0.0.1')!,
	port: 7946,
	meta: encodeTags({ lb: '4' }),
	vsn: bytes('010502000000'),
	processId: 0x01020304,
};

it.each([
	['alive', member.processId],
	['idRequest', PROCESS_ID_REQUEST],
] as const)('encodes the vector %s as an alive message with pid %i', (name, processId) => {
	const identity = new IdentityPool(decodeTags).identity({ ...member, processId });
	expect(hex(createCodec({ packetBytes: 1_400 }).alive(identity, INCARNATION))).toBe(VECTORS[name]);
});

it('encodes the process id in a push/pull entry', () => {
	const nodes = [{ ...member, incarnation: INCARNATION, state: State.alive }];
	const options = { verifyIncoming: true, verifyOutgoing: true, compress: false, limits: WIRE_LIMITS };
	expect(hex(streamPushPull(options, 'dialer', { join: true, nodes, userState: new Uint8Array(0) }))).toBe(
		VECTORS.pushPull,
	);
});

it("encodes and decodes the event ages in Serf's state", () => {
	const events = [1, 2].map((time) => ({ time, name: 'deploy', payload: utf8(`v${time}`) }));
	const agesMs = [2 ** 32 - 1, 1_500];
	const state = { eventTime: 3, memberTime: 4, queryTime: 5, statusTimes: new Map(), left: [], events, agesMs };
	expect(hex(encodeState(state))).toBe(VECTORS.serfState);
	expect(decodeState(bytes(VECTORS.serfState)).agesMs).toEqual(agesMs);
});
