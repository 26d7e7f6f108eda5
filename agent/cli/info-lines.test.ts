// Formatting of `info`: discovery, views, refutations and traffic rates.

import { describe, expect, it } from 'vitest';
import { discoveryObject, infoObject } from '../../src/status/index.ts';
import type { MemberState } from '../../src/swim/index.ts';
import { captured } from '../../test/support/captured-terminal.ts';
import { testMember, testSource } from '../../test/support/status-source.ts';
import { discoveryRows, infoLines } from './info-lines.ts';

describe('discoveryRows', () => {
	const now = Date.parse('2026-11-22T14:02:34.000Z');

	it('shows the result, age and problem of each provider', () => {
		const text = 'a.example does not exist (ENOTFOUND); check with: getent ahosts a.example';
		const rows = discoveryRows(
			{
				provider: 'static,k8s',
				peers: [],
				providers: [
					{
						provider: 'static',
						peers: ['10.0.0.1:7946'],
						answeredAt: '2026-11-22T14:02:32.000Z',
						errors: 2,
						problem: { code: 'unresolved', text },
					},
					{ provider: 'k8s', peers: [], answeredAt: null, errors: 0, problem: null },
				],
			},
			now,
			31,
		);
		expect(rows).toEqual([
			['discovery', 'static', '1 address, 2.0s ago'],
			['', '', text],
			['', 'k8s', 'no answer yet; 31 known addresses'],
		]);
	});

	it('reports that no discovery is configured', () => {
		const none = { provider: 'none', peers: [], providers: [] };
		const text = 'waits for other nodes to join; 0 known addresses';
		expect(discoveryRows(none, now, 0)).toEqual([['discovery', 'none', text]]);
	});
});

const facts = {
	version: '1.2.3',
	node: '20.20.2',
	loop: { p99Ms: 1, maxMs: 2 },
	keys: 0,
	label: null,
	discovery: discoveryObject([]),
};

it('shows each job of the node, and why it does not run', () => {
	const job = { group: {}, quorum: 2, owner: 'b', reason: null, detail: null };
	const jobs = [
		{ ...job, key: 'mail', state: 'standby' },
		{ ...job, key: 'report', state: 'waiting', reason: 'votes', detail: 'it has 1 of 2 votes' },
	] as const;
	const source = Object.assign(testSource([testMember('a')]), { jobs });
	const lines = infoLines(infoObject(source, 'a', facts)!, captured().terminal);
	expect(lines.filter((line) => line.startsWith('  job'))).toEqual([
		'  job              mail               standby: owned by b',
		'  job              report             waiting: it has 1 of 2 votes',
	]);
});

it('shows the local health beside a recent stall', () => {
	const source = Object.assign(testSource([testMember('a')]), { health: 4 });
	Object.assign(source.counters, { stalls: 1 });
	source.emit({ type: 'stall', lateMs: 217, at: 0, seq: 1 });
	expect(infoLines(infoObject(source, 'a', facts)!, captured().terminal)).toContain(
		'  local health     Poor, 4 (worst: 7) event loop p99 1.0ms, stalled once, last within 10m',
	);
	const stalling = infoObject(source, 'a', { ...facts, loop: { p99Ms: 510, maxMs: 510 } })!;
	expect(infoLines(stalling, captured().terminal).join()).toContain('(worst: 7) overloaded: event loop p99 510ms');
});

describe('the view of another member', () => {
	const viewOf = (state: MemberState): string | undefined => {
		const source = testSource([testMember('a'), testMember('b', { state })]);
		source.heardView = () => ({ digest: 'c7e8fe9b00000000', heardAt: 98_000, differsSince: undefined });
		const info = infoObject(source, 'b', facts);
		return info && infoLines(info, captured().terminal).find((line) => line.startsWith('  view'));
	};

	it.each<[MemberState, string]>([
		['alive', 'agrees, received 2.0s ago'],
		['suspect', 'outdated, received 2.0s ago'],
		['dead', 'outdated, received 2.0s ago'],
		['left', 'outdated, received 2.0s ago'],
	])('%s: %s', (state, text) => {
		expect(viewOf(state)).toBe(`  view             c7e8fe9b           ${text}`);
	});
});

describe('the last refutation of this node', () => {
	it.each([
		['b', ', suspected by b'],
		['', ''],
		['a', ''],
	])('names the suspecting member if known: "%s"', (by, clause) => {
		const source = testSource([testMember('a')]);
		source.emit({ type: 'refuted', by, incarnation: 2, at: 0, seq: 1 });
		const info = infoObject(source, 'a', facts);
		const lines = info ? infoLines(info, captured().terminal) : [];
		expect(lines.find((line) => line.startsWith('  incarnation'))).toMatch(
			new RegExp(`last refuted [\\d:.]+${clause}$`),
		);
	});
});
