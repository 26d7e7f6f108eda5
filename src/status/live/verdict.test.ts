// Tests the verdict for each cluster state, in order of severity.

import { describe, expect, it } from 'vitest';
import { liveMember, liveSnapshot } from '../../../dashboard/state/samples.ts';
import { testMember, testSource } from '../../../test/support/status-source.ts';
import { clock } from '../../base/clock.ts';
import type { Member } from '../../swim/index.ts';
import { otherConditions } from '../conditions/conditions.ts';
import type { StatusSource } from '../source.ts';
import type { LiveSnapshot } from './live.ts';
import { plainText, type VerdictContext, verdictOf } from './verdict.ts';

const NOW = Date.parse('2026-11-22T14:02:34.000Z');
const context: VerdictContext = { now: NOW, times: clock(true), host: 'longbow-07:9090' };

const alive = (count: number, zone: string | null = null) =>
	Array.from({ length: count }, (_, at) => liveMember(`longbow-${String(at).padStart(3, '0')}`, { zone }));
const suspect = (name: string, leftMs: number, zone: string | null = null) =>
	liveMember(name, { Status: 1, since: NOW - 2_000, deadAt: NOW + leftMs, zone });
const dead = (name: string, agoMs: number, zone: string | null = null) =>
	liveMember(name, { Status: 2, since: NOW - agoMs, zone });

const OLD = NOW - 3 * 3_600_000;
const odd = { member: 'longbow-437', digest: '03be44d0', since: NOW - 40_000, heardAt: NOW - 1_000 };

const withOthers = (snapshot: LiveSnapshot, members: readonly Member[], source: StatusSource = testSource()) => ({
	...snapshot,
	otherConditions: otherConditions(source, members),
});
const cutOff = (name: string, helper: string | undefined) =>
	testMember(name, { cutPath: { helper }, address: { host: '10.0.0.9', port: 7946 } });
const CHECK_ROUTES = 'Check routes and firewalls between this host and 10.0.0.9, in both directions.';

const TABLE: readonly (readonly [
	kind: string,
	snapshot: ReturnType<typeof liveSnapshot>,
	line: string,
	detail: string,
])[] = [
	[
		'not-alive',
		withOthers(liveSnapshot(alive(3)), [testMember('api', { tags: { w: '0', 'health-check': 'http-503' } })]),
		'All 3 are alive, but 1 health check fails.',
		"api owns no keys while the check of its service fails (HTTP status 503). Check that the service runs and answers; its agent's log names the last error.",
	],
	[
		'not-alive',
		withOthers(liveSnapshot(alive(3)), [testMember('api', { degraded: true })]),
		'All 3 are alive, but 1 is degraded.',
		'api loses many packets, so requests are routed to other members. Look for dropped packets and errors on its host.',
	],
	[
		'not-alive',
		withOthers(liveSnapshot(alive(3)), [cutOff('api', 'db')]),
		'All 3 are alive, but 1 path is cut.',
		`api does not answer this node directly; messages take a detour through db. ${CHECK_ROUTES}`,
	],
	[
		'not-alive',
		withOthers(liveSnapshot(alive(4)), [cutOff('api', 'db'), cutOff('old', undefined)]),
		'All 4 are alive, but 2 paths are cut.',
		`old does not answer this node directly; there is no detour, so messages fail. ${CHECK_ROUTES}`,
	],
	[
		'not-alive',
		liveSnapshot([...alive(2), ...['a', 'b', 'c', 'd'].map((name) => liveMember(name, { Silent: true }))]),
		'4 of 6 are silent.',
		'Many stopped answering at once. Their hosts are gone, or this node is cut off.',
	],
	[
		'not-alive',
		liveSnapshot([...alive(2), dead('a', 1_000), liveMember('b', { Silent: true })]),
		'1 of 4 is silent.',
		'Many stopped answering at once. Their hosts are gone, or this node is cut off.',
	],
	[
		'well',
		liveSnapshot(alive(24), { mesh: { changedAt: OLD } }),
		'All 24 members are alive.',
		'Nothing has changed since 11:02:34, 3 h ago.',
	],
	[
		'not-alive',
		liveSnapshot([...alive(22), suspect('longbow-17', 3_100), dead('longbow-09', 41_000)]),
		'1 suspect, 1 dead. The other 22 agree.',
		'longbow-17 is declared dead in 3.1 s unless it refutes. longbow-09 died 41 s ago; its keys have moved.',
	],
	[
		'not-alive',
		liveSnapshot([...alive(2), suspect('longbow-02', 3_100)]),
		'1 of 3 is suspect. The other 2 agree.',
		'longbow-02 is declared dead in 3.1 s unless it refutes.',
	],
	[
		'not-alive',
		liveSnapshot(
			[
				...alive(593, 'eu-1a'),
				...[3_100, 6_800, 8_400, 9_000].map((ms, at) => suspect(`longbow-9${at}0`, ms, at < 3 ? 'eu-1c' : 'eu-1a')),
				...[42_000, 50_000].map((ms, at) => dead(`longbow-8${at}0`, ms, 'eu-1c')),
			],
			{ views: { differing: [odd] } },
		),
		'4 suspect, 2 dead of 599. 5 of the 6 are in eu-1c.',
		'Next to be declared dead: longbow-900 in 3.1 s. One view differs from the rest: longbow-437.',
	],
	[
		'views-differ',
		liveSnapshot(alive(24), { views: { differing: [odd] } }),
		'All 24 are alive, but 1 view differs.',
		'longbow-437 has had a different view for 40 s.',
	],
	[
		'slow',
		liveSnapshot(alive(3), { health: { score: 4, word: 'Poor' } }),
		'This node is slow, or packets are lost.',
		'Local health is Poor, 4 (worst: 7). Check its CPU limit and the network.',
	],
	[
		'alone',
		liveSnapshot(alive(1), { node: { startedAt: OLD } }),
		'This node is alone. Discovery found 0 addresses.',
		'No peer has responded yet.',
	],
	[
		'starting',
		liveSnapshot(alive(1), { node: { startedAt: NOW - 800 } }),
		'longbow-000 has just started and is looking for peers.',
		'It started just now.',
	],
	[
		'split',
		liveSnapshot([...alive(14), ...Array.from({ length: 10 }, (_, at) => dead(`longbow-9${at}`, 60_000, 'eu-1c'))], {
			mesh: { split: { here: 14, elsewhere: 10, since: NOW - 60_000, zone: 'eu-1c' } },
		}),
		'The cluster is split: 14 here, 10 elsewhere.',
		'The 10 are all in eu-1c. The first was lost at 14:01:34. Both sides merge automatically once they reach each other again.',
	],
	[
		'split',
		liveSnapshot([...alive(3), suspect('longbow-04', 3_100), dead('longbow-05', 9_000)], {
			mesh: { split: { here: 4, elsewhere: 2, since: NOW - 9_000, zone: null } },
		}),
		'The cluster is split: 4 here, 2 elsewhere.',
		'longbow-04 is declared dead in 3.1 s unless it refutes. The first was lost at 14:02:25. Both sides merge automatically once they reach each other again.',
	],
];

