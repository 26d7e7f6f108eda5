// Retransmission of Serf queries that gossip does not deliver to every member.

import { expect, it, vi } from 'vitest';
import { testScope } from '../../../test/support/scope.ts';
import { testMember } from '../../../test/support/status-source.ts';
import { EMPTY, seededRandom, utf8 } from '../../base/index.ts';
import { QueryFlag } from '../../serf/index.ts';
import { Scope } from '../runtime/scope.ts';
import type { Losses } from './losses.ts';
import type { MessageTraces } from './message-traces.ts';
import { SerfMessenger, type SerfMessengerNode } from './serf-messenger.ts';
import { Topics } from './topics.ts';

const MEMBERS = ['a', 'b', 'c'].map((name, i) => testMember(name, { address: { host: '10.0.0.1', port: i + 1 } }));

it('sends a query again to members that have not acknowledged it', async () => {
	const sent: number[] = [];
	let answer = (_from: string, _flags: number): unknown => undefined;
	const node: SerfMessengerNode = {
		self: MEMBERS[0]!,
		liveMembers: () => MEMBERS,
		status: { config: { limits: { userBroadcasts: 1 } }, sizes: { userBroadcasts: 0 } } as SerfMessengerNode['status'],
		member: (name) => MEMBERS.find((each) => each.name === name),
		perform(command) {
			if (command.type === 'receive') answer('b', QueryFlag.ack);
			else {
				sent.push(command.to.port);
				for (const from of ['b', 'c']) answer(from, 0);
			}
		},
	};
	const id = seededRandom(1).uint32();
	const messenger = new SerfMessenger({
		topics: new Topics(testScope(), {} as Losses, {} as MessageTraces, 5_000),
		scope: new Scope({ ...testScope().runtime, random: seededRandom(1) }),
		node: () => node,
	});
	answer = (from, flags) => messenger.answered({ time: 1, id, from, flags, payload: utf8(from) });
	const answers: string[] = [];
	const onReply = (from: string): unknown => answers.push(from);
	const end = messenger.request({
		topic: 't',
		bytes: EMPTY,
		waitsFor: new Set(['b', 'c']),
		isForAll: true,
		calledAt: 0,
		timeoutMs: 10_000,
		onReply,
	});
	await vi.waitFor(() => expect([sent, answers]).toEqual([[3], ['b', 'c']]), 10_000).finally(end);
});
