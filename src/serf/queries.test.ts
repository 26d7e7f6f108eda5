// Tests how the Serf delegate answers, relays and delivers queries.

import { describe, expect, it } from 'vitest';
import { member, query, rig, state } from '../../test/support/serf-rig.ts';
import { utf8 } from '../base/index.ts';
import type { Member } from '../swim/index.ts';
import { fieldNames, MsgpackWriter } from '../wire/index.ts';
import { decodeState } from './messages.ts';
import { UNANSWERED_MAX } from './queries.ts';
import { decodeRelay, encodeConflictResponse, encodeQueryResponse, encodeRelay } from './query-messages.ts';

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

function tagFilter(tag: string, pattern: string): Uint8Array {
	const [expr, tagKey] = fieldNames('Expr', 'Tag') as [Uint8Array, Uint8Array];
	const w = new MsgpackWriter();
	w.byte(1);
	w.mapHeader(2);
	w.raw(expr);
	w.str(utf8(pattern));
	w.raw(tagKey);
	w.str(utf8(tag));
	return w.copy();
}

describe('queries', () => {
	it('acknowledges and rebroadcasts a query once', () => {
		const { serf, broadcasts, sent } = rig();
		const ping = query({ name: '_serf_ping', id: 7 });
		serf.userMessage(ping, undefined);
		serf.userMessage(ping, undefined);
		expect(sent).toEqual([
			{
				to: { host: '10.0.0.9', port: 7_946 },
				body: encodeQueryResponse({ time: 1, id: 7, from: 'us', flags: 1, payload: undefined }),
			},
		]);
		expect(broadcasts).toHaveLength(1);
		expect(decodeState(serf.localState(false)).queryTime).toBe(2);
	});

	it('replies to a 16-byte address and honours the no-broadcast and ack flags', () => {
		const { serf, broadcasts, sent } = rig();
		const mapped = Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255, 10, 0, 0, 9);
		serf.userMessage(query({ flags: 3, addr: mapped }), undefined);
		serf.userMessage(query({ time: 2, flags: 2 }), undefined);
		expect(sent.map(({ to }) => to)).toEqual([{ host: '10.0.0.9', port: 7_946 }]);
		expect(broadcasts).toEqual([]);
	});

	it('delivers application queries but not internal Serf queries', () => {
		const { serf, asked, sent } = rig();
		serf.userMessage(query({ name: 'load', payload: utf8('1m'), flags: 0, id: 9 }), undefined);
		for (const name of ['_serf_ping', '_serf_unknown']) serf.userMessage(query({ name, flags: 0 }), undefined);
		expect(asked).toEqual([
			{ name: 'load', payload: utf8('1m'), time: 1, timeoutMs: 1_000, from: 'other', answer: expect.any(Function) },
		]);
		expect(asked[0]!.answer(utf8('0.5'))).toEqual([
			{
				to: { host: '10.0.0.9', port: 7_946 },
				body: encodeQueryResponse({ time: 1, id: 9, from: 'us', flags: 0, payload: utf8('0.5') }),
			},
		]);
		expect(() => asked[0]!.answer(new Uint8Array(1_024))).toThrow(/longer than the 1024 that Serf allows/);
		expect(sent).toEqual([]);
	});

	it('responds through the requested number of relays, excluding the requester', () => {
		const { serf, sent } = rig();
		serf.userMessage(query({ relayFactor: 2 }), undefined);
		expect(sent.map(({ to }) => to.host)).toEqual(['10.0.0.9', '10.0.0.3']);
		expect(decodeRelay(sent[1]!.body)).toEqual({ to: sent[0]!.to, name: 'other', message: sent[0]!.body });
	});

	it('relays responses, and only those, to live members', () => {
		const { serf, sent } = rig();
		const message = encodeQueryResponse({ time: 1, id: 42, from: 'third', flags: 0, payload: utf8('x') });
		const to = { host: '10.0.0.9', port: 7_946 };
		serf.userMessage(encodeRelay({ to, name: 'other', message }), undefined);
		serf.userMessage(encodeRelay({ to: { ...to, port: 53 }, name: 'other', message }), undefined);
		serf.userMessage(encodeRelay({ to, name: 'other', message: query() }), undefined);
		expect(sent).toEqual([{ to, body: message }]);
	});

	it('does not answer its own queries, and delivers the responses to them', () => {
		const { serf, sent, asked, answered, broadcasts } = rig();
		serf.userMessage(query({ source: 'us', addr: Uint8Array.of(10, 0, 0, 1) }), { host: '10.0.0.1', port: 7_946 });
		expect([sent, asked, broadcasts.length]).toEqual([[], [], 1]);
		const response = { time: 1, id: 42, from: 'other', flags: 0, payload: utf8('x') };
		serf.userMessage(encodeQueryResponse(response), undefined);
		expect(answered).toEqual([response]);
	});

	it('rebroadcasts but does not answer a query whose filters do not match', () => {
		const { serf, broadcasts, sent } = rig();
		const nodes = (name: string): Uint8Array => Uint8Array.of(0, 0x91, 0xa0 | name.length, ...utf8(name));
		const cases: readonly [filters: readonly Uint8Array[], answers: boolean][] = [
			[[nodes('us')], true],
			[[nodes('other')], false],
			[[nodes('us'), tagFilter('role', '^w')], true],
			[[nodes('us'), tagFilter('role', '^x')], false],
			[[tagFilter('absent', '^$')], true],
			[[tagFilter('toString', 'native')], false],
			[[tagFilter('role', '(?=w)')], false],
			[[Uint8Array.of(7)], false],
			[[new Uint8Array(0)], false],
			[new Array<Uint8Array>(17).fill(nodes('us')), false],
		];
		for (const [index, [filters, answers]] of cases.entries()) {
			const before = sent.length;
			serf.userMessage(query({ time: index + 1, filters }), undefined);
			expect(sent.length - before, `case ${index}`).toBe(answers ? 1 : 0);
		}
		expect(broadcasts).toHaveLength(cases.length);
	});

	it('votes in a name conflict, and on its own name only after losing it', () => {
		const conflict = (name: string): Uint8Array =>
			query({ id: 7, name: '_serf_conflict', flags: 0, payload: utf8(name) });
		const voteOn = (name: string, nameHolder?: Member): string[] => {
			const { serf, sent } = rig(nameHolder && { nameHolder });
			serf.userMessage(conflict(name), undefined);
			return sent.map(({ body }) => hex(body));
		};
		const vote = (voted: Member): string[] => {
			const payload = encodeConflictResponse(voted);
			return [hex(encodeQueryResponse({ time: 1, id: 7, from: 'us', flags: 0, payload }))];
		};
		expect(voteOn('other')).toEqual(vote(member('other', { role: 'db' })));
		expect(voteOn('stranger')).toEqual([]);
		expect(voteOn('us')).toEqual([]);
		const holder = { ...member('us'), address: { host: '10.0.0.9', port: 7_946 } };
		expect(voteOn('us', holder)).toEqual(vote(holder));
	});

	it('votes once for an agent with its name, when a later member list has that agent', () => {
		const { serf, host, sent } = rig();
		const holder = { ...member('us'), address: { host: '10.0.0.9', port: 8_000 } };
		const early = query({ id: 7, name: '_serf_conflict', flags: 0, source: 'us', port: 8_000, payload: utf8('us') });
		serf.userMessage(early, undefined);
		early.fill(0);
		serf.userMessage(query({ port: 8_000 }), undefined);
		serf.remoteState(state({}), true);
		expect(sent).toEqual([]);
		Object.assign(host, { nameHolder: holder, memberAt: () => holder });
		serf.remoteState(state({}), true);
		serf.remoteState(state({}), false);
		const vote = { time: 1, id: 7, from: 'us', flags: 0, payload: encodeConflictResponse(holder) };
		expect(sent).toEqual([{ to: holder.address, body: encodeQueryResponse(vote) }]);
	});

	it('sends nothing to an address that does not belong to a live member', () => {
		const { serf, sent } = rig();
		serf.userMessage(query({ addr: Uint8Array.of(1, 2, 3) }), undefined);
		serf.userMessage(query({ port: 0 }), undefined);
		serf.userMessage(query({ port: 53 }), undefined);
		expect(sent).toEqual([]);
	});
});

describe('a query whose sender is not known yet', () => {
	const UNKNOWN = { id: 7, port: 8_000 };

	it('is answered once and rebroadcast once, if it is repeated until the sender is known', () => {
		const { serf, host, asked, sent, broadcasts } = rig();
		const repeat = (): void => {
			for (let copy = 0; copy < 2; copy++) serf.userMessage(query(UNKNOWN), undefined);
		};
		repeat();
		expect([asked.length, sent.length]).toEqual([0, 0]);
		Object.assign(host, { memberAt: () => member('other') });
		repeat();
		expect([asked.length, sent.length, broadcasts.length]).toEqual([1, 1, 1]);
	});

	it('is forgotten after too many later ones', () => {
		const { serf, host, asked } = rig();
		for (let time = 1; time <= UNANSWERED_MAX + 1; time++) serf.userMessage(query({ ...UNKNOWN, time }), undefined);
		Object.assign(host, { memberAt: () => member('other') });
		for (const time of [1, 2]) serf.userMessage(query({ ...UNKNOWN, time }), undefined);
		expect(asked.map(({ time }) => time)).toEqual([2]);
	});
});
