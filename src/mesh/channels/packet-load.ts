// Notices when a busy process receives more packets than it can read (X37: links of a busy member).

import { type ChannelPort, FAN_IN_MAX, type Instant } from '../../swim/index.ts';

export class PacketLoad {
	#secondAt: Instant = 0;
	#packets = 0;

	/** Counts a packet of a channel. Returns whether the packets of this second exceed the channels' share. */
	add(now: Instant, process: Pick<ChannelPort, 'lateMs'>): boolean {
		if (now - this.#secondAt >= 1_000) [this.#secondAt, this.#packets] = [now, 0];
		this.#packets++;
		return this.#packets > FAN_IN_MAX && (this.#packets * process.lateMs) / 1_000 > FAN_IN_MAX;
	}
}
