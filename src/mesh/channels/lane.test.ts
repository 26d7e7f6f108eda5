// How many channels a lane lets send in one turn.

import { expect, it } from 'vitest';
import type { Channel } from './channel.ts';
import { Lane, type LaneHost } from './lane.ts';

it.each([
	[1, 32],
	[16, 512],
])(
	'with %i UDP sockets, a turn flushes %i channels, whose responses the next one can read',
	(socketCount, expected) => {
		const host = { socketCount, clock: { now: () => 0 }, consumer: {}, active: new Set(), blocked: new Set() };
		const lane = new Lane(host as unknown as LaneHost);
		let flushed = 0;
		for (let i = 0; i < 600; i++) {
			const channel = { incoming: { next: () => undefined }, outgoing: { lastReplyBytes: 1 }, flush: () => flushed++ };
			lane.add(channel as unknown as Channel);
		}
		expect([...lane.deliver(1)]).toEqual([]);
		lane.flush(1, false);
		expect(flushed).toBe(expected);
	},
);
