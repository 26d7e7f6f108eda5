// Produces the journal records of a node from its events, probe results and public getters. It never sees a packet.

import { isDeepStrictEqual } from 'node:util';
import type { Instant, Member, MeshEvent, ProbeAnswer, RecordableMachine } from '../swim/index.ts';
import type { Gauges, Header, JournalRecord, MemberEntry, ProbeResult, Status } from './format.ts';
import { incrementsOf } from './increments.ts';
import { RecordedNode } from './recorded-node.ts';

export interface RecorderOptions {
	readonly machine: RecordableMachine;
	/** Milliseconds since 1970 at time 0 of the node's clock. */
	wallOffsetMs(now: Instant): number;
	/** Receives each record. `before.header()` starts a file whose first record is this one. */
	write(record: JournalRecord, before: { header(): Header }): void;
}

interface PendingProbe {
	readonly member: string;
	readonly answer: ProbeAnswer;
	readonly rttMs: number;
	view: ProbeResult[3];
	at?: Instant;
}

const SAMPLE_MS = 1_000;
/** Keeps a record small at any protocol period. */
const PROBES_MAX = 16;
/** Incarnations and measurements can change without an event, so each sample also checks this many members in turn. */
const SWEEP = { periodic: 256, event: 16 } as const;
const REJECTED_SOURCES = 10;
/** Smaller changes of the wall clock offset are ignored as rounding noise. */
const WALL_CLOCK_STEP_MS = 2;
const RESOLUTION_MS = 0.001;

export class Recorder {
	/** Restores the machine's listeners. */
	readonly detach: () => void;
	readonly #options: RecorderOptions;
	#recorded: RecordedNode | undefined;
	#probes: PendingProbe[] = [];
	/** Verdicts that came after their probes were written. Each is recorded with the member's next probe. */
	readonly #lateViews = new Map<string, PendingProbe['view']>();
	#unswept: string[] = [];
	#nextSampleAt: Instant = Number.NEGATIVE_INFINITY;

	/** Wraps the machine's `onProbe` and `onDigest` listeners, so set those first. */
	constructor(options: RecorderOptions) {
		this.#options = options;
		const { observer } = options.machine;
		const { onProbe, onDigest } = observer;
		this.detach = () => void Object.assign(observer, { onProbe, onDigest });
		observer.onProbe = (member, answer, rttMs) => {
			onProbe?.(member, answer, rttMs);
			this.#probes.push({ member, answer, rttMs, view: this.#lateViews.get(member) ?? null });
			this.#lateViews.delete(member);
		};
		observer.onDigest = (member, digest, agrees) => {
			onDigest?.(member, digest, agrees);
			const probe = this.#probes.findLast((each) => each.member === member);
			if (probe) probe.view = agrees || digest;
			else this.#lateViews.set(member, agrees || digest);
		};
	}

	/** Call after each step of the machine. Writes at once if there are events, and otherwise once per second. */
	step(now: Instant, events: readonly MeshEvent[]): void {
		for (const probe of this.#probes) probe.at ??= now;
		for (const event of events)
			if (event.type === 'state' && event.to === 'none') this.#lateViews.delete(event.member.name);
		if (now >= this.#nextSampleAt) {
			this.#nextSampleAt = (Math.floor(now / SAMPLE_MS) + 1) * SAMPLE_MS;
			this.#sample(now, events, SWEEP.periodic);
		} else if (events.length > 0 || this.#probes.length >= PROBES_MAX) this.#sample(now, events, SWEEP.event);
	}

	/** Like `step`, but always writes, and checks every member. */
	flush(now: Instant, events: readonly MeshEvent[] = []): void {
		this.#unswept = [];
		this.#sample(now, events, Number.POSITIVE_INFINITY);
	}

	#sample(at: Instant, events: readonly MeshEvent[], sweep: number): void {
		const { machine } = this.#options;
		this.#recorded ??= new RecordedNode(this.#firstHeader(at));
		const recorded = this.#recorded;
		const write = (record: JournalRecord): void => {
			this.#options.write(record, recorded);
			recorded.apply(record);
		};
		const probes = this.#probes;
		this.#probes = [];
		if (probes.length > 0) write({ type: 'probes', at, probes: probes.map((probe) => resultOf(probe, at)) });
		for (const event of events) write({ type: 'event', at, event });
		if (this.#unswept.length === 0) this.#unswept = machine.members().map(({ name }) => name);
		const affected = [...probes, ...events].map((each) => ('member' in each ? each.member : machine.config.name));
		for (const each of new Set([...affected, ...this.#unswept.splice(0, sweep)])) {
			const current = machine.member(typeof each === 'string' ? each : each.name);
			const member = current && this.#entryOf(current);
			if (member && !isSameEntry(member, recorded.member(member.name))) write({ type: 'member', at, member });
		}
		write({ type: 'status', at, ...this.#status(at, recorded) });
	}

	#firstHeader(at: Instant): Header {
		const { machine } = this.#options;
		const members = machine.members().map((member) => this.#entryOf(member));
		return { type: 'header', at, config: machine.config, ...this.#status(at), members };
	}

	#entryOf(member: Member): MemberEntry {
		const { machine } = this.#options;
		// The marks are named even if they are absent, so that `isSameEntry` notices their end.
		const { name, degraded, silent } = member;
		const path = machine.path(name) === 'stream' ? 'stream' : undefined;
		return { ...member, degraded, silent, rttMs: machine.rttMs(name), deadAt: machine.deadAt(name), path };
	}

	#status(at: Instant, recorded?: RecordedNode): Status {
		const { machine, wallOffsetMs } = this.#options;
		const wallMs = wallOffsetMs(at);
		const lastWallMs = recorded?.gauges.wallMs ?? wallMs;
		const gauges: Gauges = {
			wallMs: Math.abs(wallMs - lastWallMs) < WALL_CLOCK_STEP_MS ? lastWallMs : wallMs,
			health: machine.health,
			digest: { a: machine.digest.a, b: machine.digest.b },
			oldestUpdateMs: machine.oldestUpdateMs,
			rejectedSources: machine.refusedSources(REJECTED_SOURCES),
		};
		return {
			...changedFields(gauges, recorded?.gauges),
			sizes: changedFields(machine.sizes, recorded?.sizes),
			counters: incrementsOf(machine.counters, recorded?.counters),
		};
	}
}

function resultOf({ member, at, rttMs, view, answer }: PendingProbe, now: Instant): ProbeResult {
	const result = [member, now - (at ?? now), rttMs, view] as const;
	return answer === 'direct' ? result : [...result, answer];
}

function changedFields<T extends object>(current: T, previous: T | undefined): Partial<T> | undefined {
	const changed = Object.entries(current).filter(([name, value]) => !isSame(value, previous?.[name as keyof T]));
	return changed.length === 0 ? undefined : (Object.fromEntries(changed) as Partial<T>);
}

function isSameEntry(current: MemberEntry, recorded: MemberEntry | undefined): boolean {
	return (Object.keys(current) as (keyof MemberEntry)[]).every((name) => isSame(current[name], recorded?.[name]));
}

function isSame(a: unknown, b: unknown): boolean {
	if (a === b) return true;
	return typeof a === 'number' && typeof b === 'number' ? Math.abs(a - b) < RESOLUTION_MS : isDeepStrictEqual(a, b);
}
