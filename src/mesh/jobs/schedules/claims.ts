// Claims due times at the other members, in rounds that end when all have responded or the time is up.

import { type Instant, isLive } from '../../../swim/index.ts';
import type { GroupContext } from '../context.ts';
import { EXPIRED, type JobMessage, POLL_MS, type Row } from '../protocol.ts';
import type { Wait } from '../reports.ts';
import { CLAIM_MS, type Ledger, possibleRunners, rowOf } from './ledger.ts';
import type { Schedule } from './schedule.ts';

/** 2 s. Counts polls, because time in which this process was stalled says nothing about the other members. */
const POLLS = 8;
/** A crashed member is suspect for seconds, and would delay every run. */
const SUSPECT_POLLS = 2;
/** 7 s. Two claimants that each have the responses of a majority have met at some member; others may only be slow. */
const MINORITY_POLLS = 28;
/** The time reserved for the announcement of a run to reach the members before they let its claim expire. */
const ANNOUNCEMENT_MS = 1_000;

/** The claim of one due time, and the responses to it. */
export class Claim {
	readonly schedule: Schedule;
	/** The due time that the function gets. */
	readonly plannedAt: number;
	/** The time in the ledgers. They accept each time once, so an unstarted run is claimed for the next millisecond. */
	readonly dueAt: number;
	/** The earlier due times that its run replaces. */
	readonly merged: number;
	/** The due time of an earlier claim that has expired without being settled. */
	expiredDueAt = 0;
	/** The members that have responded, including this node. */
	readonly responders: Set<string> = new Set();
	readonly #expiresAt: Instant;
	#stored = 0;
	/** The members whose clocks contradict this one. */
	readonly #dissenters: string[] = [];
	#obstacle: Wait | undefined;

	constructor(now: Instant, schedule: Schedule, { dueAt, merged }: Pick<Claim, 'dueAt' | 'merged'>) {
		this.schedule = schedule;
		this.plannedAt = dueAt;
		this.dueAt = Math.max(dueAt, schedule.entry.last + 1);
		this.merged = merged;
		this.#expiresAt = now + CLAIM_MS - ANNOUNCEMENT_MS;
	}

	/** After a stall, the responses are outdated: the members may have skipped the due time, and started the next. */
	hasExpired(now: Instant): boolean {
		return now >= this.#expiresAt;
	}

	/** The ledger has merged the row already. */
	count(name: string, { dueAt: expiredDueAt = 0, verdict }: Row, isVoter: boolean): void {
		this.responders.add(name);
		if (verdict === 'stored') this.#stored += Number(isVoter);
		else if (verdict === EXPIRED) this.expiredDueAt = Math.max(this.expiredDueAt, expiredDueAt);
		else if (verdict === 'running')
			this.#obstacle = { reason: 'overrun', detail: `the previous run on ${name} has not ended` };
		else if (verdict === 'claimed')
			this.#obstacle ??= { reason: 'hand-over', detail: `${name} has stored the claim of another member` };
		// Otherwise it is too early there, or taken by a run that this node ignores because of its time.
		else if (this.schedule.entry.last < this.dueAt) this.#dissenters.push(name);
	}

	/** Undefined if the run may start. */
	obstacle(needed: number): Wait | undefined {
		if (this.schedule.entry.last >= this.dueAt || this.expiredDueAt > 0)
			return { reason: 'hand-over', detail: 'another member has claimed it' };
		if (2 * this.#dissenters.length >= this.responders.size)
			return { reason: 'clock', detail: `the clock of this node differs from that of ${this.#dissenters[0]}` };
		if (this.#stored < needed)
			return (
				this.#obstacle ?? { reason: 'votes', detail: `${this.#stored} of ${needed} members have stored its claim` }
			);
		return this.#obstacle;
	}
}

interface Round {
	readonly claims: ReadonlyMap<string, Claim>;
	readonly voters: ReadonlySet<string>;
	readonly pending: Set<string>;
	/** Including that of this node. */
	responses: number;
	polls: number;
	pollAt: Instant;
}

export class Claims {
	readonly #context: GroupContext;
	readonly #ledger: Ledger;
	readonly #rounds = new Map<number, Round>();

	constructor(context: GroupContext, ledger: Ledger) {
		this.#ledger = ledger;
		this.#context = context;
	}

	/**
	 * Sends the claims to the members of the group. They also go to the members that may still be in a run, even if those
	 * have left the group.
	 */
	begin(now: Instant, claims: readonly Claim[]): void {
		if (claims.length === 0) return;
		const context = this.#context;
		const schedules = claims.map(({ schedule }) => schedule);
		const pending = new Set([...context.peers, ...schedules.flatMap(({ entry }) => possibleRunners(entry))]);
		pending.delete(context.name);
		const rows = claims.map(({ schedule, dueAt }) => rowOf(schedule.entry, dueAt));
		const notes = schedules.map(({ entry }) => this.#ledger.note(entry, 'reserve'));
		void context.send(pending, 'reserve', schedules, { rows, notes });
		const byId = new Map(claims.map((claim) => [claim.schedule.id, claim]));
		const round = { claims: byId, voters: context.peers, pending, responses: 1, polls: 0, pollAt: now + POLL_MS };
		this.#rounds.set(context.round, round);
		context.wakeAt(now);
	}

	receive(now: Instant, from: string, { round: number, ids, rows = [] }: JobMessage): void {
		const round = this.#rounds.get(number);
		if (!round?.pending.delete(from)) return;
		round.responses++;
		for (const [i, row] of rows.entries()) round.claims.get(ids[i]!)?.count(from, row, round.voters.has(from));
		this.#context.wakeAt(now);
	}

	/** Returns the claims of the rounds that have ended. */
	step(now: Instant): Claim[] {
		const ended: Round[] = [];
		for (const [number, round] of this.#rounds) {
			if (now >= round.pollAt) {
				round.polls++;
				round.pollAt = now + POLL_MS;
			}
			if (round.polls < this.#patience(round)) this.#context.wakeAt(round.pollAt);
			else {
				this.#rounds.delete(number);
				ended.push(round);
			}
		}
		return ended.flatMap(({ claims }) => [...claims.values()]);
	}

	#patience({ pending, responses }: Round): number {
		const silent = [...pending].flatMap((name) => this.#context.member(name) ?? []).filter(isLive);
		if (silent.length === 0) return 0;
		if (silent.length >= responses) return MINORITY_POLLS;
		return silent.some(({ state }) => state === 'alive') ? POLLS : SUSPECT_POLLS;
	}
}
