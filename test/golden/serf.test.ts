// Tests our Serf codec against messages written by a real agent.

import { describe, expect, it } from 'vitest';
import { utf8, utf8Text } from '../../src/base/index.ts';
import { matchesFilters } from '../../src/serf/filters.ts';
import { decodeKeyRequest, encodeKeyResponse } from '../../src/serf/key-messages.ts';
import {
	decodeIntent,
	decodeState,
	decodeUserEvent,
	encodeJoin,
	encodeLeave,
	encodeState,
} from '../../src/serf/messages.ts';
import {
	decodeQuery,
	decodeQueryResponse,
	decodeRelay,
	encodeConflictResponse,
	encodeQuery,
	encodeQueryResponse,
	encodeRelay,
} from '../../src/serf/query-messages.ts';
import type { Member } from '../../src/swim/index.ts';
import { bytes, hex, vectorFile, vectors } from './vectors.ts';

const vector = (name: string): { readonly bytes: Uint8Array; readonly hex: string } => {
	const found = vectors('serf').find((candidate) => candidate.name === name);
	if (found === undefined) throw new Error(`no vector ${name}`);
	return { bytes: bytes(found.hex), hex: found.hex };
};

describe('serf messages, byte for byte', () => {
	it('writes and reads intents', () => {
		expect(hex(encodeLeave({ time: 61, node: 'node-a' }))).toBe(vector('leave').hex);
		expect(hex(encodeJoin({ time: 7, node: 'node-a' }))).toBe(vector('join').hex);
		expect(hex(encodeJoin({ time: 1_099_511_627_776, node: 'node-a' }))).toBe(vector('join-ltime-64bit').hex);
		expect(decodeIntent(vector('leave').bytes)).toEqual({ time: 61, node: 'node-a' });
		expect(decodeIntent(vector('leave-prune').bytes)).toEqual({ time: 62, node: 'node-a', prune: true });
		expect(hex(encodeLeave({ time: 62, node: 'node-a', prune: true }))).toBe(vector('leave-prune').hex);
		expect(decodeIntent(vector('join-ltime-64bit').bytes)).toEqual({ time: 1_099_511_627_776, node: 'node-a' });
	});

	it('reads a user event', () => {
		expect(decodeUserEvent(vector('user-event').bytes)).toEqual({ time: 3, name: 'deploy', payload: utf8('v1.2') });
	});

	it('reads and writes a query', () => {
		const query = decodeQuery(vector('query').bytes);
		expect(query).toMatchObject({ time: 2, id: 10_005_904, name: 'uptime', port: 7946, flags: 1 });
		expect(query).toMatchObject({ relayFactor: 0, source: 'node-b', timeoutMs: 2_000 });
		expect(hex(query.addr)).toBe('7f000001');
		expect(utf8Text(query.payload)).toBe('x');
		expect(query.filters.map(hex)).toEqual([vector('filter-nodes').hex, vector('filter-tag').hex]);
		expect(hex(encodeQuery(query))).toBe(vector('query').hex);
	});

	it('reads and writes a relayed response', () => {
		const relayed = decodeRelay(vector('relay').bytes);
		expect(relayed).toMatchObject({ to: { host: '127.0.0.1', port: 7946 }, name: 'node-b' });
		expect(hex(relayed.message)).toBe(vector('query-ack').hex);
		expect(hex(encodeRelay(relayed))).toBe(vector('relay').hex);
	});

	it('evaluates query filters', () => {
		const filters = decodeQuery(vector('query').bytes).filters;
		expect(matchesFilters(filters, { name: 'node-a', tags: { role: 'web' } })).toBe(true);
		expect(matchesFilters(filters, { name: 'node-a', tags: { role: 'db' } })).toBe(false);
		expect(matchesFilters(filters, { name: 'node-c', tags: { role: 'web' } })).toBe(false);
	});

	it('writes and reads acks and answers of queries', () => {
		const response = { time: 2, id: 10_005_904, from: 'node-a' };
		expect(hex(encodeQueryResponse({ ...response, flags: 1, payload: undefined }))).toBe(vector('query-ack').hex);
		expect(hex(encodeQueryResponse({ ...response, flags: 0, payload: utf8('pong') }))).toBe(
			vector('query-response').hex,
		);
		const read = { ...response, flags: 0, payload: utf8('pong') };
		expect(decodeQueryResponse(vector('query-response').bytes)).toEqual(read);
	});

	it('writes a vote in a name conflict', () => {
		const member: Member = {
			name: 'node-b',
			address: { host: '127.0.0.1', port: 7946 },
			state: 'alive',
			incarnation: 1,
			tags: { role: 'web' },
			protocol: [1, 5, 2, 2, 5, 5],
			own: false,
			changedAt: 0,
			seenAt: 0,
		};
		expect(hex(encodeConflictResponse(member))).toBe(vector('conflict-response-body').hex);
	});

	it('reads requests about keys and writes the answers', () => {
		expect(decodeKeyRequest(vector('key-request').bytes)).toEqual(new Uint8Array(16).fill(0xaa));
		const done = encodeKeyResponse({ keys: [], message: '', primary: new Uint8Array(0), done: true });
		expect(hex(done)).toBe(vector('key-response').hex);
		const key = Uint8Array.from({ length: 16 }, (_, i) => i);
		const list = encodeKeyResponse({ keys: [key], message: '', primary: key, done: true });
		expect(hex(list)).toBe(vector('key-response-list').hex);
	});

	it('writes and reads push/pull state', () => {
		const fresh = { memberTime: 1, eventTime: 1, queryTime: 1, left: [], events: [] };
		const written = encodeState({ ...fresh, statusTimes: new Map([['node-a', 1]]) });
		expect(hex(written)).toBe(vector('push-pull-minimal').hex);
		expect(decodeState(vector('push-pull').bytes)).toEqual({
			memberTime: 62,
			eventTime: 4,
			queryTime: 3,
			statusTimes: new Map([['node-a', 61]]),
			left: ['node-z'],
			events: [{ time: 3, name: 'deploy', payload: utf8('v1.2') }],
		});
	});

	it('reads every message captured from a real agent', () => {
		const { captured } = vectorFile('serf') as { captured: { hex: string; decoded: Record<string, unknown> }[] };
		for (const { hex: text, decoded } of captured) {
			const message = bytes(text);
			const { LTime: time, Node: node, ID: id, Name: name, Flags: flags } = decoded;
			if (decoded.serfType === 1) expect(decodeIntent(message)).toEqual({ time, node });
			else if (decoded.serfType === 3) expect(decodeUserEvent(message)).toMatchObject({ time, name });
			else if (decoded.serfType === 4) expect(decodeQuery(message)).toMatchObject({ time, id, name, flags });
		}
		expect(captured.length).toBeGreaterThan(8);
	});
});
