// The unit of a channel's byte stream: `length u32 | kind u8 | body`. The length includes the header.

import { MessageKind } from '../../swim/index.ts';
import { allocate, writeUint32 } from '../../wire/index.ts';
import { CHANNEL_LIMITS } from './limits.ts';

export const RECORD_HEADER_BYTES = 5;
/** With room for the topic and a request id. */
export const RECORD_BYTES_MAX: number = CHANNEL_LIMITS.dataBytes + 1_024;

/** The kind of job messages. They exist only in channels, and never reach the application. */
export const JOB_KIND = 6;

/** The caller must write the whole body. */
export function allocateRecord(kind: MessageKind | typeof JOB_KIND, bodyBytes: number): Uint8Array {
	const record = allocate(RECORD_HEADER_BYTES + bodyBytes);
	writeUint32(record, 0, record.length);
	record[4] = kind;
	return record;
}

export function kindOf(record: Uint8Array): MessageKind {
	return record[4] as MessageKind;
}

export function isJobMessage(record: Uint8Array): boolean {
	return record[4] === JOB_KIND;
}

/** One-way messages wait for busy subscribers. Requests and replies never wait, because subscribers may await them. */
export function isOneWay(record: Uint8Array): boolean {
	return kindOf(record) === MessageKind.published;
}
