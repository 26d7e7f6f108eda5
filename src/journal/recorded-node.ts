// The state of a node according to its journal, with the getters of `Memberlist` that status views read.

import {
	type Config,
	type Counters,
	type Instant,
	type Member,
	type Memberlist,
	type MeshEvent,
	newCounters,
	type RejectedSource,
	type ViewDigest,
} from '../swim/index.ts';
import type { Gauges, Header, JournalRecord, MemberEntry, ProbeResult, Status } from './format.ts';
import { addIncrements, incrementsOf } from './increments.ts';
import { JournalError } from './journal-error.ts';

/**
 * Node state rebuilt from records. Replay displays it; the recorder compares it with the running node to find changes.
 */
export class RecordedNode {
	readonly config: Config;
	readonly counters: Counters = newCounters();
	readonly observer: Memberlist['observer'] = {};
	readonly sizes = {} as Memberlist['sizes'];
	readonly gauges: Gauges = { wallMs: 0, health: 0, digest: { a: 0, b: 0 }, oldestUpdateMs: 0, rejectedSources: [] };
	readonly #members: Map<string, MemberEntry>;
	#now: Instant;

	constructor(header: Header) {
		this.config = header.config;
		this.#now = header.at;
		this.#members = new Map(header.members.map((member) => [member.name, member]));
		this.#applyStatus(header);
	}

	/** The time of the last record or probe. */
	get now(): Instant {
		return this.#now;
	}

	/** Creates a header with the current state, for the next file. */
	header(): Header {
		const { config, gauges, sizes, now: at } = this;
		const counters = incrementsOf(this.counters);
		return { type: 'header', at, config, ...gauges, sizes: { ...sizes }, counters, members: this.members() };
	}

	apply(record: JournalRecord): void {
		if (record.type === 'probes') for (const probe of record.probes) this.applyProbe(probe, record.at);
		else if (record.type === 'event') this.#applyEvent(record.event);
		else if (record.type === 'member') this.#members.set(record.member.name, record.member);
		else if (record.type === 'status') this.#applyStatus(record);
		this.#now = Math.max(this.#now, record.at);
	}

	/** Applies one probe result from the record written at `recordAt`. */
	applyProbe([name, agoMs, rttMs, , answer]: ProbeResult, recordAt: Instant): void {
		const seenAt = recordAt - agoMs;
		this.#now = Math.max(this.#now, seenAt);
		const member = this.#members.get(name);
		if (member === undefined || answer === 'none') return;
		this.#members.set(name, { ...member, seenAt, rttMs: rttMs > 0 && answer !== 'helper' ? rttMs : member.rttMs });
	}

	get self(): Member {
		const self = this.member(this.config.name);
		if (self === undefined) throw new JournalError('DAMAGED', 'the journal does not list its own node as a member');
		return self;
	}

	get health(): number {
		return this.gauges.health;
	}

	get digest(): ViewDigest {
		return this.gauges.digest;
	}

	get oldestUpdateMs(): number {
		return this.gauges.oldestUpdateMs;
	}

	members(): MemberEntry[] {
		return [...this.#members.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
	}

	member(name: string): MemberEntry | undefined {
		return this.#members.get(name);
	}

	deadAt(name: string): Instant | undefined {
		return this.member(name)?.deadAt;
	}

	rttMs(name: string): number | undefined {
		return this.member(name)?.rttMs;
	}

	path(name: string): 'udp' | 'stream' {
		return this.member(name)?.path ?? 'udp';
	}

	refusedSources(limit: number): RejectedSource[] {
		return this.gauges.rejectedSources.slice(0, limit);
	}

	#applyEvent(event: MeshEvent): void {
		// Other event types must not change the state here: a reader that skips them as unknown would miss the change.
		if (event.type !== 'state' && event.type !== 'update' && event.type !== 'confirmed') return;
		const { name } = event.member;
		const deadAt = event.type === 'update' ? this.deadAt(name) : event.deadAt;
		if (event.type === 'state' && event.to === 'none') this.#members.delete(name);
		else this.#members.set(name, { ...this.member(name), ...event.member, deadAt });
	}

	#applyStatus(status: Status): void {
		for (const name of Object.keys(this.gauges) as (keyof Gauges)[]) {
			if (status[name] !== undefined) Object.assign(this.gauges, { [name]: status[name] });
		}
		Object.assign(this.sizes, status.sizes);
		addIncrements(this.counters, status.counters ?? {});
	}
}
