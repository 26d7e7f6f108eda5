// The unit of a channel's byte stream, `length u32 | kind u8 | body`, and how channels treat each kind.

import { Kind } from '../../swim/index.ts';
import { allocate, writeUint32 } from '../../wire/index.ts';
import { CHANNEL_LIMITS } from './limits.ts';

/** The length in the header includes these bytes. */
export const RECORD_HEADER_BYTES = 5;
/** With room for the topic and a request id. */
export const RECORD_BYTES_MAX: number = CHANNEL_LIMITS.dataBytes + 1_024;

export interface Rules {
	/** A send queue accepts it below this multiple of its limit. */
	readonly queueFactor: number;
	/** Whether it counts as a message in the node's counters. */
	readonly isCounted: boolean;
	/** Whether `leave` waits until it is acknowledged: always, never, or only if this node is its sole recipient. */
	readonly delaysLeave: boolean | 'local';
	/** Whether it waits while subscribers are busy. Others pass it, because subscribers may await them. */
	readonly waitsForSubscribers: boolean;
}

/** Replies have extra room, because their handlers have already run. So do job messages, whose loss aborts jobs. */
const RULES: Readonly<Record<number, Rules>> = {
	[Kind.oneWay]: { queueFactor: 1, isCounted: true, delaysLeave: true, waitsForSubscribers: true },
	[Kind.request]: { queueFactor: 1, isCounted: true, delaysLeave: 'local', waitsForSubscribers: false },
	[Kind.reply]: { queueFactor: 2, isCounted: true, delaysLeave: true, waitsForSubscribers: false },
	[Kind.job]: { queueFactor: 2, isCounted: false, delaysLeave: false, waitsForSubscribers: false },
	[Kind.registry]: { queueFactor: 2, isCounted: false, delaysLeave: false, waitsForSubscribers: false },
};

/** A received record of another kind is acknowledged and ignored. */
const UNKNOWN: Rules = { queueFactor: 1, isCounted: false, delaysLeave: false, waitsForSubscribers: false };

/** The caller must write the whole body. */
export function allocateRecord(kind: Kind, bodyBytes: number): Uint8Array {
	const record = allocate(RECORD_HEADER_BYTES + bodyBytes);
	writeUint32(record, 0, record.length);
	record[4] = kind;
	return record;
}

export function kindOf(record: Uint8Array): Kind {
	return record[4] as Kind;
}

export function rulesOf(record: Uint8Array): Rules {
	return RULES[kindOf(record)] ?? UNKNOWN;
}
