// Tries to start the run of a due time: obtains the lease, claims the due time, and retries if either fails.

import { weightOf } from '../../../ring/index.ts';
import type { DueTimeCounts } from '../../../status/index.ts';
import type { Instant } from '../../../swim/index.ts';
import { type GroupContext, isLivePeer, votesNeeded } from '../context.ts';
import type { Leases } from '../leases.ts';
import { type JobMessage, LEASE_MS, NOTES_MAX, POLL_MS } from '../protocol.ts';
import { notReady, type Wait } from '../reports.ts';
import { Claim, Claims } from './claims.ts';
import type { Exchange } from './exchange.ts';
import { type Ledger, type Moment, possibleRunners, SELF } from './ledger.ts';
import type { Backlog, Schedule } from './schedule.ts';
import { reportBacklog, unresponsive } from './waits.ts';

/** If the owner has not claimed a due time by then, the other members do. */
const STAND_IN_MS = 5_000;
const RETRY_MS_MAX = 2_000;
/**
 * The most due times that are attempted at once; further ones are queued. With larger rounds, a busy member would miss
 * its timeouts and have to start again. The claims of a round, and each response, must also fit into one message.
 */
const ATTEMPTS_MAX = NOTES_MAX;
/** A run that starts later than this counts as late. */
const ON_TIME_MS = 1_000;

export interface AttemptsParts {
	readonly context: GroupContext;
	readonly leases: Leases;
	readonly ledger: Ledger;
	readonly exchange: Exchange;
	/** Sends the queued messages now. */
	flush(): void;
	count(outcome: keyof DueTimeCounts, count: number): void;
}

/** One step. Its random share is the same for all schedules, so that they stay in one message. */
export interface Step extends Moment {
	readonly jitter: number;
	/** Resolves when the messages of the step have been sent. */
	sent?: Promise<void>;
}

export class Attempts {
	readonly #parts: AttemptsParts;
	readonly #context: GroupContext;
	readonly #claims: Claims;
	/** Schedules that wait for their lease, or for the responses to their claim. */
	readonly #leasing = new Set<Schedule>();
	readonly #claiming = new Map<Schedule, Claim>();
	readonly #queued = new Set<Schedule>();
	readonly #unsent: Claim[] = [];
	/** Until then a member works through its own due times, and stand-ins would only compete with it. */
	#busyUntil: Instant = Number.NEGATIVE_INFINITY;

	constructor(parts: AttemptsParts) {
		this.#parts = parts;
		this.#context = parts.context;
		this.#claims = new Claims(parts.context, parts.ledger);
	}

