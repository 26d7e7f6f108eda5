// One registered schedule: plans its next due time, and records the outcome of each run on this node.

import type { DueTimeCounts, DueTimeOutcome } from '../../../status/index.ts';
import type { Instant } from '../../../swim/index.ts';
import { errorText } from '../../api/errors.ts';
import type { ScheduleArguments } from '../../api/group.ts';
import { detached } from '../../runtime/async-context.ts';
import { isThenable } from '../../runtime/thenable.ts';
import type { GroupContext } from '../context.ts';
import { type Run, TIME_MAX } from '../notes.ts';
import { NEVER } from '../protocol.ts';
import { failureOf, type Wait } from '../reports.ts';
import { Task, type TaskKeeper } from '../task.ts';
import { latestDue, nextDue } from './due-times.ts';
import { adoptPlan, baseOf, type Entry, planOf } from './ledger.ts';

/** The time from when this node has noticed a due time until a member has claimed it. */
export interface Backlog {
	readonly since: Instant;
	/** Since when the due time has been waiting for a reason other than a previous run. */
	idleSince: Instant;
	/** When a member that is not the owner steps in. */
	standInAt: Instant;
	retryAt: Instant;
	failures: number;
	/** Why the latest attempt has failed. */
	wait?: Wait | undefined;
	/** The subject of the latest warning. */
	reported?: 'overrun' | 'outage';
}

export interface ScheduleKeeper extends TaskKeeper<Schedule> {
	readonly context: GroupContext;
	/** Sends the new state of the schedule's run to the other members. */
	announce(schedule: Schedule): void;
	/** Sends the schedule's new plan to the other members. */
	replanned(schedule: Schedule): void;
}

export class Schedule extends Task {
	readonly entry: Entry;
	readonly lateMs: number;
	readonly counts: Record<keyof DueTimeCounts, number> = { onTime: 0, late: 0, skipped: 0 };
	/** The members that have not registered this schedule. */
	readonly absentees: Set<string> = new Set();
	/** The first due time that is not claimed; infinite if there is none. */
	nextDueAt: number = NEVER;
	backlog: Backlog | undefined;
	/** Whether a run has been announced, and its function has yet to be called. */
	isStarting = false;
	/** The error of the function `when`, and since when it has been failing. */
	whenFailure: { readonly error: string; readonly since: Instant } | undefined;
	cancelTimer: (() => void) | undefined;
	readonly #keeper: ScheduleKeeper;
	readonly #when: ScheduleArguments[1];
	readonly #function: ScheduleArguments[2];
	#registeredAt: number = NEVER;
	/** The time that `nextDueAt` follows. */
	#after: number | undefined;
	/** The latest run on this node. */
	#run: Run = { dueAt: 0, outcome: 'unknown' };
	/** The due time that its function gets, and the time after which it was planned. */
	#planned: { readonly at: number; readonly after?: number | undefined } = { at: 0 };
	/** Whether its function has returned without a promise. The run stays active until the next microtask. */
	#hasReturned = false;

	constructor(keeper: ScheduleKeeper, id: string, entry: Entry, [key, when, run, options = {}]: ScheduleArguments) {
		super(keeper, { id, key, quorum: options.quorum });
		this.#keeper = keeper;
		this.#when = when;
		this.#function = run;
		this.entry = entry;
		this.lateMs = options.lateMs ?? NEVER;
	}

