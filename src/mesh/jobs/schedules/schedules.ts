// The schedules of one group: finds their owners, and wakes each at its due times.

import type { JobStatus } from '../../../status/index.ts';
import type { Instant } from '../../../swim/index.ts';
import type { GroupContext } from '../context.ts';
import { gapOf, reportOutage } from '../gaps.ts';
import type { JobMessage } from '../protocol.ts';
import { notReady } from '../reports.ts';
import { Attempts, type AttemptsParts, type Step } from './attempts.ts';
import { Exchange } from './exchange.ts';
import { type Ledger, momentOf } from './ledger.ts';
import { LostRuns } from './lost-runs.ts';
import type { Schedule, ScheduleKeeper } from './schedule.ts';
import { scheduleStatus } from './status.ts';
import { waitOf } from './waits.ts';

/** Timers follow the monotonic clock, so the wall clock is read again after this time. */
const WALL_CHECK_MS = 60_000;

export class Schedules implements ScheduleKeeper {
	readonly context: GroupContext;
	/** The registered schedules by id, without those that were removed. */
	readonly all: Map<string, Schedule> = new Map();
	readonly #ledger: Ledger;
	readonly #exchange: Exchange;
	readonly #attempts: Attempts;
	readonly #lostRuns: LostRuns;
	readonly #changed = new Set<Schedule>();
	readonly #woken = new Set<Schedule>();
	#isStepping = false;

	constructor(parts: Omit<AttemptsParts, 'exchange'>) {
		this.context = parts.context;
		this.#ledger = parts.ledger;
		this.#exchange = new Exchange(parts.context, parts.ledger);
		this.#attempts = new Attempts({ ...parts, exchange: this.#exchange });
		this.#lostRuns = new LostRuns(parts.context, this.#exchange);
	}

	add(schedule: Schedule): void {
		schedule.assign(this.#ownerOf(schedule));
		this.all.set(schedule.id, schedule);
		this.#exchange.query(schedule);
		const { now, wall } = momentOf(this.context.scope);
		schedule.plan(wall);
		this.#lostRuns.follow(now, schedule);
		this.changed(schedule);
	}

	remove(schedule: Schedule): void {
		if (schedule.isRemoved) return;
		schedule.isRemoved = true;
		this.all.delete(schedule.id);
		this.#ledger.unregister(schedule.id);
		this.announce(schedule);
		this.context.surveySoon();
		schedule.release();
	}

	changed(schedule: Schedule): void {
		this.#changed.add(schedule);
		if (this.#changed.size === 1) this.context.wakeAt(this.context.scope.runtime.clock.now());
	}

	announce(schedule: Schedule): void {
		this.#exchange.update(schedule);
		this.changed(schedule);
	}

	replanned(schedule: Schedule): void {
		this.#exchange.replan(schedule);
	}

	/** Updates the owners of the schedules. Called when keys may have moved or quorums have changed. */
	followRing(): void {
		const { held, peers, mayRun, scope } = this.context;
		if (!mayRun) this.#lostRuns.survey(scope.runtime.clock.now());
		for (const schedule of this.all.values()) {
			for (const name of schedule.absentees) if (!peers.has(name)) schedule.absentees.delete(name);
			schedule.assign(this.#ownerOf(schedule));
			if (schedule.backlog || held.has(schedule)) this.#changed.add(schedule);
		}
	}

	/**
	 * Warns of lost runs and of schedules that no member can run, and returns when to call this method again. Unlike for
	 * jobs of `own`, owners are not queried, because every member notices a due time that is not claimed.
	 */
	survey(now: Instant): Instant {
		let nextAt = this.#lostRuns.survey(now);
		for (const schedule of this.all.values())
			nextAt = Math.min(nextAt, reportOutage(this.context, now, schedule, gapOf(this.context, schedule)));
		return nextAt;
	}

	status(schedule: Schedule): JobStatus {
		const { context } = this;
		const at = momentOf(context.scope);
		const wait = context.mayRun ? (gapOf(context, schedule) ?? waitOf(context, schedule, at)) : notReady(context);
		return scheduleStatus(context, schedule, wait);
	}

	restarted(name: string): void {
		this.#exchange.restarted(name);
	}

	/** The ledger has taken the message already. */
	receive(now: Instant, from: string, message: JobMessage): void {
		this.#attempts.receive(now, from, message);
		for (const [i, id] of message.ids.entries()) {
			const schedule = this.all.get(id);
			if (!schedule) continue;
			this.#lostRuns.follow(now, schedule);
			const isAbsent = message.notes?.[i]?.isAbsent === true;
			if (isAbsent === schedule.absentees.has(from)) continue;
			schedule.absentees[isAbsent ? 'add' : 'delete'](from);
			schedule.assign(this.#ownerOf(schedule));
			if (schedule.backlog) this.changed(schedule);
		}
	}

	/** Abort listeners and warnings run inside it, and can call it again. */
	step(): void {
		this.#applyChanges();
		if (this.#isStepping || this.all.size + this.#woken.size === 0) return;
		this.#isStepping = true;
		const { scope } = this.context;
		const step: Step = { ...momentOf(scope), jitter: scope.runtime.random.uint32() / 2 ** 32 };
		for (const schedule of this.#attempts.conclude(step)) this.#woken.add(schedule);
		for (const schedule of this.#woken) {
			this.#woken.delete(schedule);
			this.#advance(step, schedule);
		}
		for (const schedule of this.#attempts.dequeue()) this.#advance(step, schedule);
		this.#exchange.flush(this.all);
		this.#attempts.flush(step.now);
		this.#isStepping = false;
		this.#applyChanges();
	}

	#applyChanges(): void {
		for (const schedule of this.#changed) {
			this.#woken.add(schedule);
			this.context.update(schedule);
		}
		this.#changed.clear();
	}

	/**
	 * The first peer on the ring that has registered this schedule. If none has registered it, the first peer.
	 */
	#ownerOf({ key, absentees }: Schedule): string | undefined {
		const { ring, peers } = this.context;
		const owner = ring.owner(key);
		if (owner === undefined || (peers.has(owner) && !absentees.has(owner))) return owner;
		const candidates = ring.owners(key, ring.size).filter((name) => peers.has(name));
		return candidates.find((name) => !absentees.has(name)) ?? candidates[0];
	}

	#advance(step: Step, schedule: Schedule): void {
		schedule.cancelTimer?.();
		if (this.#attempts.mustGiveUp(schedule)) this.#attempts.giveUp(schedule);
		else if (schedule.term?.hasStarted && !schedule.isActive) {
			schedule.finish();
			if (schedule.backlog) schedule.backlog.retryAt = step.now;
		}
		if (schedule.isRemoved) return;
		this.#ledger.correct(step, schedule.entry);
		schedule.plan(step.wall);
		let wakeAt = step.now + schedule.nextDueAt - step.wall;
		if (wakeAt <= step.now) wakeAt = this.#attempts.pursue(step, schedule);
		else this.#rest(step, schedule);
		const { now } = step;
		schedule.cancelTimer = this.context.scope.after(Math.min(wakeAt - now, WALL_CHECK_MS), () => {
			this.#woken.add(schedule);
			this.context.wakeAt(now);
		});
	}

	#rest(step: Step, schedule: Schedule): void {
		this.#attempts.rest(schedule);
		const wait = waitOf(this.context, schedule, step);
		if (wait) this.#ledger.warnOfClock(`a schedule waits for the clock of this node: ${wait.detail}`);
	}
}
