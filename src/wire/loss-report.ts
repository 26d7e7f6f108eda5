// Encodes the reports of packet loss and degraded members that travel with pings and acks (X32: degraded members).
//
//   report  08 fe 06 | flags u8 | loss in percent u8 | count u8 | count × mark
//   mark    process u32 | serial u32 | remaining milliseconds u16 | length u8 | name
//
// Bit 0 of the flags marks a reply. Other bits, and bytes after the last mark, are ignored.

import { type DegradedMark, type LossReport, WireError } from '../swim/index.ts';
import { readUint32 } from './chunks.ts';
import type { MsgpackWriter } from './msgpack-writer.ts';
import { LOSS_REPORT, writeMark } from './own-messages.ts';

const HEAD_BYTES = 3;
const MARK_HEAD_BYTES = 11;
const FLAG_REPLY = 1;

export function writeLossReport(w: MsgpackWriter, { isReply, lossPercent, marks }: LossReport): void {
	writeMark(w, LOSS_REPORT);
	w.byte(isReply ? FLAG_REPLY : 0);
	w.byte(lossPercent);
	w.byte(marks.length);
	for (const { processId, serial, remainingMs, name } of marks) {
		w.uint32(processId);
		w.uint32(serial);
		w.byte(remainingMs >> 8);
		w.byte(remainingMs & 0xff);
		w.byte(name.length);
		w.raw(name);
	}
}

/** Reads the message after the kind byte. The names are views of `bytes`. @throws {WireError} `bad-sync` */
export function readLossReport(bytes: Uint8Array, start: number, end: number): LossReport {
	if (end - start < HEAD_BYTES) throw new WireError('bad-sync', 'loss report too short');
	const marks: DegradedMark[] = [];
	for (let at = start + HEAD_BYTES; marks.length < bytes[start + 2]!;) {
		const name = at + MARK_HEAD_BYTES;
		const next = name + (name <= end ? bytes[name - 1]! : 0);
		if (next > end) throw new WireError('bad-sync', 'loss report with a truncated mark');
		marks.push({
			processId: readUint32(bytes, at),
			serial: readUint32(bytes, at + 4),
			remainingMs: (bytes[at + 8]! << 8) | bytes[at + 9]!,
			name: bytes.subarray(name, next),
		});
		at = next;
	}
	return { isReply: (bytes[start]! & FLAG_REPLY) !== 0, lossPercent: bytes[start + 1]!, marks };
}
