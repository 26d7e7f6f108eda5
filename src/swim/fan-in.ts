// Limits how many members send to one node at once.

import { type Random, randomBelow } from '../base/index.ts';

/** Half of the 32 packets that Node.js reads per turn. The other half is left for probes and gossip. */
export const FAN_IN_MAX = 16;
/** 100 senders a second leave room for other traffic in a process with turns of up to 200 ms. */
const MS_PER_SENDER = 10;

/** The time over which this many members spread their packets to one node; 0 in a small cluster. */
export function spreadMs(senders: number): number {
	return Math.max(0, senders - FAN_IN_MAX) * MS_PER_SENDER;
}

/** A random delay for a packet that this many members may all be about to send to one node; 0 in a small cluster. */
export function staggerMs(random: Random, senders: number): number {
	return senders <= FAN_IN_MAX ? 0 : randomBelow(random, spreadMs(senders));
}