describe('the verdict', () => {
	it.each(TABLE)('%s', (kind, snapshot, line, detail) => {
		const verdict = verdictOf(snapshot, context);
		expect([verdict.kind, plainText(verdict.line).trim(), plainText(verdict.detail).trim()]).toEqual([
			kind,
			line,
			detail,
		]);
	});

	it('reports a lost connection before anything else', () => {
		const silence = { forMs: 38_200, nextTryMs: 3_400, reason: undefined };
		const [, , , , , , , , [, snapshot]] = TABLE as typeof TABLE & { 8: (typeof TABLE)[number] };
		const verdict = verdictOf({ ...snapshot, at: NOW }, { ...context, silence });
		expect(plainText(verdict.line)).toBe('No updates from longbow-000 for 38 s.');
		expect(plainText(verdict.detail)).toBe('Showing data from 14:02:34. Trying again in 4 s.');
	});

	it('reports the connection attempt, then the unreachable host and the reason', () => {
		expect(plainText(verdictOf(undefined, context).line)).toBe('Asking longbow-07:9090…');
		const silence = { forMs: 1_000, nextTryMs: 0, reason: '16 pages already watch this node.' };
		const refused = verdictOf(undefined, { ...context, silence });
		expect(plainText([...refused.line, ' ', ...refused.detail])).toBe(
			'No data from longbow-07:9090. Trying again now. 16 pages already watch this node.',
		);
	});

	it('reports a restart for a minute', () => {
		const snapshot = liveSnapshot(alive(3), { mesh: { changedAt: OLD } });
		const detailAfter = (ms: number): string =>
			plainText(verdictOf(snapshot, { ...context, restartedAt: NOW - ms }).detail);
		expect(detailAfter(8_000)).toMatch(/^longbow-000 restarted 8 s ago\. Nothing has changed/);
		expect(detailAfter(61_000)).toMatch(/^Nothing has changed/);
	});

	it('reports a slow topic, unless something is more urgent', () => {
		const slowTopics = [{ topic: 'index', running: 1_024 }];
		const source = {
			...testSource(),
			messages: { members: [], slowTopics, stalledTopics: [], missed: 0, lastLoss: null },
		};
		const verdict = verdictOf(withOthers(liveSnapshot(alive(3)), [], source), context);
		expect(plainText([...verdict.line, ' ', ...verdict.detail])).toBe(
			'All 3 are alive, but 1 topic is slow. The messages of index wait. Make its subscribers faster, or send less.',
		);
		const withDeath = withOthers(liveSnapshot([...alive(2), dead('b', 1_000)]), [], source);
		expect(plainText(verdictOf(withDeath, context).line)).not.toContain('slow');
	});

	it('does not blame a missing permission to watch if discovery has found peers', () => {
		const details = ['HTTP 403', 'allowed to list but not to watch pods'].map((text) => {
			const problem = { code: 'forbidden', text };
			const discovery = [{ provider: 'k8s', addresses: 3, answeredAt: null, errors: 1, problem }];
			const snapshot = { ...liveSnapshot(alive(1), { node: { startedAt: OLD } }), discovery };
			return plainText(verdictOf(snapshot, context).detail).trim();
		});
		expect(details).toEqual(['HTTP 403', 'No peer has responded yet.']);
	});

	it('still names a crash as the cause of a death while packets of some host are rejected', () => {
		const source = testSource();
		const from = { host: '10.9.9.9', port: 7946 };
		for (const seq of [1, 2, 3])
			source.emit({ type: 'rejected', seq, at: source.now(), code: 'cannot-decrypt', detail: '', from });
		const { detail } = verdictOf(withOthers(liveSnapshot([...alive(2), dead('b', 1_000)]), [], source), context);
		expect(plainText(detail)).toContain('It has stopped, or the network to it is cut. Packets from 10.9.9.9');
	});

	it('ignores a view that differed only once', () => {
		const young = { ...odd, since: odd.heardAt };
		expect(verdictOf(liveSnapshot(alive(3), { views: { differing: [young] } }), context).kind).toBe('well');
	});
});
