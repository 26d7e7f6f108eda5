// Sends invalid packets at a fixed rate from a loopback address that no member uses.

import { randomBytes } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';

export interface Flood {
	readonly from: string;
	readonly ports: readonly number[];
	readonly perSecond: number;
	readonly seconds: number;
}

/** Number of distinct packets. They are generated in advance, so that the sender only has to send. */
const KINDS = 4_096;
const LONGEST = 400;

/**
 * Generates four kinds in equal parts: random bytes, a valid type with a random body, a compound of empty parts, and a
 * fake encrypted packet (version 1) that can only be rejected by trying to decrypt it.
 */
function garbage(): Buffer[] {
	return Array.from({ length: KINDS }, (_, i) => {
		const bytes = randomBytes(30 + (i % LONGEST));
		if (i % 4 === 1) bytes[0] = i % 14;
		if (i % 4 === 2) bytes.fill(0, 2).writeUInt16BE(0x0714);
		if (i % 4 === 3) bytes[0] = 1;
		return bytes;
	});
}

/** Resolves to the number of packets that the kernel accepted. */
export async function flood({ from, ports, perSecond, seconds }: Flood): Promise<number> {
	const kinds = garbage();
	const socket = createSocket({ type: 'udp4', lookup: (host, _, callback) => callback(null, host, 4) });
	// Listen first: with a synchronous lookup, the event fires before `bind` returns.
	const listening = once(socket, 'listening');
	socket.bind({ address: from, port: 0 });
	await listening;
	let sent = 0;
	const taken = (error: Error | null): void => {
		if (!error) sent++;
	};
	const begunAt = performance.now();
	for (let made = 0; ;) {
		const elapsed = (performance.now() - begunAt) / 1_000;
		if (elapsed >= seconds) break;
		// Send the packets that are due, but limit the burst after a stall to 50 ms worth.
		const due = Math.min(elapsed * perSecond, made + perSecond / 20);
		for (; made < due; made++) socket.send(kinds[made % KINDS]!, ports[made % ports.length]!, '127.0.0.1', taken);
		await setTimeout(1);
	}
	while (socket.getSendQueueCount() > 0) await setTimeout(1);
	await new Promise<void>((resolve) => socket.close(() => resolve()));
	return sent;
}
