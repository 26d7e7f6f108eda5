// Slows down the retransmission of records that many members may be sending to one node.

import { weightOf } from '../../ring/index.ts';
import { type ChannelPort, FAN_IN_MAX, Kind } from '../../swim/index.ts';
import type { SendQueue } from './send-queue.ts';

/** With this factor, a record is still retransmitted twice before it expires. */
const SLOWDOWN_MAX = 10;
/** This many members can drain at the usual pace. */
const FEW_DRAINS = 2;
const DRAIN_KINDS: readonly Kind[] = [Kind.drainQuery, Kind.drainResponse];
const SLOWED_KINDS: readonly Kind[] = [Kind.lost, ...DRAIN_KINDS];

/** The factor by which the channel with this queue waits longer; 1 in a small cluster. */
export function slowdownOf(queue: SendQueue, port: ChannelPort): number {
	if (port.liveCount <= FAN_IN_MAX || !queue.hasOnly(SLOWED_KINDS)) return 1;
	const bySize = Math.min(port.liveCount / FAN_IN_MAX, SLOWDOWN_MAX);
	if (!queue.hasOnly(DRAIN_KINDS)) return bySize;
	const draining = port.countLive((member) => weightOf(member) === 0);
	return Math.min(bySize, Math.max(1, draining / FEW_DRAINS));
}
