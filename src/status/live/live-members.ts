// Tracks the version in which each member of a live view last changed or was removed.

import { weightOf } from '../../ring/index.ts';
import type { Instant, Member } from '../../swim/index.ts';
import type { StatusSource } from '../source.ts';
import type { LiveDelta, LiveMember } from './live.ts';
import { MEASURED_OWNERS } from './live-limits.ts';
import { liveMember, probedFields } from './live-parts.ts';

interface Entry {
	live: LiveMember;
	/** The snapshot from which the entry was built. */
	member: Member;
	deadAt: Instant | undefined;
	probesEnded: number;
	/** The versions in which the whole entry, its probes and its share last changed. */
	whole: number;
	probed: number;
	shared: number;
	/** The last refresh that included this member. */
	refreshed: number;
}

type Changed = Pick<LiveDelta, 'members' | 'gone' | 'probed' | 'shares'>;

/** Number of removals that are retained. A client that is further behind gets a snapshot. */
const MAX_REMOVALS = 1_000;
/** The shares of larger rings are recomputed less often. */
const LARGE_RING = 50;
const MEASURE_MS = 2_000;

export class LiveMembers {
	readonly #source: StatusSource;
	readonly #entries = new Map<string, Entry>();
	readonly #gone: { readonly id: string; readonly version: number }[] = [];
	/** Version of the newest removal that is no longer retained. */
	#droppedRemovalVersion = 0;
	#refreshes = 0;
	#fingerprint = '';
	#measuredAt: Instant = Number.NEGATIVE_INFINITY;
	#shareOf: (id: string) => number = () => 0;

	constructor(source: StatusSource) {
		this.#source = source;
	}

	/** Records changes under `version` and returns whether there were any. */
	refresh(members: readonly Member[], version: number): boolean {
		this.#refreshes++;
		const measured = this.#measure(members);
		let changed = false;
		for (const member of members) changed = this.#refreshMember(member, version) || changed;
		if (this.#entries.size > members.length) {
			this.#forget(version);
			changed = true;
		}
		return (measured && this.#refreshShares(version)) || changed;
	}

	/** All members, sorted by ID. */
	all(): LiveMember[] {
		const members = [...this.#entries.values()].map(({ live }) => live);
		return members.sort((a, b) => (a.ID < b.ID ? -1 : 1));
	}

	/** The changes after `version`; undefined if they are no longer retained. */
	since(version: number): Changed | undefined {
		if (version < this.#droppedRemovalVersion) return undefined;
		const members: LiveMember[] = [];
		const probed: NonNullable<LiveDelta['probed']>[number][] = [];
		const shares: NonNullable<LiveDelta['shares']>[number][] = [];
		for (const entry of this.#entries.values()) {
			const { ID, rttMs, seenAt, probes, share } = entry.live;
			if (entry.whole > version) {
				members.push(entry.live);
				continue;
			}
			if (entry.probed > version) probed.push([ID, rttMs, seenAt, probes]);
			if (entry.shared > version) shares.push([ID, share]);
		}
		const gone = this.#gone.filter((each) => each.version > version && !this.#entries.has(each.id));
		return {
			...(members.length > 0 && { members }),
			...(probed.length > 0 && { probed }),
			...(shares.length > 0 && { shares }),
			...(gone.length > 0 && { gone: gone.map(({ id }) => id) }),
		};
	}

	#refreshMember(member: Member, version: number): boolean {
		const source = this.#source;
		const { name } = member;
		const entry = this.#entries.get(name);
		const probesEnded = source.history.probesOf(name)?.ended ?? 0;
		const deadAt = member.state === 'suspect' ? source.deadAt(name) : undefined;
		if (entry === undefined) {
			const live = liveMember(source, member, this.#shareOf(name));
			const versions = { whole: version, probed: 0, shared: 0 };
			this.#entries.set(name, { live, member, deadAt, probesEnded, refreshed: this.#refreshes, ...versions });
			return true;
		}
		const probed = probesEnded !== entry.probesEnded || member.seenAt !== entry.member.seenAt;
		const moved = probed && source.path(name) !== entry.live.path;
		const whole = moved || deadAt !== entry.deadAt || !sameGossipedFields(member, entry.member);
		if (whole) entry.live = liveMember(source, member, entry.live.share);
		else if (probed) entry.live = { ...entry.live, ...probedFields(source, member) };
		if (whole) entry.whole = version;
		else if (probed) entry.probed = version;
		entry.member = member;
		entry.deadAt = deadAt;
		entry.probesEnded = probesEnded;
		entry.refreshed = this.#refreshes;
		return whole || probed;
	}

	#forget(version: number): void {
		for (const [id, { refreshed }] of this.#entries) {
			if (refreshed === this.#refreshes) continue;
			this.#entries.delete(id);
			this.#gone.push({ id, version });
		}
		const dropped = this.#gone.splice(0, this.#gone.length - MAX_REMOVALS);
		this.#droppedRemovalVersion = dropped.at(-1)?.version ?? this.#droppedRemovalVersion;
	}

	/** Whether the shares may have changed. */
	#measure(members: readonly Member[]): boolean {
		const { ring, now } = this.#source;
		const { fingerprint } = ring;
		if (fingerprint === this.#fingerprint) return false;
		if (ring.size > LARGE_RING && now() - this.#measuredAt < MEASURE_MS) return false;
		this.#fingerprint = fingerprint;
		this.#measuredAt = now();
		this.#shareOf = ring.size > MEASURED_OWNERS ? this.#sharesOfWeights(members) : this.#sharesOfRing();
		return true;
	}

	#refreshShares(version: number): boolean {
		let changed = false;
		for (const [id, entry] of this.#entries) {
			const share = this.#shareOf(id);
			if (share === entry.live.share) continue;
			entry.live = { ...entry.live, share };
			entry.shared = version;
			changed = true;
		}
		return changed;
	}

	#sharesOfRing(): (id: string) => number {
		const shares = new Map(this.#source.ring.shares().map(({ member, share }) => [member, share]));
		return (id) => Number((shares.get(id) ?? 0).toPrecision(6));
	}

	/** Rounded coarsely, so that adding or removing one owner does not change every share. */
	#sharesOfWeights(members: readonly Member[]): (id: string) => number {
		const { ring } = this.#source;
		const weights = new Map<string, number>();
		let total = 0;
		for (const member of members) {
			if (!ring.has(member.name)) continue;
			weights.set(member.name, weightOf(member));
			total += weightOf(member);
		}
		return (id) => Number(((weights.get(id) ?? 0) / Math.max(1, total)).toPrecision(2));
	}
}

/** Whether two snapshots of a member have the same gossiped fields. */
function sameGossipedFields(a: Member, b: Member): boolean {
	return (
		a.state === b.state &&
		a.incarnation === b.incarnation &&
		a.changedAt === b.changedAt &&
		a.own === b.own &&
		a.degraded === b.degraded &&
		a.silent === b.silent &&
		!a.cutPath === !b.cutPath &&
		a.cutPath?.helper === b.cutPath?.helper &&
		a.protocol[2] === b.protocol[2] &&
		a.address.port === b.address.port &&
		a.address.host === b.address.host &&
		(a.tags === b.tags || JSON.stringify(a.tags) === JSON.stringify(b.tags))
	);
}
