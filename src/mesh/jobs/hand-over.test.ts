// When the new owner of a job without a quorum may start it.

import { expect, it } from 'vitest';
import { testGroup } from '../../../test/support/job-group.ts';
import type { GroupContext } from './context.ts';
import { Departures } from './departures.ts';
import { HandOver, SETTLE_MS } from './hand-over.ts';
import type { Job } from './job.ts';
import { StandIns } from './stand-ins.ts';

function handOverOf(context: GroupContext, job: Job): HandOver {
	const jobs = new Set([job]);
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
