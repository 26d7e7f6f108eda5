// Converts events to the form used by logs, JSON APIs and the event stream, with the reason as text.

import { type Address, durationText, formatAddress, rfc3339 } from '../../base/index.ts';
import { isMarkChange, type MeshEvent, type MeshEventType } from '../../swim/index.ts';
import type { StatusSource } from '../source.ts';
import { accuserOf, explainWhy } from '../why/explain.ts';

/** The fields of an event; those that do not apply are absent. */
export interface EventDescription {
	readonly member?: string;
	/** A state, `none`, or a health score. */
	readonly from?: string;
	readonly to?: string;
	/** The reason as a lowercase phrase, without the member's name. */
	readonly reason?: string;
}

/** One event as JSON. */
export interface EventObject extends EventDescription {
	/** The event's sequence number. Rejections and probes are not logged and leave gaps. */
	readonly seq: number;
	/** RFC 3339 in UTC. */
	readonly at: string;
	readonly type: MeshEventType;
	/** For a suspect: when it will be declared dead unless it refutes, RFC 3339. */
	readonly deadAt?: string;
	/** Present if the state has changed only because the member became silent, or is no longer silent. */
	readonly silent?: true;
}

/** A page of the event log. */
export interface EventPage {
	/** Oldest first. */
	readonly events: readonly EventObject[];
	/** Sequence number of the newest event; pass it as `since` in the next request. */
	readonly last: number;
	/** Whether some events after `since` have already been dropped. */
	readonly missed: boolean;
}

/** The local node's name and ack timeout. */
export interface EventDescriptionContext {
	readonly self: string;
	readonly ackTimeoutMs: number;
}

/** Describes an event. Returns `undefined` for rejected input and probes, which are not logged. */
export function tellEvent(
	event: MeshEvent,
	{ self, ackTimeoutMs }: EventDescriptionContext,
): EventDescription | undefined {
	switch (event.type) {
		case 'state': {
			const { member, from, to, why, at } = event;
			return { member: member.name, from, to, reason: explainWhy(why, { at, ackTimeoutMs }) };
		}
		case 'update':
			return { member: event.member.name, reason: changeText(event) };
		case 'restart':
			return { member: event.member.name, reason: `new process at ${formatAddress(event.member.address)}` };
		case 'confirmed': {
			const waits = durationText(event.deadAt - event.at);
			return { member: event.member.name, reason: `by ${event.by}; waits ${waits}` };
		}
		case 'refuted': {
			const by = accuserOf(event, self);
			const reason = `refuted with incarnation ${event.incarnation}`;
			return { member: self, reason: by === undefined ? reason : `suspected by ${by}, ${reason}` };
		}
		case 'joined': {
			const transport = event.via === 'stream' ? 'tcp' : 'udp';
			return { reason: `through ${formatAddress(event.through)} by ${transport}, ${event.members} members known` };
		}
		case 'transfer': {
			const { peer, requests, requestBytes } = event;
			return { reason: transferText(peer, requests, requestBytes) };
		}
		case 'conflict': {
			return { member: event.name, reason: conflictText(event, self) };
		}
		case 'health':
			return { from: String(event.from), to: String(event.to) };
		case 'stall':
			return { reason: `this process stalled for ${durationText(event.lateMs)}` };
		case 'leaving':
			return { member: self };
		case 'rejected':
		case 'probe':
			return undefined;
	}
	return event satisfies never;
}

/** Converts an event to JSON; `undefined` for rejections and probes. */
export function eventObject(event: MeshEvent, source: StatusSource): EventObject | undefined {
	const { name: self, ackTimeoutMs } = source.config;
	const description = tellEvent(event, { self, ackTimeoutMs });
	if (!description) return undefined;
	const { seq, type } = event;
	const at = rfc3339(source.wallMs(event.at));
	const deadAt = 'deadAt' in event && event.deadAt !== undefined ? rfc3339(source.wallMs(event.deadAt)) : undefined;
	return {
		seq,
		at,
		type,
		...description,
		...(deadAt === undefined ? {} : { deadAt }),
		...(isMarkChange(event) && { silent: true }),
	};
}

/** Returns the events after sequence number `since`. Their texts are formatted lazily, here. */
export function eventPage(source: StatusSource, since: number): EventPage {
	const { events, last, missed } = source.events.after(since);
	return { events: events.flatMap((event) => eventObject(event, source) ?? []), last, missed };
}

const STATE_CHANGES: Readonly<Record<string, string>> = {
	suspect: 'suspected',
	dead: 'declared dead',
	left: 'left',
	none: 'forgotten',
};

/** What a state change means for its member. The `reason` of the event says only why, or how this node learned of it. */
export function stateChangeText({ from, to = '' }: EventDescription): string {
	return STATE_CHANGES[to] ?? (from === 'none' ? 'joined' : 'alive again');
}

/** Describes an unanswered state transfer, for the log and `why`. */
export function transferText(peer: Address, requests: number, requestBytes: number): string {
	return `${formatAddress(peer)} answers pings, but none of ${requests} state requests (${requestBytes} bytes each)`;
}

function conflictText(event: Extract<MeshEvent, { type: 'conflict' }>, self: string): string {
	const [held, claimed] = [formatAddress(event.held), formatAddress(event.claimed)];
	if (!event.lost && event.name !== self)
		return `used at ${held}, and now also at ${claimed}: it restarted there, or two processes have this name`;
	const outcome = event.lost
		? 'this node lost the name, and owns no keys until it has a unique name'
		: 'this node keeps it, and the other one is not a member until it has a unique name';
	return `two processes use this name: ${held} and ${claimed}; ${outcome}`;
}

function changeText({ member, previous }: Extract<MeshEvent, { type: 'update' }>): string {
	const changes: string[] = [];
	if (formatAddress(member.address) !== formatAddress(previous.address)) {
		changes.push(`address ${formatAddress(previous.address)} → ${formatAddress(member.address)}`);
	}
	for (const tag of new Set([...Object.keys(previous.tags), ...Object.keys(member.tags)])) {
		const [was, is] = [previous.tags[tag], member.tags[tag]];
		if (was !== is) changes.push(is === undefined ? `tag ${tag} removed` : `tag ${tag}=${is}`);
	}
	return changes.length > 0 ? changes.join(', ') : 'versions changed';
}
