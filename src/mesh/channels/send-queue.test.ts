// What a send queue accepts, and which acknowledgements release its records.

import { expect, it } from 'vitest';
import { Kind } from '../../swim/index.ts';
import { Notice, type Outcome } from './outgoing.ts';
import { allocateRecord, rulesOf } from './record.ts';
import { SendQueue } from './send-queue.ts';

function newQueue(): { queue: SendQueue; outcomes: Outcome[] } {
	const outcomes: Outcome[] = [];
	const settle = (_: unknown, outcome: Outcome): void => void outcomes.push(outcome);
	return { queue: new SendQueue({ isLocal: false, isIdentified: true, settle }, 0), outcomes };
}

const recordOf = (kind: Kind, bytes: number): Notice => new Notice(allocateRecord(kind, bytes), () => undefined);

it.each([
	['messages', 'replies', Kind.oneWay, Kind.reply],
	['replies', 'messages', Kind.reply, Kind.oneWay],
])('has room for %s while it is full of %s', (_, __, other, kind) => {
	const { queue } = newQueue();
	const record = recordOf(kind, 1_048_576);
	while (queue.end < rulesOf(kind).queueBytes) queue.push(record);
	expect([queue.accepts(kind), queue.accepts(other)]).toEqual([false, true]);
});

it('ignores an acknowledgement of more than it has queued', () => {
	const { queue, outcomes } = newQueue();
	queue.push(recordOf(Kind.oneWay, 10));
	queue.acknowledge(queue.end + 1, queue.end + 1, 0);
	expect([queue.read, outcomes]).toEqual([0, []]);
	queue.acknowledge(queue.end, queue.end, 0);
	expect(outcomes).toEqual(['acknowledged']);
});
