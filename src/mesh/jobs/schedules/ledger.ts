// What this node remembers of schedules. Every member of a group stores claims, whether or not it has the schedule.

import type { Instant } from '../../../swim/index.ts';
import type { Process } from '../../channels/remote.ts';
import type { Scope } from '../../runtime/scope.ts';
import { type Note, type Plan, RUNS_MAX } from '../notes.ts';
import { EXPIRED, IDS_MAX, type JobMessage, type Row, type Verdict } from '../protocol.ts';
import { History } from './history.ts';

/** A member does not store the claim of a time that is further ahead of its clock. */
const EARLY_MS = 5_000;
/** A run that is further ahead of the clock is reported. */
export const AHEAD_MS = 10_000;
/** A run that is further ahead is forgotten, because the schedule would stand still until then. */
const FORGET_MS = 3_600_000;
/** A claim that is not settled in this time may have started, and is never given to another member. */
export const CLAIM_MS = 10_000;
/** A node with more schedules than this sends only the latest run of each in a `sync`, so that a join stays cheap. */
const FULL_HISTORIES_MAX = 1_000;
const CLOCK_WARNING_MS = 3_600_000;

/** This node as a claimant. No member has an empty name. */
export const SELF: Process = { name: '', processId: 0 };

/** Times are milliseconds since 1970, and 0 if unknown. */
export interface Entry {
	/** Since when the schedule exists. */
	since: number;
	/** The latest due time that was started or skipped. */
	last: number;
	/** The latest due time that was given up because its claim had expired. */
	expired: number;
	/** A claim whose outcome is not known. */
	claim: (Process & { readonly dueAt: number; readonly at: Instant }) | undefined;
	/** May be obsolete. `planOf` returns it only while it is valid. */
	plan: Plan | undefined;
	history: History;
	/** The due time that this process is running. */
	runningDueAt: number | undefined;
	/** Set while this node has registered it. */
	onChange: (() => void) | undefined;
}

/** One reading of both clocks. */
export interface Moment {
	readonly now: Instant;
	readonly wall: number;
}

/** The part of a message that concerns one schedule. */
interface Item {
	readonly id: string;
	readonly row: Row;
	readonly note: Note;
}

type LedgerResponse = Pick<JobMessage, 'type' | 'ids' | 'rows' | 'notes'>;

export function momentOf({ runtime: { clock } }: Scope): Moment {
	const now = clock.now();
	return { now, wall: clock.wallMs(now) };
}

export function rowOf({ since, last }: Entry, dueAt?: number): Row {
	return { since, last, dueAt };
}

/** The time after which the next due time is planned. It precedes the latest run if that one has never started. */
export function baseOf({ since, last, history }: Entry): number {
	const unstarted = history.runAt(last)?.unstarted ?? last;
	return Math.max(since, Math.min(unstarted, last));
}

/** The plan for the next due time, if one is known. */
export function planOf(entry: Entry): Plan | undefined {
	return entry.plan?.after === baseOf(entry) ? entry.plan : undefined;
}

/** Keeps the plan of the latest registration. Returns whether the planned time has changed. */
export function adoptPlan(entry: Entry, plan: Plan): boolean {
	const known = planOf(entry);
	if (plan.after !== baseOf(entry) || (known && outranks(known, plan))) return false;
	entry.plan = plan;
	return plan.dueAt !== known?.dueAt;
}

/** A tie needs a winner, or two members would correct each other without end. The earlier due time loses no run. */
function outranks(one: Plan, other: Plan): boolean {
	return one.registeredAt === other.registeredAt ? one.dueAt < other.dueAt : one.registeredAt > other.registeredAt;
}

/** The members that may be in a run: the runner of the previous due time, and a member whose claim is not settled. */
export function possibleRunners({ history, claim }: Entry): string[] {
	return [history.unfinished?.runner, claim?.name].filter((name): name is string => Boolean(name));
}

export class Ledger {
	readonly #scope: Scope;
	readonly #name: string;
	readonly #entries = new Map<string, Entry>();
	/** The ids that this node has not registered, the oldest first. */
	readonly #foreign = new Set<string>();
	#warnedAt: Instant = Number.NEGATIVE_INFINITY;

	constructor(scope: Scope, name: string) {
		this.#name = name;
		this.#scope = scope;
	}

	register(at: Moment, id: string, onChange: () => void): Entry {
		const entry = this.#entry(at, id);
		this.#foreign.delete(id);
		entry.onChange = onChange;
		entry.since ||= at.wall;
		return entry;
	}

	unregister(id: string): void {
		this.#entries.get(id)!.onChange = undefined;
		this.#foreign.add(id);
	}

