// The requests of counters and their replies, as JSON. Each decoder throws a TypeError for anything else.

import { utf8Text } from '../base/index.ts';
import type { Counter } from './api.ts';
import { COUNTER_LIMITS } from './limits.ts';
import type { Part, Parts } from './parts.ts';

/**
 * One call of a counter method. For `add`, `ms` is the length of a new window, or 0 to start none. For `expire`, it is
 * the new remaining time.
 */
export interface Check {
	readonly type: (typeof CHECK_TYPES)[number];
	readonly key: string;
	readonly amount: number;
	readonly ms: number;
}

export interface Copy {
	readonly keys: readonly (readonly [key: string, parts: Parts])[];
	/** Whether the sender is copying whole slots, and not only changes. */
	readonly isMoving: boolean;
}

const CHECK_TYPES = ['add', 'get', 'expire', 'reset'] as const;

/** The topic of checks. It is also the name of the registry that lists the holders. */
export const checkTopic = (name: string): string => `longbow-mesh/counters/${name}`;
export const copyTopic = (name: string): string => `longbow-mesh/copies/${name}`;

export function encodeChecks(checks: readonly Check[]): string {
	return JSON.stringify(checks.map(({ type, key, amount, ms }) => [type, key, amount, ms]));
}

export function decodeChecks(bytes: Uint8Array): Check[] {
	return list(parse(bytes), COUNTER_LIMITS.batch).map((check) => {
		const [type, key, amount, ms] = list(check);
		const known = CHECK_TYPES.find((each) => each === type) ?? reject('type');
		return { type: known, key: keyOf(key), amount: integer(amount), ms: duration(ms) };
	});
}

export function encodeCounters(counters: readonly Counter[]): string {
	return JSON.stringify(counters.map(({ count, leftMs }) => [count, leftMs]));
}

export function decodeCounters(bytes: Uint8Array, checks: number): Counter[] {
	const counters = list(parse(bytes));
	if (counters.length !== checks) reject('number of counters');
	return counters.map((counter) => {
		const [count, leftMs] = list(counter);
		return { count: integer(count, 0), leftMs: duration(leftMs) };
	});
}

/** Encodes the end of each part as its remaining time, so that the clocks of the members need not agree. */
export function encodeCopy({ keys, isMoving }: Copy, now: number): string {
	const fieldsOf = (part: Part): unknown[] => {
		const { id, version, count, isReset, moves, endsAt } = part;
		return [id, version, isReset ? null : count, moves, endsAt - now];
	};
	return JSON.stringify([isMoving, keys.map(([key, parts]) => [key, parts.map(fieldsOf)])]);
}

export function decodeCopy(bytes: Uint8Array, now: number): Copy {
	const [isMoving, entries] = list(parse(bytes));
	let room = COUNTER_LIMITS.batch + COUNTER_LIMITS.parts;
	const keys = list(entries, COUNTER_LIMITS.batch).map((entry) => {
		const [key, fields] = list(entry);
		const parts = list(fields, room).map((part) => decodePart(part, now));
		room -= parts.length;
		return [keyOf(key), parts] as const;
	});
	return { keys, isMoving: isMoving === true };
}

function decodePart(fields: unknown, now: number): Part {
	const [id, version, count, moves, leftMs] = list(fields);
	return {
		id: integer(id, 0),
		version: integer(version, 0),
		count: count === null ? 0 : integer(count),
		isReset: count === null,
		moves: integer(moves, 0),
		endsAt: now + duration(leftMs),
		isOwn: false,
	};
}

function parse(bytes: Uint8Array): unknown {
	if (bytes.length > COUNTER_LIMITS.messageBytes) reject('size');
	try {
		return JSON.parse(utf8Text(bytes));
	} catch {
		return reject('format');
	}
}

function list(value: unknown, lengthMax = Number.POSITIVE_INFINITY): unknown[] {
	return Array.isArray(value) && value.length <= lengthMax ? value : reject('list');
}

function keyOf(value: unknown): string {
	return typeof value === 'string' && value.length <= COUNTER_LIMITS.keyLength ? value : reject('key');
}

function integer(value: unknown, min = Number.MIN_SAFE_INTEGER): number {
	return Number.isSafeInteger(value) && (value as number) >= min ? (value as number) : reject('number');
}

/** JSON writes `Infinity` as null. */
function duration(value: unknown): number {
	return value === null ? Number.POSITIVE_INFINITY : integer(value, 0);
}

function reject(what: string): never {
	throw new TypeError(`the message of the counters has an invalid ${what}`);
}
