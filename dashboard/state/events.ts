// Classifies, formats and filters events for the event lists.

import type { Clock } from '../../src/base/index.ts';
import { type EventObject, type LiveMember, stateChangeText, type WallMs } from '../../src/status/index.ts';
import type { MemberState } from '../../src/swim/index.ts';
import type { Route } from './route.ts';
import { pageText } from './words.ts';

/** Whether the event is a member state change, as selected by the filter "State changes". */
export function isVerdict({ type }: EventObject): boolean {
	return type === 'state';
}

/** Returns the old and new state of a state change. */
export function statesOf({
	type,
	from,
	to,
}: EventObject): readonly [MemberState | 'none', MemberState | 'none'] | undefined {
	if (type !== 'state') return undefined;
	return [from as MemberState | 'none', to as MemberState | 'none'];
}

const WORDS: Readonly<Partial<Record<EventObject['type'], string>>> = {
	confirmed: 'confirmed',
	refuted: 'refuted',
	joined: 'joined',
	update: 'changed',
	conflict: 'conflict',
	health: 'health',
	stall: 'stalled',
	leaving: 'leaving',
};

const LATELY_MS = 1_000;

/**
 * Returns up to `max` events, newest first. If more than that arrive per second, the list advances only at whole
 * seconds, so that it stays readable.
 */
export function latestEvents(events: readonly EventObject[], max: number, second: WallMs): readonly EventObject[] {
	const atOf = (event: EventObject | undefined): WallMs => (event ? Date.parse(event.at) : 0);
	let end = events.length;
	if (atOf(events[end - max - 1]) > second - LATELY_MS) while (end > max && atOf(events[end - 1]) > second) end--;
	return events.slice(Math.max(0, end - max), end).reverse();
}

/** Returns a one-word label for an event other than a state change. */
export function eventWord({ type }: EventObject): string {
	return WORDS[type] ?? type;
}

/** Returns the event's reason, formatted for the page. */
export function eventText({ type, from, to, reason = '' }: EventObject, times: Clock): string {
	if (type === 'health') return `local health from ${from} to ${to}`;
	if (type === 'leaving') return 'is leaving the cluster';
	return pageText(reason, times);
}

/**
 * Returns the events that contain every word of the filter. A word that is the whole name of a member matches only the
 * events of that member, not those of longer names or those that mention it.
 */
export function matchingEvents(
	events: readonly EventObject[],
	members: readonly Pick<LiveMember, 'ID'>[],
	filter: string,
): EventObject[] {
	const words = filter.toLowerCase().split(/\s+/);
	const names = [...members.map(({ ID }) => ID), ...events.map(({ member }) => member)];
	const named = words.filter((word) => word !== '' && names.some((name) => name?.toLowerCase() === word));
	return events.filter((event) => {
		const { member = '', type, from = '', to = '', reason = '' } = event;
		const text =
			`${member} ${type} ${from} ${to} ${isVerdict(event) ? stateChangeText(event) : ''} ${reason}`.toLowerCase();
		return words.every((word) => (named.includes(word) ? member.toLowerCase() === word : text.includes(word)));
	});
}

/** The event that a link points to. If it is not listed, the latest one before it. `events` are newest first. */
export function linkedEvent(events: readonly EventObject[], { at, seq }: Route): EventObject | undefined {
	if (at === undefined) return undefined;
	const before = events.filter((event) => Date.parse(event.at) <= at);
	return before.find((event) => event.seq === seq) ?? before[0];
}
