// Job ids, the validation of job messages, and the votes that a request receives.

import { expect, it } from 'vitest';
import {
	decodeJobMessage,
	encodeJobMessage,
	encodeJobRecords,
	FAILURES_MAX,
	IDS_MAX,
	type JobMessage,
	jobId,
	NOTES_MAX,
	VOTE_MS,
} from './protocol.ts';
import { Voter } from './voter.ts';

const ID = 'z1xeZ53frLD0uKYA';
const REQUEST: JobMessage = { type: 'claim', group: {}, round: 7, ids: [ID] };
const A = { name: 'a', processId: 1 };
const RESTARTED = { name: 'a', processId: 2 };

it('derives the id from the sorted tags and the key', () => {
	expect(jobId({ zone: 'a', role: 'worker' }, 'report')).toBe(ID);
});

it('decodes what it encodes, but no truncated message', () => {
	expect(decodeJobMessage(encodeJobMessage(REQUEST))).toEqual(REQUEST);
	expect(decodeJobMessage(encodeJobMessage(REQUEST).subarray(0, -1))).toBeUndefined();
});

it.each([
	['sync', { since: 1, last: 2 }, '[1,2]'],
	['settle', { since: 1, last: 2, dueAt: 0 }, '[1,2,0]'],
	['reserved', { since: 1, last: 2, dueAt: 3, verdict: 'lost' }, '[1,2,3,"lost"]'],
] as const)('writes a row of %s as an array without its absent fields', (type, row, text) => {
	const body = encodeJobMessage({ ...REQUEST, type, rows: [row] });
	expect(Buffer.from(body).toString()).toBe(`{"type":"${type}","group":{},"round":7,"ids":["${ID}"],"rows":[${text}]}`);
	expect(decodeJobMessage(body)?.rows).toEqual([row]);
});

it.each([
	{ type: 'x' },
	{ group: null },
	{ group: { a: 1 } },
	{ round: '7' },
	{ ids: ID },
	{ ids: ['x'] },
	{ running: -1 },
	{ idle: [7] },
	{ removed: [7] },
	{ type: 'lend' },
	{ type: 'lend', backOffs: [] },
	{ type: 'lend', backOffs: [[-1]] },
	{ type: 'lend', backOffs: [[1, 7]] },
	{ type: 'sync' },
	{ type: 'sync', rows: [] },
	{ type: 'sync', rows: [[0]] },
	{ type: 'sync', rows: [[0, 9e15]] },
	{ type: 'reserved', rows: [[0, 0, 0, 'x']] },
	{ type: 'sync', rows: [[0, 0]], notes: [] },
	{ type: 'sync', rows: [[0, 0]], notes: [null] },
	{ type: 'sync', rows: [[0, 0]], notes: [{ plan: { after: 0, dueAt: 9e15, registeredAt: 0 } }] },
	{ type: 'sync', rows: [[0, 0]], notes: [{ runs: [{ dueAt: 1, runner: 7, outcome: 'failed' }] }] },
	{ type: 'sync', rows: [[0, 0]], notes: [{ runs: 'abc' }] },
	{ type: 'sync', rows: [[0, 0]], notes: [{ lost: -1 }] },
	{ type: 'failed', failures: [[ID, { since: 0, member: 'a', error: 'x'.repeat(201) }]] },
	{ x: 'x'.repeat(2 ** 21) },
])('ignores invalid message %#', (fields) => {
	expect(decodeJobMessage(Buffer.from(JSON.stringify({ ...REQUEST, ...fields })))).toBeUndefined();
});

it('sends back-offs in parts', () => {
	const ids = Array<string>(NOTES_MAX + 1).fill(ID);
	const lend: JobMessage = { ...REQUEST, type: 'lend', ids, backOffs: ids.map((_, i) => [i, 'b']) };
	const parts = encodeJobRecords(lend).map(decodeJobMessage);
	expect(parts).toHaveLength(2);
	expect(parts[1]).toEqual({ ...lend, ids: [ID], backOffs: [[NOTES_MAX, 'b']] });
});

it('sends notes in parts', () => {
	const ids = Array<string>(NOTES_MAX + 1).fill(ID);
	const sync: JobMessage = {
		...REQUEST,
		type: 'sync',
		ids,
		rows: ids.map(() => ({ since: 1, last: 0 })),
		notes: ids.map(() => ({})),
	};
	const parts = encodeJobRecords(sync).map(decodeJobMessage);
	expect(parts.map((part) => part?.notes?.length)).toEqual([NOTES_MAX, 1]);
});

it('omits the failures beyond the limit', () => {
	const failures = Array(FAILURES_MAX + 1).fill([ID, { since: 1, member: 'a', error: 'no' }]);
	const parts = encodeJobRecords({ ...REQUEST, type: 'failed', failures }).map(decodeJobMessage);
	expect(parts.map((part) => part?.failures?.length)).toEqual([FAILURES_MAX]);
});

it('binds a vote to one process until a later round returns it', () => {
	const voter = new Voter(-VOTE_MS, () => ({}));
	expect(voter.vote(0, A, REQUEST)).toEqual([ID]);
	voter.vote(1, A, { ...REQUEST, round: 6, ids: [] });
	expect(voter.vote(2, RESTARTED, { ...REQUEST, round: 9 })).toEqual([]);
	voter.vote(3, A, { ...REQUEST, round: 8, ids: [] });
	expect(voter.vote(4, RESTARTED, REQUEST)).toEqual([ID]);
});

it('renews the votes of a repeated request, and returns those that a request of equal length omits', () => {
	const voter = new Voter(-VOTE_MS, () => ({}));
	voter.vote(0, A, { ...REQUEST, ids: [ID, 'b'] });
	expect(voter.vote(1_000, A, { ...REQUEST, round: 8, ids: [ID, 'b'] })).toEqual([ID, 'b']);
	expect(voter.vote(VOTE_MS, RESTARTED, REQUEST)).toEqual([]);
	expect(voter.vote(VOTE_MS, A, { ...REQUEST, round: 9, ids: [ID, 'c'] })).toEqual([ID, 'c']);
	expect(voter.vote(VOTE_MS, RESTARTED, { ...REQUEST, ids: ['b', 'c'] })).toEqual(['b']);
});

it('gives a limited number of votes', () => {
	const voter = new Voter(-VOTE_MS, () => ({}));
	const ids = Array.from({ length: IDS_MAX + 1 }, (_, i) => `${i}`);
	expect(voter.vote(0, A, { ...REQUEST, ids })).toHaveLength(IDS_MAX);
	expect(voter.vote(VOTE_MS - 1, RESTARTED, REQUEST)).toEqual([]);
	expect(voter.vote(VOTE_MS, RESTARTED, REQUEST)).toEqual([ID]);
});
