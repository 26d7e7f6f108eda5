// The check `label` keeps streams of other protocols apart from wrong keys.

import { expect, it } from 'vitest';
import { type TestSource, testMember, testSource } from '../../../../test/support/status-source.ts';
import { conditionsOf } from '../../../status/index.ts';
import { otherProtocolError, type RejectCode } from '../../../swim/index.ts';
import { withConditions } from '../conditions.ts';
import type { DoctorContext } from '../context.ts';
import type { Finding } from '../finding.ts';
import { checkLabel } from './label.ts';

const HOST = '10.0.0.9';
const SCRAPE = otherProtocolError('client', 'HTTP').message;

function reject(source: TestSource, at: number, code: RejectCode, detail: string): void {
	source.emit({ type: 'rejected', seq: 1, at, code, detail, from: { host: HOST, port: 40_000 } });
}

const check = (source: TestSource): Finding => checkLabel({ source } as unknown as DoctorContext);

it('reports unreadable packets of a host that also scrapes, and names that host once', () => {
	const source = testSource();
	reject(source, 80_000, 'unknown-type', 'message type 99');
	reject(source, 80_000, 'truncated', 'too short');
	reject(source, 95_000, 'unknown-type', SCRAPE);
	expect(check(source)).toMatchObject({
		text: `2 packets rejected from ${HOST}: message type 99`,
		try: [[expect.stringContaining('find out which program sends them'), ': ', { setting: 'keys' }]],
	});
});

it('names an ignored public address and both ways to admit it, until a member joins from there', () => {
	const [alone, joined] = [
		testSource(),
		testSource([testMember('a'), testMember('b', { address: { host: HOST, port: 7946 } })]),
	];
	for (const source of [alone, joined]) reject(source, 80_000, 'public-address', 'a packet');
	expect(check(alone)).toMatchObject({
		result: 'warn',
		text: `1 packet rejected from ${HOST}: public addresses cannot join`,
		try: [[expect.stringContaining('set keys'), ': ', { setting: 'allowCidrs' }]],
	});
	expect(check(joined).result).toBe('pass');
});

it('gives the advice of the headline once, for a public address that keeps trying', () => {
	const source = testSource();
	for (let i = 0; i < 3; i++) reject(source, source.now(), 'public-address', 'a packet');
	const conditions = conditionsOf(source, source.members);
	expect(conditions).toMatchObject([
		{ code: 'rejected', cause: expect.stringContaining('public addresses cannot join') },
	]);
	expect(withConditions('label', check(source), conditions).try).toEqual([
		[conditions[0]?.advice, ': ', { setting: 'allowCidrs' }],
	]);
});

it('does not take a scrape for the return of a mismatch that a join has resolved', () => {
	const source = testSource([testMember('a'), testMember('b', { address: { host: HOST, port: 7946 } })]);
	reject(source, 80_000, 'unknown-type', 'message type 99');
	reject(source, 95_000, 'unknown-type', SCRAPE);
	expect(check(source)).toMatchObject({ result: 'warn', text: `1 connection rejected from b (${HOST}): ${SCRAPE}` });
});

it('proposes to compare the keys of the members only if the sender is one', () => {
	const stranger = testSource();
	const member = testSource([testMember('a'), testMember('b', { address: { host: HOST, port: 7946 } })]);
	for (const source of [stranger, member]) reject(source, source.now(), 'cannot-decrypt', 'no key fits');
	const proposals = [stranger, member].map((source) => JSON.stringify(check(source).try).includes('keys list'));
	expect(proposals).toEqual([false, true]);
});
