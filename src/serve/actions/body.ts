// Parses the JSON body of an action and checks its keys and values.

import { jsonSizeProblem, parseRfc3339, textStart } from '../../base/index.ts';
import { invalid } from './error.ts';

export type Body = Readonly<Record<string, unknown>>;

/**
 * An empty body is an empty object.
 * @throws {FlightError} `INVALID_ARGUMENT`: not UTF-8, nested too deeply, not JSON, not an object, or a key that is not among `keys`.
 */
export function parseBody(bytes: Uint8Array, keys: readonly string[]): Body {
	if (bytes.length === 0) return {};
	const value = parseJson(bytes);
	if (typeof value !== 'object' || value === null || Array.isArray(value)) {
		throw invalid(`body: ${describe(value)} is not an object`);
	}
	for (const key of Object.keys(value)) {
		if (!keys.includes(key)) {
			throw invalid(
				`body.${shorten(key)} is unknown; ${keys.length > 0 ? `known: ${keys.join(', ')}` : 'the body must be empty'}`,
			);
		}
	}
	return value as Body;
}

export function optionalText(body: Body, key: string, maxBytes: number): string | undefined {
	const value = body[key];
	return value === undefined ? undefined : text(value, `body.${key}`, maxBytes);
}

export function requiredText(body: Body, key: string, maxBytes: number): string {
	return text(body[key], `body.${key}`, maxBytes);
}

export function optionalCount(body: Body, key: string, max: number): number | undefined {
	const value = body[key];
	if (value === undefined) return undefined;
	if (typeof value === 'number' && Number.isInteger(value) && value >= 1 && value <= max) return value;
	throw invalid(`body.${key}: ${describe(value)} is not a whole number from 1 to ${max}`);
}

/** A whole number, 0 or more. */
export function optionalNumber(body: Body, key: string): number | undefined {
	const value = body[key];
	if (value === undefined) return undefined;
	if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0) return value;
	throw invalid(`body.${key}: ${describe(value)} is not a whole number, 0 or more`);
}

/** Milliseconds since 1970 of a time in RFC 3339. */
export function optionalTime(body: Body, key: string): number | undefined {
	const value = body[key];
	if (value === undefined) return undefined;
	const wallMs = typeof value === 'string' ? parseRfc3339(value) : undefined;
	if (wallMs !== undefined) return wallMs;
	throw invalid(`body.${key}: ${describe(value)} is not an RFC 3339 time such as 2026-11-22T14:02:32Z`);
}

/** False if it is absent. */
export function flag(body: Body, key: string): boolean {
	const value = body[key] ?? false;
	if (typeof value === 'boolean') return value;
	throw invalid(`body.${key}: ${describe(value)} is not true or false`);
}

/** A list of 1 to `max` texts. */
export function textList(body: Body, key: string, max: number, maxBytes: number): string[] {
	const value = body[key];
	if (!Array.isArray(value) || value.length < 1 || value.length > max) {
		throw invalid(`body.${key}: ${describe(value)} is not a list of 1 to ${max} texts`);
	}
	return value.map((item, index) => text(item, `body.${key}[${index}]`, maxBytes));
}

/** Texts by name, `{"k": "v"}`. Values can be empty, names cannot. Empty if it is absent. */
export function textMap(body: Body, key: string, maxBytes: number): Readonly<Record<string, string>> {
	const value = body[key] ?? {};
	if (typeof value !== 'object' || Array.isArray(value)) {
		throw invalid(`body.${key}: ${describe(value)} is not an object of texts`);
	}
	for (const [name, entry] of Object.entries(value)) {
		text(name, `a name in body.${key}`, maxBytes);
		if (entry !== '') text(entry, `body.${key}.${shorten(name)}`, maxBytes);
	}
	return value as Readonly<Record<string, string>>;
}

/** The ring key in `key`, or those in `keys`. As in the library, a number means its decimal text. */
export function ringKeys({ key, keys }: Body, maxBytes: number): string[] {
	if ((key === undefined) === (keys === undefined)) throw invalid('body: needs either key or keys');
	if (keys === undefined) return [ringKey(key, 'body.key', maxBytes)];
	if (!Array.isArray(keys)) throw invalid(`body.keys: ${describe(keys)} is not a list`);
	return keys.map((each, index) => ringKey(each, `body.keys[${index}]`, maxBytes));
}

function ringKey(value: unknown, where: string, maxBytes: number): string {
	if (typeof value !== 'number') return value === '' ? value : text(value, where, maxBytes);
	if (Math.abs(value) <= Number.MAX_SAFE_INTEGER) return String(value);
	throw invalid(`${where}: ${value} is too large to be exact as a number; send it as a text`);
}

function text(value: unknown, where: string, maxBytes: number): string {
	if (typeof value !== 'string' || value === '') throw invalid(`${where}: ${describe(value)} is not a text`);
	if (Buffer.byteLength(value) > maxBytes) throw invalid(`${where} is longer than ${maxBytes} bytes`);
	return value;
}

function parseJson(bytes: Uint8Array): unknown {
	let decoded: string;
	try {
		decoded = new TextDecoder('utf-8', { fatal: true }).decode(bytes);
	} catch (cause) {
		throw invalid('body: not UTF-8', cause);
	}
	const problem = jsonSizeProblem(decoded, 'it');
	if (problem !== undefined) throw invalid(`body: ${problem}`);
	try {
		return JSON.parse(decoded);
	} catch (cause) {
		// The message of V8 quotes the input, which can contain a secret.
		throw invalid(`body: not JSON: ${(cause as SyntaxError).message.replace(/, (\.\.\.)?".*$/s, '')}`, cause);
	}
}

function describe(value: unknown): string {
	return value === undefined ? 'nothing' : shorten(JSON.stringify(value));
}

function shorten(value: string): string {
	return value.length > 60 ? `${textStart(value, 60)}…` : value;
}
