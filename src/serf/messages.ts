// Encodes and decodes intents, user events and push/pull state (serf messages.go).

import { EMPTY, utf8, utf8Text } from '../base/index.ts';
import { fieldNames, type MsgpackReader, type MsgpackWriter, readMap } from '../wire/index.ts';
import { encode, readFields, readTime, SerfType, writeMap } from './fields.ts';

/** A join or leave intent with its Lamport time. */
export interface Intent {
	readonly time: number;
	readonly node: string;
	/** For a leave: whether to also remove the member from the member list. */
	readonly prune?: boolean;
}

/** A user event, as sent by `serf event`. */
export interface UserEvent {
	readonly time: number;
	readonly name: string;
	readonly payload: Uint8Array;
}

/** The Serf state in a push/pull. */
export interface SerfState {
	readonly memberTime: number;
	readonly eventTime: number;
	readonly queryTime: number;
	/** Time of the last intent that is known of each member. */
	readonly statusTimes: ReadonlyMap<string, number>;
	/** Names of the members that have left. */
	readonly left: readonly string[];
	/** Recent events. */
	readonly events: readonly UserEvent[];
	/** The age of each event in milliseconds. Our extension, which Serf agents skip and do not send. */
	readonly agesMs?: readonly number[];
}

const INTENT = fieldNames('LTime', 'Node', 'Prune');
const EVENT = fieldNames('CC', 'LTime', 'Name', 'Payload');
const STATE = fieldNames('EventLTime', 'Events', 'LTime', 'LeftMembers', 'QueryLTime', 'StatusLTimes', 'lb');
const STATE_EVENTS = fieldNames('Events', 'LTime');
const STATE_EVENT = fieldNames('Name', 'Payload');

// All decoders take the message with its type byte and throw WireError on invalid input.

export function decodeIntent(message: Uint8Array): Intent {
	let time = 0;
	let node = '';
	let prune = false;
	readFields(message, INTENT, (field, reader) => {
		if (field === 0) time = readTime(reader);
		else if (field === 1) node = utf8Text(reader.view());
		else prune = reader.bool();
	});
	return prune ? { time, node, prune } : { time, node };
}

export function encodeJoin({ time, node }: Intent): Uint8Array {
	return encode(SerfType.join, INTENT.slice(0, 2), [(w) => w.uint(time), (w) => w.str(utf8(node))]);
}

export function encodeLeave({ time, node, prune = false }: Intent): Uint8Array {
	return encode(SerfType.leave, INTENT, [(w) => w.uint(time), (w) => w.str(utf8(node)), (w) => w.bool(prune)]);
}

export function decodeUserEvent(message: Uint8Array): UserEvent {
	const event = { time: 0, name: '', payload: EMPTY };
	readFields(message, EVENT, (field, reader) => {
		if (field === 0) reader.skip();
		else if (field === 1) event.time = readTime(reader);
		else if (field === 2) event.name = utf8Text(reader.view());
		else event.payload = new Uint8Array(reader.view());
	});
	return event;
}

/** CC is false: members must not coalesce it with later events of the same name. */
export function encodeUserEvent({ time, name, payload }: UserEvent): Uint8Array {
	return encode(SerfType.userEvent, EVENT, [
		(w) => w.bool(false),
		(w) => w.uint(time),
		(w) => w.str(utf8(name)),
		(w) => w.str(payload),
	]);
}

export function decodeState(message: Uint8Array): SerfState {
	const state = { memberTime: 0, eventTime: 0, queryTime: 0 };
	const statusTimes = new Map<string, number>();
	const left: string[] = [];
	const events: UserEvent[] = [];
	let agesMs: number[] | undefined;
	readFields(message, STATE, (field, reader) => {
		switch (field) {
			case 0:
				state.eventTime = readTime(reader);
				break;
			case 1:
				for (let slots = reader.arrayHeader(); slots > 0; slots--) readEvents(reader, events);
				break;
			case 2:
				state.memberTime = readTime(reader);
				break;
			case 3:
				for (let names = reader.arrayHeader(); names > 0; names--) left.push(utf8Text(reader.view()));
				break;
			case 4:
				state.queryTime = readTime(reader);
				break;
			case 5:
				for (let names = reader.mapHeader(); names > 0; names--)
					statusTimes.set(utf8Text(reader.view()), readTime(reader));
				break;
			case 6:
				agesMs = [];
				for (let ages = reader.arrayHeader(); ages > 0; ages--) agesMs.push(reader.uint32());
		}
	});
	return { ...state, statusTimes, left, events, ...(agesMs && { agesMs }) };
}

/** Reads one slot of Serf's event buffer: the events with one Lamport time, or nil. */
function readEvents(reader: MsgpackReader, events: UserEvent[]): void {
	const found: { name: string; payload: Uint8Array }[] = [];
	let time = 0;
	readMap(reader, STATE_EVENTS, (field) => {
		if (field === 1) time = readTime(reader);
		else for (let left = reader.arrayHeader(); left > 0; left--) found.push(readEvent(reader));
	});
	for (const event of found) events.push({ time, ...event });
}

function readEvent(reader: MsgpackReader): { name: string; payload: Uint8Array } {
	const event = { name: '', payload: EMPTY };
	readMap(reader, STATE_EVENT, (field) => {
		if (field === 0) event.name = utf8Text(reader.view());
		else event.payload = new Uint8Array(reader.view());
	});
	return event;
}

export function encodeState(state: SerfState): Uint8Array {
	const strings = (w: MsgpackWriter, names: readonly string[]): void => {
		w.arrayHeader(names.length);
		for (const name of names) w.str(utf8(name));
	};
	const { agesMs = [] } = state;
	return encode(SerfType.pushPull, state.agesMs ? STATE : STATE.slice(0, -1), [
		(w) => w.uint(state.eventTime),
		(w) => {
			w.arrayHeader(state.events.length);
			for (const event of state.events) writeEvent(w, event);
		},
		(w) => w.uint(state.memberTime),
		(w) => strings(w, state.left),
		(w) => w.uint(state.queryTime),
		(w) => {
			w.mapHeader(state.statusTimes.size);
			for (const [name, time] of state.statusTimes) {
				w.str(utf8(name));
				w.uint(time);
			}
		},
		(w) => {
			w.arrayHeader(agesMs.length);
			for (const ageMs of agesMs) w.uint(ageMs);
		},
	]);
}

/** Serf accepts several slots with the same time, so each event has its own. */
function writeEvent(writer: MsgpackWriter, { time, name, payload }: UserEvent): void {
	writeMap(writer, STATE_EVENTS, [
		(w) => {
			w.arrayHeader(1);
			writeMap(w, STATE_EVENT, [(e) => e.str(utf8(name)), (e) => e.str(payload)]);
		},
		(w) => w.uint(time),
	]);
}
