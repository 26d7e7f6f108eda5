// Produces the snapshots and per-client deltas of the live stream.

import type { Instant } from '../../swim/index.ts';
import { otherConditions } from '../conditions/conditions.ts';
import { startedMembers } from '../conditions/members.ts';
import { eventPage } from '../json/event-object.ts';
import { ownerCount } from '../json/ring-object.ts';
import { ServiceSampler } from '../service/service-sampler.ts';
import type { StatusSource } from '../source.ts';
import { latestEvents } from './fold.ts';
import type { LiveBeat, LiveChange, LiveDelta, LiveHealth, LiveSecond, LiveSnapshot, LiveViews } from './live.ts';
import type { LiveHistorySecond } from './live-history.ts';
import { MEASURED_OWNERS } from './live-limits.ts';
import { LiveMembers } from './live-members.ts';
import {
	type LiveAbout,
	liveDetection,
	liveHealth,
	liveMesh,
	liveNode,
	liveProviders,
	liveViews,
} from './live-parts.ts';

const SCHEMA = 1;

/** A client's position in the live stream. */
export interface LiveCursor {
	readonly seq: number;
	readonly version: number;
	/** Start of the newest second that the client has received, on the node's clock; -1 if none. */
	readonly second: number;
	readonly life: string;
}

/** A message for a client: a snapshot or a delta. */
export type LiveNews = { readonly snapshot: LiveSnapshot } | { readonly delta: LiveDelta };

/** Number of fields in an empty delta. */
const EMPTY_DELTA_FIELDS = 2;

/** The fields that are replaced as a whole. */
type Parts = Omit<
	LiveSnapshot,
	'schema' | 'at' | 'seq' | 'members' | 'events' | 'changes' | 'changesSince' | 'seconds'
>;

interface VersionedPart {
	readonly text: string;
	readonly value: unknown;
	readonly version: number;
}

/** Event loop delay changes constantly, so it is updated only at this interval. */
const LOOP_EVERY_MS = 5_000;

/** Computes the live stream on demand. Each refresh makes one pass over the members. */
export class LiveView {
	readonly #source: StatusSource;
	readonly #about: LiveAbout;
	readonly #turn: number;
	readonly #parts = new Map<string, VersionedPart>();
	#members: LiveMembers;
	#service: ServiceSampler;
	/** Incremented by each refresh that finds a change. */
	#version = 0;
	/** Clients with an older version need a snapshot. */
	#base = 1;
	#instanceId = '';
	#wallOffset: number | undefined;
	#loop: LiveHealth['loop'] = null;
	#loopAt: Instant = Number.NEGATIVE_INFINITY;

	/** Use a different `turn` for each source that replaces another, so that old cursors become invalid. */
	constructor(source: StatusSource, about: LiveAbout, turn = 0) {
		this.#source = source;
		this.#about = about;
		this.#turn = turn;
		this.#members = new LiveMembers(source);
		this.#service = new ServiceSampler(source);
	}

