// Emits `missed`: merges bursts, and adds the cases in which no sender can report the loss.

import type { MessagesStatus } from '../../status/index.ts';
import type { Instant, Member, Memberlist } from '../../swim/index.ts';
import { DEFAULTS, isLive, type MeshEvent, spreadMs, supports } from '../../swim/index.ts';
import type { MeshListeners } from '../api/mesh.ts';
import type { Scope } from '../runtime/scope.ts';

/** Minimum time between two events. */
const MERGE_MS = 100;
/** The next event for staggered reports waits this many times as long as they had been arriving at the last one. */
const BACKOFF_FACTOR = 4;
/** By then the members know that this node has refuted its death. */
const REFUTED_MS = 2_000;
/** The status lists the events of this many senders. */
const SENDERS_MAX = 16;

export interface MissedEventsParts {
	readonly scope: Scope;
	/** The shortest time after which members declare a silent process dead. */
	readonly deadAfterMs: number;
	members(): readonly Member[];
	/** Never called during a step. */
	readonly emit: MeshListeners['missed'];
}

export class MissedEvents {
	/** For the status; the latest sender comes first. */
	emitted: NonNullable<MessagesStatus['missedEvents']> = [];
	readonly #parts: MissedEventsParts;
	/** Members that were declared dead and have not returned, even if the member table has forgotten them. */
	readonly #dead = new Set<string>();
	/** Live members that have returned after a leave, whose `restart` is therefore no sign of a crash. */
	readonly #returned = new Set<string>();
	/** The incarnation of each suspect member. */
	readonly #suspects = new Map<string, number>();
	/** This node at its start. */
	#self: Member | undefined;
	#due: { from: string | undefined; topic?: string } | undefined;
	#timer: { readonly at: Instant; cancel(): void } | undefined;
	/** The time in which staggered reports are expected. */
	#spread = { start: Number.NEGATIVE_INFINITY, end: Number.NEGATIVE_INFINITY };
	#emittedAt = Number.NEGATIVE_INFINITY;
	#checkedAt: Instant;
	/** The local health score, which is above 0 while the probes of this node fail. */
	#health = 0;
	/**
	 * Whether this node or a member was declared dead while this node's probes were failing, and no probe has succeeded
	 * since.
	 */
	#isCutOff = false;
	/** Whether a member has left in that time, and so cannot report its lost messages after it. */
	#hasLeaveInCut = false;
	/** Whether a member has returned after that, and no probe has succeeded since, so packets to it may still be lost. */
	#mayBeOneWay = false;
	#cancelRepeat: (() => void) | undefined;

	constructor(parts: MissedEventsParts) {
		this.#parts = parts;
		this.#checkedAt = parts.scope.runtime.clock.now();
	}

	/** Follows what the state machine learns about the name of this node. */
	watch(machine: Memberlist, readiness: { readonly isJoining: boolean }): void {
		machine.observer.onDeclaredDead = (incarnation) => this.#noteOwnDeath(incarnation);
		machine.observer.onNameRetaken = (wasLost) => {
			// A joining node also supersedes the record of the previous process with its name, which is not an absence.
			if (wasLost || !readiness.isJoining) this.#noteAbsence();
		};
	}

