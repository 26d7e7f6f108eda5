// Journals that released agents recorded in a Serf cluster still replay.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { SerfType } from '../../src/serf/fields.ts';
import { createReplayDelegate, encodeUserEvent } from '../../src/serf/index.ts';
import { encodeJoin, encodeLeave } from '../../src/serf/messages.ts';
import { encodeRelay } from '../../src/serf/query-messages.ts';
import { type Delegate, utf8 } from '../../src/swim/index.ts';
import { describeWith } from '../interop/support/programs.ts';
import { SerfAgent } from '../interop/support/serf-agent.ts';
import { startAgentProcess } from '../support/agent-process.ts';
import { cli } from '../support/cli.ts';
import { member, query, state } from '../support/serf-rig.ts';
import { importEntryPoint } from './entry-points.ts';
import { describeReleases } from './release-build.ts';
import { RELEASE_0_1_0_A } from './releases.ts';

const NAMES = ['us', 'other', 'third', 'non-member'];
const ADDRESSES = [Uint8Array.of(10, 0, 0, 9), Uint8Array.of(10, 9, 9, 9), new Uint8Array(3)];

const name = fc.constantFrom(...NAMES);
const time = fc.nat({ max: 6 });
const event = fc.record({ time, name: fc.constantFrom('deploy', 'reload'), payload: fc.constant(utf8('v2')) });
const message = fc.oneof(
	fc.record({ time, node: name }).map(encodeJoin),
	fc.record({ time, node: name, prune: fc.boolean() }).map(encodeLeave),
	event.map(encodeUserEvent),
	fc
		.record({
			time,
			id: fc.nat({ max: 3 }),
			name: fc.constantFrom('load', '_serf_conflict', '_serf_list-keys'),
			payload: name.map(utf8),
			addr: fc.constantFrom(...ADDRESSES),
			flags: fc.nat({ max: 3 }),
			relayFactor: fc.nat({ max: 2 }),
			source: name,
		})
		.map(query),
	fc.constant(
		encodeRelay({
			to: { host: '10.0.0.9', port: 7946 },
			name: 'other',
			message: Uint8Array.of(SerfType.queryResponse),
		}),
	),
	fc.uint8Array({ maxLength: 3 }),
);
const exchange = fc
	.record({
		memberTime: fc.integer({ min: 1, max: 6 }),
		statusTimes: fc.uniqueArray(fc.tuple(name, time), { selector: ([each]) => each }).map((all) => new Map(all)),
		left: fc.uniqueArray(name),
		events: fc.array(event, { maxLength: 2 }),
	})
	.map(state);
/** A call of the delegate. */
type Call = readonly [method: 'userMessage' | 'remoteState' | 'leaving', ...args: unknown[]];
const call: fc.Arbitrary<Call> = fc.oneof(
	{ weight: 5, arbitrary: fc.tuple(fc.constant('userMessage' as const), message) },
	{ weight: 2, arbitrary: fc.tuple(fc.constant('remoteState' as const), exchange, fc.boolean()) },
	{ weight: 1, arbitrary: fc.constant(['leaving'] as const) },
);

/** Applies the calls, and returns the delegate's actions and its state after each call. */
function answersOf(serf: Delegate, calls: readonly Call[]): readonly unknown[] {
	const answers: unknown[] = [];
	const members = ['us', 'other', 'third'].map((each) => member(each));
	serf.attach?.({
		self: members[0]!,
		nameHolder: member('non-member'),
		member: (wanted) => members.find((each) => each.name === wanted),
		memberAt: ({ host }) => members.find(({ address }) => address.host === host),
		others: (count) => members.slice(1, 1 + count),
		remove: (...args) => answers.push(['remove', ...args]),
		broadcast: (...args) => answers.push(['broadcast', ...args]),
		send: (...args) => answers.push(['send', ...args]),
	});
	for (const [method, ...args] of calls) {
		(serf[method] as (...args: unknown[]) => void)(...args);
		answers.push(serf.localState?.(false));
	}
	return answers;
}

await describeReleases(({ binary, commit, directory: release }) => {
	it.runIf(commit === RELEASE_0_1_0_A.commit)(
		'createReplayDelegate behaves like the released Serf delegate for any input',
		async () => {
			const { createSerfDelegate } = await importEntryPoint<{ createSerfDelegate: () => Delegate }>(release, '/serf');
			fc.assert(
				fc.property(fc.array(call, { maxLength: 20 }), (calls) => {
					expect(answersOf(createReplayDelegate(1), calls)).toEqual(answersOf(createSerfDelegate(), calls));
				}),
				{ numRuns: 500 },
			);
		},
	);

	describeWith('serf', 'a journal from a Serf cluster', () => {
		it('replays to the same member list after joins, leaves, removals, events and queries', {
			timeout: 120_000,
		}, async () => {
			const directory = await mkdtemp(join(tmpdir(), 'longbow-serf-journal-'));
			const env = { LONGBOW_GOSSIP_COMPAT: 'serf' };
			const journal = join(directory, 'released.lbj');
			const serf = await SerfAgent.start({ name: 'serf-1' });
			const released = await startAgentProcess('released', {
				binary,
				join: [serf.address],
				env: { ...env, LONGBOW_JOURNAL: journal },
			});
			const current = await startAgentProcess('current', { join: [released.gossip], env });
			try {
				// Joins through the recorded agent, which then transfers its event history.
				await serf.command('event', 'deploy', 'v1');
				const short = await SerfAgent.start({ name: 'serf-2', join: released.gossip });
				const crashing = await SerfAgent.start({ name: 'serf-3', join: released.gossip });
				for (const name of ['released', 'current', 'serf-2', 'serf-3']) await serf.willShow(name, { status: 'alive' });
				await cli(['event', 'deploy', 'v2', '--addr', current.status]);
				await cli(['query', 'load', '--wait', '1s', '--addr', current.status]);
				await serf.command('query', '-timeout=1s', '-relay-factor=2', 'load');
				await serf.command('force-leave', 'released');
				await short.command('leave');
				await crashing.process.end();
				// Gossip can miss a member, and without the intent, Serf shows a leave as a failure.
				await serf.willShow('serf-2', { status: expect.stringMatching(/^(left|failed)$/) });
				await serf.willShow('serf-3', { status: 'failed' });
				await serf.command('force-leave', 'serf-3');
				await serf.willShow('serf-3', { status: 'left' });
				// A join exchanges the full state, so the refutation of the forced leave does not depend on gossip.
				await serf.command('join', released.gossip);
				await serf.willShow('released', { status: 'alive' });
				await released.end('SIGTERM');

				const line = ['replay', journal, '--json'];
				const [recorded, replayed] = await Promise.all([cli(line, { binary }), cli(line)]);
				expect([recorded.code, replayed.code], replayed.err).toEqual([0, 0]);
				const { members } = JSON.parse(recorded.out);
				expect(members).toHaveLength(5);
				expect(JSON.parse(replayed.out).members).toMatchObject(members);
			} finally {
				await Promise.all([released.end(), current.end()]);
				await rm(directory, { recursive: true, force: true });
			}
		});
	});
});
