// When the new owner of a job without a quorum may start it.

import { expect, it, vi } from 'vitest';
import { testGroup } from '../../../test/support/job-group.ts';
import type { GroupContext } from './context.ts';
import { Departures } from './departures.ts';
import { HandOver, SETTLE_MS } from './hand-over.ts';
import { Job } from './job.ts';
import { StandIns } from './stand-ins.ts';

function handOverOf(context: GroupContext, ...waiting: Job[]): HandOver {
	const jobs = new Set(waiting);
	return new HandOver(context, jobs, new Departures(context, new StandIns(context, jobs, () => undefined)));
}

it('ignores a response from before the key moved away and back', () => {
	const { context, job, response } = testGroup(['b']);
	const handOver = handOverOf(context, job);
	handOver.step(SETTLE_MS);
	const late = response('idle');
	job.release();
	job.hold(2_000);
	const now = 2_000 + SETTLE_MS;
	handOver.step(now);

	handOver.receive(now, 'b', late);
	handOver.step(now);
	expect(handOver.isDone(job.term!)).toBe(false);

	handOver.receive(now, 'b', response('idle'));
	handOver.step(now);
	expect(handOver.isDone(job.term!)).toBe(true);
});

it('still asks the members if the timeout has passed during a stall of this process', () => {
	const { context, job, response } = testGroup(['b']);
	const handOver = handOverOf(context, job);
	handOver.step(0);
	handOver.step(60_000);
	expect(handOver.isDone(job.term!)).toBe(false);

	handOver.receive(60_001, 'b', response('idle'));
	handOver.step(60_001);
	expect(handOver.isDone(job.term!)).toBe(true);
});

it.each([
	['has been handed over', true, ['id', 'later']],
	['has only been held for a second', false, ['id']],
])('asks for the other waiting jobs only if it saves a round: the first %s', (_, isHandedOver, ids) => {
	const { context, job } = testGroup(['b']);
	const later = new Job({ context, changed: () => undefined }, { id: 'later', key: 'later', run: () => undefined });
	later.hold(20);
	if (isHandedOver) context.handedOver.add(30, job.id);
	const send = vi.spyOn(context, 'send');
	handOverOf(context, job, later).step(isHandedOver ? 30 : SETTLE_MS);
	expect(send.mock.calls.flatMap(([, , jobs]) => Array.from(jobs, ({ id }) => id))).toEqual(ids);
});
