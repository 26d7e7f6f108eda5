// Classifies, formats and filters events for the event lists.

import { type Clock, type EventObject, stateChangeText, type WallMs } from '../../src/status/index.ts';
import type { MemberState } from '../../src/swim/index.ts';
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

/** Whether the event contains every word of the filter. */
export function eventMatches(event: EventObject, filter: string): boolean {
	const { member = '', type, from = '', to = '', reason = '' } = event;
	const text =
		`${member} ${type} ${from} ${to} ${isVerdict(event) ? stateChangeText(event) : ''} ${reason}`.toLowerCase();
	return filter
		.toLowerCase()
		.split(/\s+/)
		.every((word) => text.includes(word));
}
