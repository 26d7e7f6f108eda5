// Says why a due time has not started, and warns if that lasts.

import { jobAdvice } from '../../../status/index.ts';
import type { Instant } from '../../../swim/index.ts';
import { type GroupContext, isLivePeer, isShutDown } from '../context.ts';
import { gapOf } from '../gaps.ts';
import { IDLE_MS, notRunning, type Report, type Wait } from '../reports.ts';
import { AHEAD_MS, type Moment } from './ledger.ts';
import type { Backlog, Schedule } from './schedule.ts';

/** Why a due time has not started, or why none is near. */
export function waitOf(context: GroupContext, schedule: Schedule, { now, wall }: Moment): Wait | undefined {
	const { backlog, entry, owner } = schedule;
	if (entry.last > wall + AHEAD_MS)
		return { reason: 'clock', detail: `it has already run for ${new Date(entry.last).toISOString()}` };
	if (!backlog || isShutDown(context, schedule)) return undefined;
	const wait = previousRun(context, schedule) ?? backlog.wait;
	if (wait) return wait;
	if (owner === context.name) return { reason: schedule.quorum ? 'votes' : 'hand-over', detail: 'it is starting' };
	return now < backlog.idleSince + IDLE_MS ? undefined : { reason: 'unconfirmed', detail: 'no member has claimed it' };
}

/**
 * Warns if a due time has waited too long, and returns when a warning will be due. A wait for a long previous run has
 * its own warning, because it is not an outage.
 */
export function reportBacklog(context: GroupContext, schedule: Schedule, backlog: Backlog, at: Moment): Instant {
	const wait = waitOf(context, schedule, at);
	const problem = wait?.reason === 'overrun' ? 'overrun' : 'outage';
	if (problem === 'overrun') backlog.idleSince = at.now;
	const reportAt = (problem === 'overrun' ? backlog.since : backlog.idleSince) + IDLE_MS;
	// The warning that no member can run the schedule also covers the time until its new voters may vote.
	if (problem === 'outage' && schedule.outage.reportedSince !== undefined) backlog.reported = problem;
	if (wait && at.now >= reportAt && backlog.reported !== problem) {
		backlog.reported = problem;
		const cause = gapOf(context, schedule) ?? wait;
		context.report(schedule, problem === 'overrun' ? overrun(wait) : notRunning(cause));
	}
	return reportAt;
}

/** Defined if the due time waits for a previous run. */
function previousRun(context: GroupContext, { entry }: Schedule): Wait | undefined {
	const { runner, outcome } = entry.history.unfinished ?? {};
	if (runner === undefined || !isLivePeer(context, runner)) return undefined;
	if (context.member(runner)?.state === 'suspect') return unresponsive(runner);
	const where = runner === context.name ? 'this node' : runner;
	return outcome === 'aborted'
		? { reason: 'hand-over', detail: `the aborted run on ${where} has not returned` }
		: { reason: 'overrun', detail: `the previous run on ${where} has not ended` };
}

export function unresponsive(runner: string): Wait {
	return { reason: 'unconfirmed', detail: `${runner} may still be in a run, and does not respond` };
}

function overrun({ reason, detail }: Wait): Report {
	const before = `a due time has waited for ${IDLE_MS / 1_000} s for`;
	return { code: 'MESH_SCHEDULE_OVERRUN', before, after: `: ${detail}; ${jobAdvice(reason)}` };
}
