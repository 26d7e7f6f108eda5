// For `why --at`: finds a member's incident at a past time, and the evidence available then.

import { rfc3339 } from '../../base/index.ts';
import { type Instant, isMarkChange, type Member, type MemberState, type MeshEvent } from '../../swim/index.ts';
import type { StatusSource } from '../source.ts';
import { timeText } from './causes/likely.ts';
import { incidentAt, lastSnapshot, type StateEvent } from './episode.ts';

/** The requested time, and the member's incident at or before that time. */
export interface Asked {
	readonly at: string;
	/**
	 * The incident's state changes, oldest first. A finished incident ends with `alive` or `forgotten`. Empty if the
	 * member had not been suspected by then.
	 */
	readonly turns: readonly { readonly state: MemberState | 'forgotten'; readonly at: string }[];
}

/** The evidence used to explain a member's state at a past time. */
export interface Moment {
	/**
	 * The status at the end of the incident, or now if it is ongoing. Without an incident, the status at the requested
	 * time.
	 */
	readonly source: StatusSource;
	readonly asked: Asked;
	/** Time since which the record of the member is complete. */
	readonly recordedSince: Instant;
}

/**
 * `atMs`: milliseconds since 1970; a future time means now. An ongoing incident is explained as of now.
 * @throws {RangeError} if nothing is recorded for that time.
 */
export function momentOf(source: StatusSource, name: string, atMs: number): Moment {
	// Internal times are finer than milliseconds and are rounded for display, so the whole last millisecond is included.
	const at = Math.min(source.now(), instantOf(source, atMs) + 1);
	const incident = incidentAt(source.evidence.about(name), at);
	const since = recordedSince(source, name);
	if (!incident && at < since) {
		throw new RangeError(`nothing is recorded about ${JSON.stringify(name)} before ${timeText(since, source)}`);
	}
	const end = incident ? incident.until : at;
	const turns = (incident?.turns ?? []).map((transition) => ({
		state: transition.to === 'none' ? ('forgotten' as const) : transition.to,
		at: timeText(transition.at, source),
	}));
	return {
		source: end === undefined ? source : asOf(source, end),
		asked: { at: rfc3339(atMs), turns },
		recordedSince: since,
	};
}

/** The inverse of `wallMs`. The second step corrects for the clock offset being smaller before a host suspend. */
function instantOf({ now, wallMs }: StatusSource, atMs: number): Instant {
	const instant = now() + atMs - wallMs(now());
	return instant + atMs - wallMs(instant);
}

/** Time since which this node knows the member and its record is complete. */
function recordedSince(source: StatusSource, name: string): Instant {
	const first = source.evidence.about(name).find(isState);
	// The arrival of an alive member is not recorded, but its state has not changed since then.
	const arrived = first === undefined ? source.member(name)?.changedAt : first.from === 'none' ? first.at : undefined;
	return Math.max(source.evidence.since(name), arrived ?? Number.NEGATIVE_INFINITY);
}

/** The evidence as it was at a past time. Counters, ring and configuration are current; values without a history are omitted. */
function asOf(source: StatusSource, instant: Instant): StatusSource {
	const { evidence, config } = source;
	const by = <E extends { readonly at: Instant }>(events: readonly E[]): readonly E[] =>
		events.filter(({ at }) => at <= instant);
	const memberThen = (name: string): Member | undefined => {
		const recorded = evidence.about(name);
		const known = source.member(name);
		const later = recorded.find((event): event is StateEvent => isState(event) && event.at > instant);
		const last = by(recorded).findLast(isState);
		const state = last?.to ?? later?.from ?? known?.state;
		const snapshot = lastSnapshot(by(recorded)) ?? known ?? later?.member;
		if (!snapshot || state === undefined || state === 'none') return undefined;
		const seenAt = Math.min(known?.seenAt ?? snapshot.seenAt, instant);
		const silent = last?.to === 'suspect' && isMarkChange(last) ? true : undefined;
		return { ...snapshot, state, degraded: undefined, silent, cutPath: undefined, seenAt };
	};
	const health = source.evidence.own.filter((event) => event.type === 'health');
	return {
		...source,
		self: memberThen(config.name) ?? source.self,
		members: source.members.flatMap(({ name }) => memberThen(name) ?? []),
		member: memberThen,
		health: by(health).at(-1)?.to ?? health[0]?.from ?? source.health,
		evidence: {
			about: (name) => by(evidence.about(name)),
			since: (name) => evidence.since(name),
			own: by(evidence.own),
			accusations: by(evidence.accusations),
			transfers: by(evidence.transfers),
			rejections: { recent: () => [] },
		},
		now: () => instant,
		deadAt: () => undefined,
		rttMs: () => undefined,
	};
}

function isState(event: MeshEvent): event is StateEvent {
	return event.type === 'state';
}
