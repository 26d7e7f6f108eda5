// Checks that packets respect the size and update limits, use valid sequence numbers, and can be decoded.

import { formatAddress } from '../../base/index.ts';
import type { SimHost } from '../host.ts';
import { type CheckerKind, line } from './checker.ts';
import { PacketWatch } from './packet-watch.ts';

/** A leave reserves sequence numbers for up to 128 members before sending the first ping. */
const NUMBERS_AHEAD = 256;
/** A retry keeps its sequence number, possibly for seconds. */
const NUMBERS_BEHIND = 10_000;

export const packets: CheckerKind = {
	name: 'packets',
	invariant: 7,
	create({ cluster, promises }, report) {
		const { packetBytes, updatesPerPacket } = promises.config;
		const watch = new PacketWatch();
		const numbers = new Map<SimHost, number>();

		/** Whether the number comes from the sender's own counter. Otherwise its ack could match the wrong ping. */
		function isOwnNumber(from: SimHost, seqNo: number): boolean {
			const last = numbers.get(from) ?? seqNo;
			const ahead = (seqNo - last) | 0;
			numbers.set(from, ahead > 0 || !numbers.has(from) ? seqNo : last);
			return Math.abs(ahead) <= NUMBERS_AHEAD || (ahead < 0 && ahead > -NUMBERS_BEHIND);
		}

		return {
			packet(from, to, bytes, at) {
				const { updates, rejected, pings } = watch.read(bytes);
				const isNumbered = pings.every((seqNo) => isOwnNumber(from, seqNo));
				const isShort = bytes.length <= packetBytes && updates <= updatesPerPacket;
				if (isShort && isNumbered && rejected.length === 0) return;
				const what = isNumbered ? `${updates} updates` : `a ping numbered ${pings.join(', ')} out of sequence`;
				const errors = rejected.length > 0 ? `, which cannot be decoded: ${rejected.join(', ')}` : '';
				report([from.name], `${from.name} sent a packet of ${bytes.length} bytes with ${what}${errors}`, [
					line(at, from.name, `sent to ${formatAddress(to)}`),
				]);
			},
			stopped(host) {
				numbers.delete(host);
			},
			event(host, event) {
				if (event.type !== 'rejected' || !MALFORMED.has(event.code)) return;
				report([host.name], `${host.name} rejected data from another host: ${event.code}`, [
					line(cluster.now, host.name, event.detail),
				]);
			},
		};
	},
};

/** Rejection codes that indicate a bug. Others can occur normally, such as an indirect ping for an unknown member. */
const MALFORMED: ReadonlySet<string> = new Set([
	'empty',
	'truncated',
	'bad-msgpack',
	'bad-field',
	'bad-label',
	'bad-crc',
	'bad-compression',
	'too-deep',
	'unknown-type',
	'original-longbow',
	'bad-incarnation',
	'bad-version',
	'bad-address',
	'bad-meta',
]);
