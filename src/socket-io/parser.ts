// Carries values that only a custom parser can represent, such as dates and maps, in that parser's own encoding.

import { Buffer } from 'node:buffer';
import type { Packed, Packet } from './messages.ts';

/** The option `parser` of a Socket.IO server. */
export interface Parser {
	readonly Encoder: new () => { encode(packet: Packet & { readonly nsp: string }): unknown[] };
	readonly Decoder: new () => {
		on(event: 'decoded', listener: (packet: Partial<Packet> | undefined) => void): unknown;
		add(frame: unknown): void;
	};
}

const EVENT = 2;
/** Also ends the search in a cycle. */
const DEPTH_MAX = 32;

/** The frames of an event, unless JSON is enough or the parser rejects it. */
export function framesOf(parser: Parser | undefined, nsp: string, data: unknown[]): unknown[] | undefined {
	if (parser === undefined || survivesJson(data, 0)) return undefined;
	try {
		return new parser.Encoder().encode({ type: EVENT, nsp, data });
	} catch {
		return undefined;
	}
}

/**
 * The event in the frames. Undefined if the JSON must be used: there are no frames, or they are of another parser.
 * @throws if there is no JSON either.
 */
export function eventOf(parser: Parser | undefined, packed: Packed<unknown>): Packet | undefined {
	if (packed.frames === undefined) return undefined;
	const data = parser && decode(parser, packed.frames);
	if (data) return { type: EVENT, data };
	if ('packet' in packed) return undefined;
	throw new TypeError('a Socket.IO event needs the parser of its sender; give all servers the same parser');
}

function decode(parser: Parser, frames: readonly unknown[]): unknown[] | undefined {
	let data: unknown[] | undefined;
	try {
		const decoder = new parser.Decoder();
		decoder.on('decoded', (packet) => {
			if (packet?.type === EVENT && Array.isArray(packet.data)) data = packet.data;
		});
		for (const frame of frames) decoder.add(frame);
		return data;
	} catch {
		return undefined;
	}
}

/** Whether the value arrives unchanged as JSON with binary attachments. */
function survivesJson(value: unknown, depth: number): boolean {
	if (typeof value === 'number') return Number.isFinite(value) && !Object.is(value, -0);
	if (typeof value === 'string' || typeof value === 'boolean' || value === null || Buffer.isBuffer(value)) return true;
	if (typeof value !== 'object' || depth === DEPTH_MAX) return false;
	const prototype = Object.getPrototypeOf(value);
	if (prototype !== Object.prototype && prototype !== Array.prototype) return false;
	for (const each of Array.isArray(value) ? value : Object.values(value))
		if (!survivesJson(each, depth + 1)) return false;
	return true;
}
