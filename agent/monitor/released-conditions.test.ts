// The headline of the monitor for an agent of 0.16.0, whose snapshot has no `otherConditions`.

import { expect, it } from 'vitest';
import { clock } from '../../src/base/index.ts';
import { HEALTH_CHECK_TAG, type LiveMember, type LiveSnapshot, MARKS } from '../../src/status/index.ts';
import { WEIGHT_TAG } from '../../src/swim/index.ts';
import { AT, liveMember, liveSnapshot } from '../../test/support/live-snapshot.ts';
import { verdictLines } from './verdict.ts';

function headline(snapshot: LiveSnapshot): string {
	const { line, detail } = verdictLines(snapshot, AT, clock(true));
	return [...line, ...detail].map(({ text }) => text).join('');
}

function withPeer(peer: Partial<LiveMember>): LiveSnapshot {
	return liveSnapshot([liveMember('a'), { ...liveMember('b'), ...peer }]);
}

it.each<[Partial<LiveMember>, string]>([
	[{ Tags: { [HEALTH_CHECK_TAG]: 'http-500', [WEIGHT_TAG]: '0' } }, '1 health check fails'],
	[{ CutPath: { Helper: null } }, '1 path is cut'],
	[{ probes: MARKS.helper.repeat(8) }, '1 path is cut'],
	[{ Degraded: true }, '1 is degraded'],
])('names a member with %j, unless the agent lists its conditions', (peer, title) => {
	expect(headline(withPeer(peer))).toMatch(new RegExp(`but ${title}.*longbow-mesh why b$`));
	expect(headline({ ...withPeer(peer), otherConditions: [] })).not.toContain(title);
});

it('names a slow topic', () => {
	const service = { slowTopics: { total: 2, rows: [{ topic: 'orders', running: 1 }] } } as LiveSnapshot['service'];
	expect(headline(Object.assign(withPeer({}), { service }))).toMatch(/2 topics are slow.*orders/);
});

it('names the host whose packets a lone node rejects', () => {
	const alone = liveSnapshot([liveMember('a')]);
	const health = { ...alone.health, rejecting: { host: '10.0.0.2', cause: 'label' } } as const;
	expect(headline({ ...alone, health })).toContain('Packets from 10.0.0.2 are rejected: its label differs');
});