	/** Pass `topic` only if every lost message is known to have that topic. */
	emit(from: string | undefined, topic?: string, isStaggered = false): void {
		this.#due ??= topic === undefined ? { from } : { from, topic };
		const due = this.#due;
		if (due.from !== from) due.from = undefined;
		if (due.topic !== topic) delete due.topic;
		const { scope, emit } = this.#parts;
		const { clock } = scope.runtime;
		const at = this.#emittedAt + (isStaggered ? this.#staggeredMergeMs() : MERGE_MS);
		if (this.#timer && this.#timer.at <= at) return;
		this.#timer?.cancel();
		const cancel = scope.after(Math.max(0, at - clock.now()), () => {
			this.#due = undefined;
			this.#timer = undefined;
			this.#emittedAt = clock.now();
			this.#count(due.from ?? null);
			emit(due);
		});
		this.#timer = { at, cancel };
	}

	/**
	 * The reports of a large cluster to a member that has returned arrive over seconds. The later ones rarely concern a
	 * loss after the last event, so the intervals grow until all should have arrived.
	 */
	#staggeredMergeMs(): number {
		const { scope, members } = this.#parts;
		const now = scope.runtime.clock.now();
		if (now >= this.#spread.end) this.#spread = { start: now, end: now + spreadMs(members().length - 1) };
		const { start, end } = this.#spread;
		return Math.max(MERGE_MS, Math.min(BACKOFF_FACTOR * (this.#emittedAt - start), end - this.#emittedAt));
	}

	#count(from: string | null): void {
		const count = (this.emitted.find((each) => each.from === from)?.count ?? 0) + 1;
		const others = this.emitted.filter((each) => each.from !== from);
		this.emitted = [{ from, count, at: this.#emittedAt }, ...others].slice(0, SENDERS_MAX);
	}

	/** A process that crashes loses its last messages, and one that is taken for dead may be partitioned. */
	note(event: MeshEvent): void {
		if (this.#wasStopped(event) && this.#parts.members().length > 1) this.#noteAbsence();
		if (event.type === 'health') this.#noteHealth(event.to);
		if (event.type === 'restart' && !this.#returned.delete(event.member.name)) this.emit(event.member.name);
		if (event.type !== 'state') return;
		const { member, from, to, why } = event;
		const { name } = member;
		if (why.code === 'started') this.#self = member;
		this.#noteSuspicion(member);
		if (isLive({ state: to })) {
			if (from === 'left') this.#returned.add(name);
			if (!this.#dead.delete(name)) return;
			// If the returning member had declared this node dead, it reports the lost messages itself.
			this.#mayBeOneWay ||= this.#isCutOff;
			this.emit(this.#hasLeaveInCut ? undefined : name);
			this.#endCut();
			return;
		}
		this.#returned.delete(name);
		const hasLeft = to === 'left' && isLive({ state: from }) && name !== this.#self?.name;
		// A member that still takes this node for dead leaves without its report. This node need not know of that death.
		if (hasLeft && (this.#mayBeOneWay || (from === 'suspect' && this.#health > 0))) this.emit(name);
		this.#hasLeaveInCut ||= hasLeft && this.#isCutOff;
		if (to !== 'dead') return;
		this.#isCutOff ||= this.#health > 0;
		if (isLive({ state: from })) this.emit(name);
		if (this.#dead.add(name).size > DEFAULTS.limits.members) this.#dead.delete(this.#dead.values().next().value!);
	}

	/**
	 * Emits `missed` if a suspect member leaves with a higher incarnation. Its process may have crashed, and the leave
	 * may be that of a new process with the same name.
	 */
	#noteSuspicion({ name, state, incarnation }: Member): void {
		if (state === 'left' && incarnation > (this.#suspects.get(name) ?? incarnation)) this.emit(name);
		if (state === 'suspect') this.#suspects.set(name, incarnation);
		else this.#suspects.delete(name);
	}

	/** A member has declared this name dead. That can be about an earlier process. */
	#noteOwnDeath(incarnation: number): void {
		if (incarnation < (this.#self?.incarnation ?? 0)) return;
		this.#isCutOff ||= this.#health > 0;
		this.#noteAbsence();
	}

	/**
	 * Emits `missed` without a sender, because members may have treated this process as dead and stopped sending to it.
	 */
	#noteAbsence(): void {
		const { scope, members } = this.#parts;
		this.emit(undefined);
		if (members().every((member) => supports(member, 'channels'))) return;
		// The others do not report what they publish until the refutation reaches them.
		this.#cancelRepeat?.();
		this.#cancelRepeat = scope.after(REFUTED_MS, () => this.emit(undefined));
	}

	/**
	 * Emits `missed` again when probes succeed after a partition. Messages were lost until then, and the members that
	 * could report that may all have been replaced.
	 */
	#noteHealth(score: number): void {
		if (this.#isCutOff && score < this.#health) {
			this.#endCut();
			this.emit(undefined);
		}
		this.#mayBeOneWay &&= score >= this.#health;
		this.#health = score;
	}

	#endCut(): void {
		this.#isCutOff = false;
		this.#hasLeaveInCut = false;
	}

	/**
	 * Whether this process has just been paused or suspended long enough to be declared dead. It may never receive that
	 * message.
	 */
	#wasStopped(event: MeshEvent): boolean {
		const { scope, deadAfterMs } = this.#parts;
		if (event.type === 'stall') return event.lateMs >= deadAfterMs;
		// One step can add hundreds of members, and one reading of the clocks is enough for them.
		if (event.type === 'state' && event.from === 'none' && event.at < this.#checkedAt) return false;
		const { clock } = scope.runtime;
		const [before, now] = [this.#checkedAt, clock.now()];
		this.#checkedAt = now;
		// Only the wall clock advances while the host is suspended.
		return clock.wallMs(now) - clock.wallMs(before) - (now - before) >= deadAfterMs;
	}
}