	/** Repairs the entry after the clock was set back. */
	correct({ wall }: Moment, entry: Entry): void {
		entry.since = Math.min(entry.since, wall);
		if (!this.#isBeyondClock(wall, entry.last)) return;
		entry.last = 0;
		entry.since &&= wall;
		entry.history = new History();
	}

	/** Adds what another member knows. */
	merge(at: Moment, id: string, { since, last }: Row, note: Note = {}): Entry {
		const entry = this.#entry(at, id);
		const base = baseOf(entry);
		const isOlder = since > 0 && since < (entry.since || Number.POSITIVE_INFINITY);
		const isLater = last > entry.last && !this.#isBeyondClock(at.wall, last);
		if (isOlder) entry.since = since;
		if (isLater) entry.last = last;
		if (entry.claim && entry.claim.dueAt <= entry.last) entry.claim = undefined;
		this.#mergeRuns(entry, note);
		if (isLater) entry.history.add({ dueAt: last, outcome: 'unknown' });
		const isReplanned = note.plan !== undefined && adoptPlan(entry, note.plan);
		if (isOlder || isLater || isReplanned || baseOf(entry) !== base) entry.onChange?.();
		return entry;
	}

	/**
	 * The note that this node sends with the row of a message. `reserve` and `synced` are frequent, and omit the plan.
	 */
	note(entry: Entry, type: JobMessage['type'], request?: Note): Note {
		const { runs, result, lost } = entry.history;
		return {
			isAbsent: entry.onChange ? undefined : true,
			plan: type === 'reserve' || type === 'synced' ? undefined : planOf(entry),
			runs: runs.length > 0 ? runs.slice(0, this.#runsIn(entry, type, request)) : undefined,
			result,
			lost: lost || undefined,
		};
	}

	/** Stores the claim of a due time, unless something stands against it. */
	reserve({ now, wall }: Moment, entry: Entry, by: Process, dueAt: number): Row {
		const { since, last, claim } = entry;
		const row = (verdict: Verdict, time = 0): Row => ({ since, last, dueAt: time, verdict });
		if (dueAt <= last) return row('taken');
		if (entry.runningDueAt !== undefined) return row('running');
		if (dueAt > wall + EARLY_MS) return row('early');
		if (claim && !isSame(claim, by)) return now < claim.at + CLAIM_MS ? row('claimed') : row(EXPIRED, claim.dueAt);
		entry.claim = { name: by.name, processId: by.processId, dueAt, at: now };
		return row('stored');
	}

	/** Whether the member has claimed a due time of that schedule, or is in a run that has not been aborted. */
	mayRunOn(id: string, name: string): boolean {
		const entry = this.#entries.get(id);
		return (
			entry !== undefined && entry.history.unfinished?.outcome !== 'aborted' && possibleRunners(entry).includes(name)
		);
	}

	/** Ends a claim. It has succeeded if `last` has reached its due time. */
	settle(entry: Entry, by: Process): void {
		if (entry.claim && isSame(entry.claim, by)) entry.claim = undefined;
	}

	/** Merges a message about schedules into the ledger, and returns the response if it needs one. */
	receive(from: Process, { type, ids, rows = [], notes }: JobMessage): LedgerResponse | undefined {
		const at = momentOf(this.#scope);
		const items = rows.map((row, i): Item => ({ id: ids[i]!, row, note: notes?.[i] ?? {} }));
		switch (type) {
			case 'sync':
				return responseOf('synced', items, (item) => this.#receiveSync(at, item));
			case 'reserve':
				return responseOf('reserved', items, (item) => this.#receiveReserve(at, from, item));
			case 'settle':
				for (const item of items) this.#receiveSettle(at, from, item);
				return undefined;
			default:
				// `synced` and `reserved` only report what their sender knows.
				for (const { id, row, note } of items) this.merge(at, id, row, note);
				return undefined;
		}
	}

	/** At most once an hour, because a wrong clock affects every due time of every schedule. */
	warnOfClock(problem: string): void {
		const now = this.#scope.runtime.clock.now();
		if (now < this.#warnedAt + CLOCK_WARNING_MS) return;
		this.#warnedAt = now;
		this.#scope.warn('MESH_SCHEDULE_CLOCK', `${problem}; synchronize the clocks of the members`);
	}

	/** Responds only if this node knows more than the sender, or has to report that it lacks the schedule. */
	#receiveSync(at: Moment, item: Item): Item | undefined {
		const { id, note } = item;
		const entry = this.merge(at, id, item.row, note);
		const row = rowOf(entry);
		if (this.#isAheadOf(entry, item, 'sync')) return { id, row, note: this.note(entry, 'sync', note) };
		return entry.onChange ? undefined : { id, row, note: presence(entry) };
	}

	/** Responds with the verdict on the claim, and with a full note if this node knows more than the claimant. */
	#receiveReserve(at: Moment, from: Process, item: Item): Item {
		const { id, note } = item;
		const entry = this.merge(at, id, item.row, note);
		const isAhead = this.#isAheadOf(entry, item, 'reserve');
		const row = this.reserve(at, entry, from, item.row.dueAt ?? 0);
		return { id, row, note: isAhead ? this.note(entry, 'reserved', note) : presence(entry) };
	}

	/**
	 * Ends the sender's claim. If the claim has failed but `last` has advanced, the sender has skipped the due time of an
	 * earlier claim that had expired.
	 */
	#receiveSettle(at: Moment, from: Process, { id, row, note }: Item): void {
		const { dueAt = 0 } = row;
		const previousLast = this.#entries.get(id)?.last ?? 0;
		const entry = this.merge(at, id, row, note);
		this.settle(entry, from);
		const hasSucceeded = dueAt > 0 && dueAt === entry.last;
		if (!hasSucceeded && entry.last > previousLast) entry.expired = entry.last;
	}

	/**
	 * Ignores runs, results and losses after `last`. Their due times were rejected as too far ahead of this node's clock.
	 */
	#mergeRuns({ history, last, runningDueAt }: Entry, { runs = [], result, lost = 0 }: Note): void {
		for (const run of runs) {
			// The run is attributed to this node, which is not running it. So an earlier process with this name started it.
			const isOrphan = run.isActive && run.runner === this.#name && run.dueAt !== runningDueAt;
			if (run.dueAt <= last) history.add(isOrphan ? { ...run, isActive: undefined } : run);
		}
		if (result && result.dueAt <= last) history.conclude(result);
		if (lost <= last) history.noteLoss(lost);
	}

	/** Whether this node knows something that the request lacks. */
	#isAheadOf(entry: Entry, { row, note }: Item, type: 'sync' | 'reserve'): boolean {
		if (entry.since < row.since || entry.last > row.last) return true;
		const plan = type === 'sync' ? planOf(entry) : undefined;
		const isReplanned = plan !== undefined && (plan.after !== note.plan?.after || plan.dueAt !== note.plan.dueAt);
		return isReplanned || entry.history.isAheadOf(note, this.#runsIn(entry, type, note));
	}

	/**
	 * The number of latest runs to include in a note. After a partition, a run can end later than the runs that follow
	 * it, so the latest run is not always enough. A note includes every run that is not known to have ended. A response
	 * includes at least as many runs as its request, and the announcement of an outcome includes the latest run of this
	 * node.
	 */
	#runsIn({ history: { runs } }: Entry, type: JobMessage['type'], request: Note | undefined): number {
		if (type === 'sync' && this.#entries.size <= FULL_HISTORIES_MAX) return RUNS_MAX;
		const oldestActive = runs.findLastIndex(({ isActive }) => isActive);
		const latestOwn = type === 'synced' ? runs.findIndex(({ runner }) => runner === this.#name) : -1;
		return Math.max(1, oldestActive + 1, latestOwn + 1, request?.runs?.length ?? 0);
	}

	#isBeyondClock(wall: number, last: number): boolean {
		if (last <= wall + FORGET_MS) return false;
		const [run, clock] = [last, wall].map((ms) => new Date(ms).toISOString());
		this.warnOfClock(`a schedule has run for ${run}, but it is ${clock} on this node, which ignores that run`);
		return true;
	}

	#entry(at: Moment, id: string): Entry {
		let entry = this.#entries.get(id);
		if (!entry) {
			for (const oldest of this.#foreign) {
				if (this.#foreign.size < IDS_MAX) break;
				this.#foreign.delete(oldest);
				this.#entries.delete(oldest);
			}
			const unset = { claim: undefined, plan: undefined, runningDueAt: undefined, onChange: undefined };
			entry = { since: 0, last: 0, expired: 0, history: new History(), ...unset };
			this.#entries.set(id, entry);
			this.#foreign.add(id);
		}
		this.correct(at, entry);
		return entry;
	}
}

/** Undefined if no item needs a response. */
function responseOf(
	type: 'synced' | 'reserved',
	requests: readonly Item[],
	respond: (request: Item) => Item | undefined,
): LedgerResponse | undefined {
	const items = requests.map(respond).filter((item) => item !== undefined);
	if (items.length === 0) return undefined;
	return {
		type,
		ids: items.map(({ id }) => id),
		rows: items.map(({ row }) => row),
		notes: items.map(({ note }) => note),
	};
}

function presence({ onChange }: Entry): Note {
	return onChange ? {} : { isAbsent: true };
}

function isSame(a: Process, b: Process): boolean {
	return a.name === b.name && a.processId === b.processId;
}