	get #isFull(): boolean {
		return this.#leasing.size + this.#claiming.size >= ATTEMPTS_MAX;
	}

	receive(now: Instant, from: string, message: JobMessage): void {
		if (message.type === 'reserved') this.#claims.receive(now, from, message);
		if (message.type === 'reserve' && 2 * message.ids.length >= ATTEMPTS_MAX) this.#busyUntil = now + STAND_IN_MS;
	}

	/** Decides the claims whose rounds have ended. Returns the schedules that can continue. */
	conclude(step: Step): Schedule[] {
		const ended = this.#claims
			.step(step.now)
			.filter((claim) => this.#claiming.get(claim.schedule) === claim && !this.mustGiveUp(claim.schedule));
		for (const claim of ended) this.#decide(step, claim);
		const leased = [...this.#leasing].filter((each) => step.now < each.leaseUntil || this.#parts.leases.isSplit(each));
		return [...ended.map(({ schedule }) => schedule), ...leased];
	}

	/** Yields the schedules that have waited for their turn, while there is room. */
	*dequeue(): Generator<Schedule> {
		for (const schedule of this.#queued) {
			if (this.#isFull) return;
			this.#queued.delete(schedule);
			yield schedule;
		}
	}

	/** Sends the claims of this step. */
	flush(now: Instant): void {
		const claims = this.#unsent.splice(0).filter(({ schedule }) => this.#claiming.has(schedule));
		this.#claims.begin(now, claims);
	}

	/** Called when the schedule is not due. Ends its backlog, and its wait for a lease. */
	rest(schedule: Schedule): void {
		schedule.backlog = undefined;
		if (this.#leasing.delete(schedule)) schedule.finish();
	}

	/** Works on a due time that no member has claimed. Returns when to continue. */
	pursue(step: Step, schedule: Schedule): Instant {
		const { now, jitter } = step;
		const { name, mayRun } = this.#context;
		const standInAt = now + STAND_IN_MS * (1 + jitter / 5);
		schedule.backlog ??= { since: now, idleSince: now, standInAt, retryAt: now, failures: 0 };
		const { backlog } = schedule;
		const turnAt = (): Instant =>
			Math.max(
				backlog.retryAt,
				schedule.owner === name ? now : Math.max(backlog.standInAt, this.#busyUntil + 1_000 * jitter),
			);
		if (!mayRun) backlog.wait = notReady(this.#context);
		else if (this.#leasing.has(schedule)) this.#lease(step, schedule);
		else if (!this.#claiming.has(schedule) && now >= turnAt()) this.#attempt(step, schedule, backlog);
		const reportAt = reportBacklog(this.#context, schedule, backlog, step);
		const leaseAt = this.#leasing.has(schedule) ? schedule.term!.since + LEASE_MS : now;
		return Math.min(...[turnAt(), leaseAt, reportAt].filter((at) => at > now));
	}

	/**
	 * Whether this node must stop working on the schedule. A run that has been announced still starts if the node has
	 * begun to leave, because no other member would run it.
	 */
	mustGiveUp({ isRemoved, isActive, isStarting }: Schedule): boolean {
		const { mayRun, isDraining } = this.#context;
		return isRemoved || (!mayRun && !isStarting) || (isDraining && !isActive);
	}

	/** Aborts the run, or withdraws the claim so that another member runs the due time. */
	giveUp(schedule: Schedule): void {
		this.#leasing.delete(schedule);
		this.#queued.delete(schedule);
		if (this.#claiming.delete(schedule)) {
			this.#parts.ledger.settle(schedule.entry, SELF);
			this.#parts.exchange.settle(schedule, 0);
		}
		schedule.finish();
	}

	#attempt(step: Step, schedule: Schedule, backlog: Backlog): void {
		const { name, peers, isDraining } = this.#context;
		if (schedule.entry.runningDueAt !== undefined) {
			this.#retry(step, schedule, { reason: 'overrun', detail: 'the previous run on this node has not ended' });
		} else if (isDraining || !peers.has(name) || weightOf(this.#context.member(name)!) === 0) {
			// A node that is draining, outside the group or without weight does not claim due times. It queries the members
			// instead, because it may have missed the claim of another member.
			this.#parts.exchange.query(schedule);
			backlog.wait = undefined;
			backlog.retryAt = step.now + STAND_IN_MS;
		} else if (this.#isFull) this.#queued.add(schedule);
		else {
			schedule.hold(step.now);
			if (schedule.quorum) this.#leasing.add(schedule);
			else this.#claim(step, schedule);
		}
	}

	#lease(step: Step, schedule: Schedule): void {
		const { leases, exchange } = this.#parts;
		const hasLease = step.now < schedule.leaseUntil;
		// Votes that a process holds when it crashes block all others for seconds, so useless ones are returned at once.
		if (!hasLease && !leases.isSplit(schedule) && step.now < schedule.term!.since + LEASE_MS) return;
		this.#leasing.delete(schedule);
		if (hasLease) this.#claim(step, schedule);
		else {
			this.#retry(step, schedule, leases.wait(schedule));
			// The member that has the votes may have started this due time.
			exchange.query(schedule);
		}
	}

	#claim(step: Step, schedule: Schedule): void {
		const claim = new Claim(step.now, schedule, schedule.latest(step.wall));
		const row = this.#parts.ledger.reserve(step, schedule.entry, SELF, claim.dueAt);
		claim.count(this.#context.name, row, true);
		if (row.verdict === 'claimed') {
			this.#retry(step, schedule, claim.obstacle(0));
			this.#parts.exchange.query(schedule);
			return;
		}
		this.#claiming.set(schedule, claim);
		this.#unsent.push(claim);
	}

	#decide(step: Step, claim: Claim): void {
		const { schedule, dueAt, expiredDueAt } = claim;
		const { ledger, exchange } = this.#parts;
		this.#claiming.delete(schedule);
		const silent = possibleRunners(schedule.entry).find(
			(name) => !claim.responders.has(name) && isLivePeer(this.#context, name),
		);
		const wait = silent === undefined ? this.#obstacle(step, claim) : unresponsive(silent);
		if (wait?.reason === 'clock') ledger.warnOfClock(`${wait.detail}, so this node does not run its schedules`);
		if (expiredDueAt > schedule.entry.last && silent === undefined) {
			const why = 'the member that claimed it has stopped responding, and may not have run it';
			this.#skip(schedule, expiredDueAt, 1, why);
			ledger.merge(step, schedule.id, { since: 0, last: expiredDueAt }).expired = expiredDueAt;
		}
		ledger.settle(schedule.entry, SELF);
		if (!wait) ledger.merge(step, schedule.id, { since: 0, last: dueAt });
		exchange.settle(schedule, wait ? 0 : dueAt);
		if (wait) this.#retry(step, schedule, wait);
		else this.#run(step, claim);
	}

	#obstacle({ now, wall }: Step, claim: Claim): Wait | undefined {
		const { schedule, dueAt } = claim;
		const obstacle = claim.obstacle(votesNeeded(this.#context, schedule));
		if (obstacle) return obstacle;
		if (claim.hasExpired(now)) return { reason: 'unconfirmed', detail: 'its claim has expired during a stall' };
		if (schedule.quorum && now >= schedule.leaseUntil) return this.#parts.leases.wait(schedule);
		// Plans again, because a response may have shown that the schedule has changed. And the clock may have been set
		// back since the claim.
		schedule.plan(wall);
		const isDue = schedule.nextDueAt <= dueAt && dueAt <= wall;
		return isDue ? undefined : { reason: 'hand-over', detail: 'it is no longer due' };
	}

	#run(step: Step, { schedule, plannedAt, dueAt, merged }: Claim): void {
		const { wall } = step;
		const run = { dueAt, runner: this.#context.name, merged: merged || undefined };
		if (wall - plannedAt > schedule.lateMs) {
			this.#skip(schedule, plannedAt, 1 + merged, `it is more than ${schedule.lateMs} ms late (lateMs)`);
			schedule.entry.history.add({ ...run, outcome: 'skipped' });
			schedule.finish();
			return;
		}
		// Only the first claim of a due time counts it.
		if (dueAt === plannedAt) {
			this.#count(schedule, wall - dueAt > ON_TIME_MS ? 'late' : 'onTime', 1);
			this.#count(schedule, 'skipped', merged);
		}
		// Sends the announcement before the function is called, because a function that blocks the process would delay it.
		// This uses a microtask, because the lease could have expired by the next turn of the event loop.
		step.sent ??= Promise.resolve().then(this.#parts.flush);
		const { sent } = step;
		this.#context.track(() => schedule.start(run, plannedAt, sent));
	}

	#skip(schedule: Schedule, dueAt: number, count: number, why: string): void {
		this.#count(schedule, 'skipped', count);
		const before = `skipping the due time ${new Date(dueAt).toISOString()} of`;
		this.#context.report(schedule, { code: 'MESH_SCHEDULE_SKIPPED', before, after: `: ${why}` });
	}

	#count(schedule: Schedule, outcome: keyof DueTimeCounts, count: number): void {
		schedule.counts[outcome] += count;
		this.#parts.count(outcome, count);
	}

	/** Random, so that rivals do not meet again. Together, the stand-ins of a large group try as often as a few. */
	#retry({ now, jitter }: Step, schedule: Schedule, wait: Wait | undefined): void {
		const { backlog } = schedule;
		if (!schedule.isActive) schedule.finish();
		if (!backlog) return;
		const delayMs = Math.min(POLL_MS * 2 ** backlog.failures++, RETRY_MS_MAX) * (0.5 + jitter);
		backlog.retryAt = now + delayMs;
		backlog.standInAt = Math.max(backlog.standInAt, now + (delayMs * this.#context.peers.size) / 5);
		backlog.wait = wait;
	}
}
