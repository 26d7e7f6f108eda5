// Warns of runs whose process has ended without reporting an outcome.
// Every member notices such a run. They wait for different times, and the first that warns informs the others.

import type { Instant } from '../../../swim/index.ts';
import { type GroupContext, isLivePeer } from '../context.ts';
import { NEVER } from '../protocol.ts';
import { keyText, type Report } from '../reports.ts';
import type { Exchange } from './exchange.ts';
import type { Schedule } from './schedule.ts';

/** Time for a response from a member that knows the outcome, or has warned already. */
const QUERY_MS = 2_000;
/** Each member waits this much longer than the previous one, which may have failed too. */
const TURN_MS = 5_000;

/** A run without an outcome. It is kept here because, with a short period, the history drops it before the warning. */
interface Awaited {
	readonly dueAt: number;
	readonly runner: string;
	/** When this node warns. Infinite while the runner's process is running. */
	reportAt: Instant;
}

export class LostRuns {
	readonly #context: GroupContext;
	readonly #exchange: Exchange;
	readonly #awaited = new Map<Schedule, readonly Awaited[]>();

	constructor(context: GroupContext, exchange: Exchange) {
		this.#context = context;
		this.#exchange = exchange;
	}

	/** Called whenever another member may have changed the history. */
	follow(now: Instant, schedule: Schedule): void {
		const known = this.#awaited.get(schedule) ?? [];
		const added = schedule.entry.history.awaited
			.filter((run) => !known.some(({ dueAt }) => dueAt === run.dueAt))
			.map(({ dueAt, runner }): Awaited => ({ dueAt, runner: runner!, reportAt: NEVER }));
		const awaited = [...known, ...added].filter((run) => this.#isAwaited(schedule, run));
		if (awaited.length > 0) this.#awaited.set(schedule, awaited);
		else this.#awaited.delete(schedule);
		for (const run of awaited) this.#time(now, schedule, run);
	}

	/**
	 * Warns of the runs whose wait has ended, and returns when to call this method again. A node that is leaving warns at
	 * once, because it may be the last member that knows of the run.
	 */
	survey(now: Instant): Instant {
		let nextAt = NEVER;
		for (const schedule of this.#awaited.keys()) {
			this.follow(now, schedule);
			const ended = this.#awaited.get(schedule)?.filter(({ reportAt }) => reportAt < NEVER) ?? [];
			const due = ended.filter(({ reportAt }) => reportAt <= now || !this.#context.mayRun);
			const latest = Math.max(...due.map(({ dueAt }) => dueAt));
			for (const run of ended) {
				// Earlier runs are reported too, because only the latest due time is announced, and the other members then
				// treat all earlier ones as reported.
				if (run.dueAt <= latest) this.#report(now, schedule, run);
				else nextAt = Math.min(nextAt, run.reportAt);
			}
		}
		return nextAt;
	}

	#isAwaited({ isRemoved, entry: { history } }: Schedule, { dueAt, runner, reportAt }: Awaited): boolean {
		if (isRemoved || dueAt <= history.lost) return false;
		const listed = history.runAt(dueAt);
		if (listed) return listed.outcome === 'unknown';
		return reportAt < NEVER || !isLivePeer(this.#context, runner);
	}

	/** Sets the time of the warning if the runner is gone, or cancels it if the runner has returned from a partition. */
	#time(now: Instant, schedule: Schedule, run: Awaited): void {
		const context = this.#context;
		const isRunning = schedule.entry.history.runAt(run.dueAt)?.isActive && isLivePeer(context, run.runner);
		if (isRunning) run.reportAt = NEVER;
		// A node that has not joined does not know the members yet, so every runner would seem to be gone.
		else if (run.reportAt === NEVER && context.mayRun) {
			run.reportAt = now + QUERY_MS + TURN_MS * this.#rank(schedule, run.runner);
			this.#exchange.query(schedule);
			context.wakeAt(now);
			context.surveySoon();
		}
	}

	/**
	 * The position of this node in the order in which members warn, which is the order of the ring. Members without
	 * weight come last, and so does a restarted runner, which may be in a crash loop.
	 */
	#rank({ key, absentees }: Schedule, runner: string): number {
		const { ring, peers, name } = this.#context;
		const order = ring
			.owners(key, ring.size)
			.filter((each) => each !== runner && peers.has(each) && !absentees.has(each));
		const rest = [...peers].filter((each) => !order.includes(each) && !absentees.has(each)).sort();
		return [...order, ...rest, name].indexOf(name);
	}

	#report(now: Instant, schedule: Schedule, run: Awaited): void {
		this.#context.report(schedule, lost(run));
		schedule.entry.history.noteLoss(run.dueAt);
		this.#exchange.update(schedule);
		this.#context.wakeAt(now);
	}
}

function lost({ dueAt, runner }: Awaited): Report {
	const cause = `${keyText(runner)} was declared dead or has ended during it, without reporting an outcome`;
	return {
		code: 'MESH_SCHEDULE_LOST',
		before: `the run for ${new Date(dueAt).toISOString()} of`,
		after: ` may not have finished, and is not repeated: ${cause}; check whether its process was killed`,
	};
}
