// The receive limits of a channel, against a sender that ignores its window.

import { expect, it } from 'vitest';
import { Channel, type ChannelHost } from './channel.ts';
import { Inbox } from './inbox.ts';
import { CHANNEL_LIMITS, OVERHEAD_BYTES } from './limits.ts';
import type { Remote } from './remote.ts';

const data = new Uint8Array(60_000);

it.each([
	['its own limit', 0, CHANNEL_LIMITS.receiveBytes],
	['the limit of all senders', CHANNEL_LIMITS.totalReceiveBytes, 65_536],
])('rejects undelivered data beyond %s, and frees the memory when disposed', (_, ofOthers, limit) => {
	const rejected = new Set<string>();
	const port = { name: 'a', countRejected: (code: string) => rejected.add(code) };
	const inbox = Object.assign(new Inbox(), { bytes: ofOthers });
	const host = { port, inbox, time: 0, clock: { now: () => 0 }, wake: () => undefined } as unknown as ChannelHost;
	const channel = new Channel(host, { name: 'b', processId: 7, sendFrom: 0, receiveFrom: [0, 0] as const } as Remote);
	for (let offset = 0; offset < 2 * CHANNEL_LIMITS.receiveBytes; offset += data.length)
		channel.receive({ flags: 0, from: 7, to: 1, read: 0, delivered: 0, oldest: 0, offset, data });
	expect(inbox.bytes - ofOthers).toBeGreaterThan(limit);
	expect(inbox.bytes - ofOthers).toBeLessThanOrEqual(limit + data.length + OVERHEAD_BYTES);
	expect([...rejected]).toEqual(['too-many']);
	channel.dispose();
	expect(inbox.bytes).toBe(ofOthers);
});