	/** Brings `nextDueAt` up to date with the ledger. The first call is the registration. */
	plan(wall: number): void {
		const { entry } = this;
		const after = baseOf(entry);
		const registeredAt = Math.min(this.#registeredAt, wall);
		this.#registeredAt = registeredAt;
		if (after !== this.#after) {
			this.#after = after;
			// Keeps the backlog if the due time was only skipped because its claim had expired. That is no progress, and must
			// not postpone the warning.
			if (after !== entry.expired) this.backlog = undefined;
			this.#planAfter(after);
		}
		// If the members' plan is later than the registration, no due time was missed. An earlier `nextDueAt` then exists
		// only because the schedule has changed, and is not run.
		const planned = planOf(entry)?.dueAt ?? 0;
		if (this.nextDueAt <= registeredAt && planned > registeredAt) this.#planAfter(registeredAt);
		// Keeps the members' plan while this node catches up, because that plan shows that a due time was missed.
		if (this.nextDueAt <= registeredAt || this.whenFailure) return;
		const dueAt = Math.min(this.nextDueAt, TIME_MAX);
		if (adoptPlan(entry, { after, dueAt, registeredAt })) this.#keeper.replanned(this);
	}

	/** The due time to claim. The earlier ones are merged into its run. */
	latest(wall: number): ReturnType<typeof latestDue> {
		const next = Math.min(this.nextDueAt, wall);
		return detached(() => latestDue(this.#when, next, wall, (error) => this.#noteWhenFailure(error)));
	}

	/** Calls the function once the start has been `announced`. Resolves when it has returned. */
	async start(
		run: Pick<Run, 'dueAt' | 'runner' | 'merged'>,
		plannedAt: number,
		announced: Promise<void>,
	): Promise<void> {
		const { entry } = this;
		entry.runningDueAt = run.dueAt;
		this.#planned = { at: plannedAt, after: this.#after };
		this.isStarting = true;
		this.#hasReturned = false;
		this.#record({ ...run, outcome: 'unknown', isActive: true });
		await this.execute((signal, held) => this.#call(signal, held), announced);
		// The function was not called, because the node has closed or the lease has expired. That can happen while another
		// run blocks the process.
		if (this.isStarting) this.#noteAbort();
		this.isStarting = false;
		if (this.#run.outcome === 'unknown') entry.history.conclude({ dueAt: run.dueAt });
		const outcome = this.#run.outcome === 'unknown' ? 'completed' : this.#run.outcome;
		if (!this.#run.unstarted) this.#record({ ...run, outcome, durationMs: Math.round(this.now - this.startedAt) });
		entry.runningDueAt = undefined;
	}

	override abort(): void {
		if (this.isActive && !this.#hasReturned) this.#noteAbort();
		super.abort();
	}

	protected override fail(error: unknown): void {
		const { dueAt } = this.#run;
		const { context } = this.#keeper;
		if (this.#end('failed')) this.entry.history.fail(dueAt, failureOf(context, this.now, errorText(error)));
		this.warn(`for ${new Date(this.#planned.at).toISOString()}, and runs again at its next due time`, error);
	}

	#call(signal: AbortSignal, isHeld: () => boolean): unknown {
		if (this.scope.isClosed) return undefined;
		this.isStarting = false;
		this.startedAt = this.now;
		// The node may no longer run jobs, so this requests a step, which aborts the run.
		if (!this.#keeper.context.mayRun) this.#keeper.changed(this);
		const run = this.#function;
		const { dueAt } = this.#run;
		// After a stall, the function can see that `held` is false and return before the timer has aborted its signal. That
		// also counts as an abort.
		const held = (): boolean => {
			if (isHeld()) return true;
			if (this.isActive && this.#run.dueAt === dueAt) this.#noteAbort();
			return false;
		};
		const result = run({ dueAt: new Date(this.#planned.at), signal, ...(this.quorum && { held }) } as never);
		this.#hasReturned = !isThenable(result);
		return result;
	}

	/** Warns at once, because a run that ignores its signal may never return. */
	#noteAbort(): void {
		if (!this.#end('aborted')) return;
		const { context } = this.#keeper;
		const effect = this.#run.unstarted ? 'has not started and is left to members with the schedule' : 'is not repeated';
		context.report(this, {
			code: 'MESH_SCHEDULE_ABORTED',
			before: `aborting the run for ${new Date(this.#planned.at).toISOString()} of`,
			after: `, which ${effect}: ${this.#abortCause()}`,
		});
	}

	#abortCause(): string {
		const { mayRun, isHeld, peers } = this.#keeper.context;
		if (this.isRemoved) return 'the schedule was removed from this node';
		if (isHeld) return 'this node has had no peer yet (holdJobs); call runService right after createMesh';
		if (!mayRun)
			return 'this node is leaving, closed or displaced; await mesh.drain() before leave, so that runs can finish';
		if (peers.size < (this.quorum ?? 0))
			return 'its votes were not renewed, because too many members have left or died; await mesh.drain() on each before leave, with a timeoutMs that is longer than the run';
		return 'its votes were not renewed in time; check for stalls of this process, and the network';
	}

	/** Records the outcome of the run. Returns false if it already has one. */
	#end(outcome: DueTimeOutcome): boolean {
		if (this.#run.outcome !== 'unknown') return false;
		const run = { ...this.#run, outcome };
		const isUnstarted = this.isStarting && this.isRemoved;
		this.#record(isUnstarted ? { ...run, isActive: undefined, unstarted: this.#planned.after } : run);
		return true;
	}

	#record(run: Run): void {
		this.#run = run;
		this.entry.history.add(run);
		this.#keeper.announce(this);
	}

	/** After a failure, the next `plan` asks again. */
	#planAfter(after: number): void {
		try {
			this.nextDueAt = detached(() => this.#nextDue(after));
			this.whenFailure = undefined;
		} catch (error) {
			this.#noteWhenFailure(error);
			this.#after = undefined;
			this.nextDueAt = NEVER;
		}
	}

	/** Counts from the original time of a replaced run, so that later due times do not shift. */
	#nextDue(after: number): number {
		const next = nextDue(this.#when, this.entry.history.originOf(after));
		return next > after ? next : nextDue(this.#when, after);
	}

	#noteWhenFailure(error: unknown): void {
		if (!this.whenFailure) this.warn('to compute its next due time, and tries again every minute', error);
		this.whenFailure = { error: errorText(error), since: this.whenFailure?.since ?? this.now };
	}
}