	/** Reads the node's current state. Call `snapshot` or `next` immediately afterwards, before the node changes. */
	refresh(): LiveCursor {
		const source = this.#source;
		const version = this.#version + 1;
		// A change of the wall clock invalidates all timestamps that were sent.
		if (source.wallMs(0) !== this.#wallOffset) this.#begin(version);
		const members = source.members;
		const changed = this.#members.refresh(members, version);
		if (this.#refreshParts(members, version) || changed) this.#version = version;
		const second = source.history.seconds(source.now(), Number.NEGATIVE_INFINITY).at(-1)?.at ?? -1;
		return { seq: source.events.last, version: this.#version, second, life: this.#instanceId };
	}

	/** The complete state, for a new client. */
	snapshot(): LiveSnapshot {
		const source = this.#source;
		const { wallMs, history } = source;
		const page = eventPage(source, 0);
		const parts = Object.fromEntries([...this.#parts].map(([name, { value }]) => [name, value])) as unknown as Parts;
		return {
			schema: SCHEMA,
			at: wallMs(source.now()),
			seq: page.last,
			...parts,
			members: this.#members.all(),
			events: latestEvents(page.events),
			changes: history.changes.map(
				(each): LiveChange => [each.seq, Math.floor(wallMs(each.at)), each.member, each.from, each.to],
			),
			changesSince: wallMs(history.changesLostAt ?? history.startedAt ?? source.self.changedAt),
			seconds: this.#secondsAfter(Number.NEGATIVE_INFINITY),
		};
	}

	/** The update for a client at this cursor: a delta if possible, otherwise a snapshot. */
	next(cursor: LiveCursor | undefined): LiveNews | undefined {
		const delta = cursor && this.since(cursor);
		if (delta === undefined) return { snapshot: this.snapshot() };
		return Object.keys(delta).length > EMPTY_DELTA_FIELDS ? { delta } : undefined;
	}

	/** Creates a heartbeat. */
	beat(): LiveBeat {
		const { now, wallMs, events } = this.#source;
		return { at: wallMs(now()), seq: events.last };
	}

	/** The changes since the cursor; undefined if a snapshot is needed. */
	since({ seq, version, second, life }: LiveCursor): LiveDelta | undefined {
		const source = this.#source;
		if (life !== this.#instanceId || version < this.#base || version > this.#version) return undefined;
		const changed = this.#members.since(version);
		const { events, last, missed } = eventPage(source, seq);
		if (missed || changed === undefined) return undefined;
		const parts = [...this.#parts].flatMap(([name, part]) => (part.version > version ? [[name, part.value]] : []));
		const seconds = this.#secondsAfter(second);
		return {
			at: source.wallMs(source.now()),
			seq: last,
			...(Object.fromEntries(parts) as Partial<Parts>),
			...changed,
			...(events.length > 0 && { events }),
			...(seconds.length > 0 && { seconds }),
		};
	}

	#begin(version: number): void {
		const { history, self, wallMs } = this.#source;
		this.#wallOffset = wallMs(0);
		this.#base = version;
		const start = wallMs(history.startedAt ?? self.changedAt).toString(36);
		this.#instanceId = this.#turn === 0 ? start : `${start}_${this.#turn}`;
		this.#parts.clear();
		this.#members = new LiveMembers(this.#source);
		this.#service = new ServiceSampler(this.#source);
	}

	#refreshParts(members: StatusSource['members'], version: number): boolean {
		const source = this.#source;
		const mesh = liveMesh(source, members);
		const { fingerprint, size } = source.ring;
		const views: LiveViews = liveViews(source);
		const parts: Parts = {
			node: liveNode(source, this.#about),
			mesh,
			views,
			ring: { fingerprint, owners: ownerCount(source.ring, members), measured: size <= MEASURED_OWNERS },
			health: liveHealth(source, this.#loopNow()),
			detection: liveDetection(source, mesh.counts.alive + mesh.counts.suspect),
			discovery: liveProviders(source, this.#about.discovery()),
			...this.#service.sample,
			otherConditions: otherConditions(source, startedMembers(source, members)),
			...(this.#about.playback && { playback: this.#about.playback() }),
		};
		let changed = false;
		for (const [name, value] of Object.entries(parts)) {
			const text = JSON.stringify(value);
			if (this.#parts.get(name)?.text === text) continue;
			this.#parts.set(name, { text, value, version });
			changed = true;
		}
		return changed;
	}

	#loopNow(): LiveHealth['loop'] {
		const now = this.#source.now();
		if (now - this.#loopAt < LOOP_EVERY_MS) return this.#loop;
		this.#loopAt = now;
		this.#loop = this.#about.facts().loop;
		return this.#loop;
	}

	#secondsAfter(after: number): LiveSecond[] {
		const { history, now, wallMs } = this.#source;
		return history.seconds(now(), after).map(({ at, marks, ...counted }: LiveHistorySecond) => ({
			at: wallMs(at),
			probes: marks,
			...counted,
		}));
	}
}
