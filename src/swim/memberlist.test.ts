// What a program that drives the state machine itself gets for invalid input, and what its delegate sees.

import { describe, expect, it, vi } from 'vitest';
import { recordOf } from '../../test/support/machine-context.ts';
import { utf8 } from '../base/bytes.ts';
import { seededRandom } from '../base/random.ts';
import { createCodec } from '../wire/index.ts';
import { resolveConfig } from './config.ts';
import type { Delegate, DelegateHost } from './delegate.ts';
import { Memberlist } from './memberlist.ts';
import { addressOf, IdentityPool } from './state/identity.ts';

const config = resolveConfig({ name: 'n0' });
const codec = createCodec({ packetBytes: config.packetBytes });
const START = { type: 'start', advertise: addressOf(recordOf(0)), incarnation: 1 } as const;
const PEER = addressOf(recordOf(1));

const create = (delegate: Delegate = {}): Memberlist =>
	new Memberlist({ config, codec, delegate, random: seededRandom(1) });

it('rejects packets that a label leaves too short for a ping', () => {
	const labelled = createCodec({ packetBytes: 700, label: 'x'.repeat(200) });
	const options = { config: { ...config, packetBytes: 700 }, codec: labelled, random: seededRandom(1) };
	expect(() => new Memberlist(options)).toThrow(/^packetBytes: 700 leaves \d+ bytes .*; 550 are needed$/);
});

it.each(['broadcast', 'send'] as const)('drops and counts a %s that exceeds a packet', (type) => {
	const node = create();
	node.step(0, START);
	expect(node.step(0, { type, to: PEER, body: new Uint8Array(config.packetBytes) })).toEqual([]);
	expect(node.counters.rejected).toEqual({ 'too-large': 1 });
});

describe('a delegate', () => {
	it('finds a member by name, and the other alive members', () => {
		const attach = vi.fn<(host: DelegateHost) => void>();
		const node = create({ attach });
		node.step(0, START);
		const identities = new IdentityPool(() => ({}));
		const joins = [1, 2, 3].map((i) => codec.alive(identities.identity(recordOf(i)), 1));
		const leave = codec.dead(utf8('n3'), 1, utf8('n3'));
		for (const bytes of [...joins, leave]) node.step(0, { type: 'packet', from: PEER, bytes });
		const [host] = attach.mock.lastCall!;
		expect(host.member('n3')?.state).toBe('left');
		expect(host.others(4, 'n1').map(({ name }) => name)).toEqual(['n2']);
	});

	it('receives a user message over a stream', () => {
		const userMessage = vi.fn();
		const node = create({ userMessage });
		node.step(0, START);
		node.step(0, { type: 'accept', stream: 1, from: PEER });
		node.step(0, { type: 'data', stream: 1, bytes: codec.streamUser('dialer', codec.user(utf8('hello'))) });
		expect(userMessage.mock.calls).toEqual([[utf8('hello'), undefined]]);
	});
});
