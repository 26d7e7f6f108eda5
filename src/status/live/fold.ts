// Applies a delta of the live stream to a snapshot and returns the next snapshot, without changing its arguments.

import type { EventObject } from '../json/event-object.ts';
import type { LiveChange, LiveDelta, LiveMember, LiveSnapshot } from './live.ts';
import { LIVE_LIMITS } from './live-limits.ts';

/**
 * Applies a delta and returns the next snapshot. Unchanged members are the same objects as before, so the page can
 * compare by identity.
 */
export function fold(snapshot: LiveSnapshot, delta: LiveDelta): LiveSnapshot {
	const { at, seq, node, mesh, views, ring, health, detection, discovery, conditions, service, playback } = delta;
	const known = snapshot.events.at(-1)?.seq ?? 0;
	const events = (delta.events ?? []).filter((event) => event.seq > known);
	const second = snapshot.seconds.at(-1)?.at ?? Number.NEGATIVE_INFINITY;
	const seconds = (delta.seconds ?? []).filter((each) => each.at > second);
	return {
		...snapshot,
		at,
		seq,
		...(node && { node }),
		...(mesh && { mesh }),
		...(views && { views }),
		...(ring && { ring }),
		...(health && { health }),
		...(detection && { detection }),
		...(discovery && { discovery }),
		...(conditions && { conditions }),
		...(delta.otherConditions && { otherConditions: delta.otherConditions }),
		...(service && { service }),
		...(playback && { playback }),
		members: foldMembers(snapshot.members, delta),
		events: events.length === 0 ? snapshot.events : latestEvents([...snapshot.events, ...events]),
		...foldChanges(snapshot, events.flatMap(changeOf)),
		seconds: latest(snapshot.seconds, seconds, LIVE_LIMITS.seconds),
	};
}

/** The events that a snapshot keeps. As in the event log, the marks of roll calls and updates displace no other event. */
export function latestEvents(events: readonly EventObject[]): EventObject[] {
	const newestDropped = (kind: readonly EventObject[]): number => kind.at(-LIVE_LIMITS.events - 1)?.seq ?? -1;
	const others = newestDropped(events.filter(({ silent, type }) => !silent && type !== 'update'));
	const marks = newestDropped(events.filter(({ silent }) => silent));
	const updates = newestDropped(events.filter(({ type }) => type === 'update'));
	return events.filter(
		({ seq, silent, type }) => seq > others && (!silent || seq > marks) && (type !== 'update' || seq > updates),
	);
}

/** The event's state transition as a one-element list; empty for other event types. */
export function changeOf({ seq, at, type, member, from, to }: EventObject): LiveChange[] {
	if (type !== 'state' || member === undefined) return [];
	return [[seq, Date.parse(at), member, from as LiveChange[3], to as LiveChange[4]]];
}

function foldMembers(before: readonly LiveMember[], delta: LiveDelta): readonly LiveMember[] {
	const { members = [], gone = [], probed = [], shares = [] } = delta;
	if (members.length + gone.length + probed.length + shares.length === 0) return before;
	const after = before.slice();
	for (const member of members) {
		const index = indexOf(after, member.ID);
		after.splice(index, after[index]?.ID === member.ID ? 1 : 0, member);
	}
	for (const [id, rttMs, seenAt, probes] of probed) change(after, id, { rttMs, seenAt, probes });
	for (const [id, share] of shares) change(after, id, { share });
	for (const id of gone) {
		const index = indexOf(after, id);
		if (after[index]?.ID === id) after.splice(index, 1);
	}
	return after;
}

/** Updates fields of a member. Unknown IDs are ignored, because new members are always sent in full. */
function change(members: LiveMember[], id: string, fields: Partial<LiveMember>): void {
	const index = indexOf(members, id);
	const member = members[index];
	if (member?.ID === id) members[index] = { ...member, ...fields };
}

/** Position of the ID, or where to insert it. */
function indexOf(members: readonly LiveMember[], id: string): number {
	let low = 0;
	let high = members.length;
	while (low < high) {
		const middle = (low + high) >>> 1;
		if (members[middle]!.ID < id) low = middle + 1;
		else high = middle;
	}
	return low;
}

function foldChanges(
	{ changes, changesSince }: LiveSnapshot,
	more: readonly LiveChange[],
): Pick<LiveSnapshot, 'changes' | 'changesSince'> {
	const dropped = changes.length + more.length - LIVE_LIMITS.changes;
	const last = dropped > 0 ? (changes[dropped - 1] ?? more[dropped - changes.length - 1]) : undefined;
	return { changes: latest(changes, more, LIVE_LIMITS.changes), changesSince: last?.[1] ?? changesSince };
}

function latest<T>(before: readonly T[], more: readonly T[], limit: number): readonly T[] {
	return more.length === 0 ? before : [...before, ...more].slice(-limit);
}
