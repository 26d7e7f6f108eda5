// Tests that loss reports survive encoding, and that truncated ones are rejected.

import { expect, it } from 'vitest';
import { utf8 } from '../base/index.ts';
import { type LossReport, WireError } from '../swim/index.ts';
import { createCodec } from './codec.ts';
import { readLossReport } from './loss-report.ts';

const REPORT: LossReport = {
	isReply: false,
	lossPercent: 100,
	marks: [
		{ name: utf8('a'), processId: 0xffff_ffff, serial: 1, remainingMs: 30_000 },
		{ name: utf8('b'.repeat(255)), processId: 1, serial: 0xffff_ffff, remainingMs: 0 },
	],
};
const BODY_AT = 3;
const encoded = createCodec({ packetBytes: 1_400 }).lossReport!(REPORT);

it('reads what it wrote, and ignores bytes after the last mark', () => {
	const longer = Uint8Array.of(...encoded, 1, 2, 3);
	expect(readLossReport(longer, BODY_AT, longer.length)).toEqual(REPORT);
});

it('rejects a report that is cut anywhere', () => {
	for (let end = BODY_AT; end < encoded.length; end++)
		expect(() => readLossReport(encoded, BODY_AT, end)).toThrow(WireError);
});
