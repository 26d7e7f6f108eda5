// Tests the detection of packets from the original Longbow, using packets that it generated.

import { describe, expect, it } from 'vitest';
import { RecordedPacket } from '../../test/support/recorded-packet.ts';
import { type CodecOptions, createCodec } from './codec.ts';
import { Keyring } from './keyring.ts';

const PACKETS = {
	'a ping': '01000000000700',
	'an ack': '02000000000700',
	'a request to ping': '0300000000080031302e34322e302e393a37393436',
	'a ping with a member': '01000000000901096c6f6e67626f772d300e31302e34322e302e373a373934360000000000000100',
	'a compressed ping':
		'01010000000a015528096c6f6e67626f772d3016150a002e0d0a103a373934364a1700083330304e2e002433303031000000000100',
	'a compressed ack':
		'02010000000b0286014401610e3132372e302e302e313a373934360c010b1c302e303a333030302e0d004431000000000100096c6f6e67626f772d3016150a002e0d0a05414a1700014b5617001831000000000100',
};
const KEY = new Uint8Array(32).fill(1);
const NODES: Record<string, Partial<CodecOptions>> = {
	'neither label nor key': {},
	'a label': { label: 'prod' },
	'a key': { keyring: new Keyring([KEY]) },
	'a key, while it accepts clear text': { keyring: new Keyring([KEY]), verifyIncoming: false },
};

describe.each(Object.entries(NODES))('a node with %s', (_, options) => {
	const codec = createCodec({ packetBytes: 1_400, ...options });

	it.each(Object.entries(PACKETS))('names the original Longbow as the sender of %s', (_name, hex) => {
		const record = new RecordedPacket();
		codec.readPacket(new Uint8Array(Buffer.from(hex, 'hex')), record);
		expect([record.codes, record.messages]).toEqual([['original-longbow'], []]);
	});
});
