// Validates journal records. New fields must be optional, so that existing files remain readable.

import { type MeshEventType, STATE_NAMES } from '../swim/index.ts';
import type { JournalRecord } from './format.ts';

type Check = (value: unknown) => boolean;
/** The checks of an object's fields. Other fields are ignored. */
type Shape = Readonly<Record<string, Check>>;

/** The sum of two times must be a valid `Date`. */
const TIME_MAX = 1e14;

const text: Check = (value) => typeof value === 'string';
const number: Check = Number.isFinite;
const time: Check = (value) => typeof value === 'number' && Math.abs(value) <= TIME_MAX;
const state: Check = (value) => STATE_NAMES.some((name) => name === value);
const stateOrNone: Check = (value) => value === 'none' || state(value);
const address = object({ host: text, port: number });
const digest = object({ a: number, b: number });
const member = object({
	name: text,
	address,
	state,
	incarnation: number,
	tags: mapOf(text),
	protocol: listOf(number),
	changedAt: time,
	seenAt: time,
	rttMs: optional(number),
	deadAt: optional(time),
});

const why = variant(
	'code',
	{ by: optional(text), refusedBy: optional(listOf(text)) },
	{
		'probe-failed': { sentAt: time, helpers: listOf(text), nacks: number },
		'not-refuted': { suspectedAt: time, confirmedBy: listOf(text) },
	},
);

const EVENTS: Readonly<Record<MeshEventType, Shape>> = {
	state: { member, from: stateOrNone, to: stateOrNone, why, deadAt: optional(time) },
	update: { member, previous: member },
	restart: { member },
	probe: { member: text, sentAt: time, answer: text, helpers: listOf(object({ name: text })), lastAckAt: time },
	confirmed: { member, by: text, deadAt: time },
	refuted: { by: text, incarnation: number },
	transfer: { peer: address, requests: number, requestBytes: number },
	joined: { through: address, members: number },
	conflict: { name: text, held: address, claimed: address },
	health: { from: number, to: number },
	stall: { lateMs: number },
	rejected: { code: text, detail: text, from: optional(address) },
	leaving: {},
};

const STATUS: Shape = {
	wallMs: optional(time),
	health: optional(number),
	digest: optional(digest),
	oldestUpdateMs: optional(number),
	rejectedSources: optional(listOf(object({ host: text, refused: number }))),
	sizes: optional(isObject),
	counters: optional(isObject),
};

const view: Check = (value) => value === true || value === null || digest(value);
const probeFields = object({ 0: text, 1: time, 2: number, 3: view, 4: optional(text) });

const RECORDS: Readonly<Record<JournalRecord['type'], Shape>> = {
	probes: { probes: listOf((value) => Array.isArray(value) && probeFields(value)) },
	event: { event: variant('type', { seq: number, at: time }, EVENTS) },
	member: { member },
	status: STATUS,
	end: { reason: text },
};

const config = object({ name: text, protocolPeriodMs: time, ackTimeoutMs: time, vsn: listOf(number) });

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
	return typeof value === 'object' && value !== null;
}

/** The name of the first invalid field of a header, if there is one. */
export function invalidHeaderField(header: Readonly<Record<string, unknown>>): string | undefined {
	return invalidField(header, { ...STATUS, at: time, wallMs: time, config, members: listOf(member) });
}

/** Whether a record or its event has a type that a later version added. */
export function isUnknown({ type, event }: Readonly<Record<string, unknown>>): boolean {
	if (type === 'event' && isObject(event)) return shapeOf(EVENTS, event.type) === undefined;
	return shapeOf(RECORDS, type) === undefined;
}

/** The name of the first invalid field of a record, if there is one. */
export function invalidRecordField(record: Readonly<Record<string, unknown>>): string | undefined {
	return invalidField(record, { at: time, ...shapeOf(RECORDS, record.type) });
}

function invalidField(value: Readonly<Record<string, unknown>>, shape: Shape): string | undefined {
	return Object.keys(shape).find((name) => !shape[name]!(value[name]));
}

function shapeOf(shapes: Readonly<Record<string, Shape>>, type: unknown): Shape | undefined {
	return typeof type === 'string' && Object.hasOwn(shapes, type) ? shapes[type] : undefined;
}

function object(shape: Shape): Check {
	return (value) => isObject(value) && invalidField(value, shape) === undefined;
}

/** An object with common fields, and others that depend on its field `key`. */
function variant(key: string, common: Shape, shapes: Readonly<Record<string, Shape>>): Check {
	return (value) => isObject(value) && object({ [key]: text, ...common, ...shapeOf(shapes, value[key]) })(value);
}

function optional(check: Check): Check {
	return (value) => value === undefined || check(value);
}

function listOf(check: Check): Check {
	return (value) => Array.isArray(value) && value.every(check);
}

function mapOf(check: Check): Check {
	return (value) => isObject(value) && Object.values(value).every(check);
}
