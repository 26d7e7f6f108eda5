// The unacknowledged packets of a channel, and the gap that its peer has reported in them.

import { CHANNEL_LIMITS } from './limits.ts';

/** The window at the start and after a timeout. It grows by one with each acknowledged packet. */
export const INITIAL_WINDOW = 4;

export class PacketWindow {
	size: number = INITIAL_WINDOW;
	/** End positions. */
	#inFlight: number[] = [];
	/** The position of the last gap that the peer reported, and of the last one that was retransmitted. */
	#gap = -1;
	#repairedGap = -1;

	get hasRoom(): boolean {
		return this.#inFlight.length < this.size;
	}

	add(end: number): void {
		this.#inFlight.push(end);
	}

	acknowledge(read: number, hasGap: boolean): void {
		while (this.#inFlight.length > 0 && this.#inFlight[0]! <= read) {
			this.#inFlight.shift();
			this.size = Math.min(this.size + 1, CHANNEL_LIMITS.windowPackets);
		}
		if (hasGap) this.#gap = read;
	}

	/** True once for each gap. */
	repairs(read: number): boolean {
		if (this.#gap !== read || read <= this.#repairedGap) return false;
		this.#repairedGap = read;
		return true;
	}

	reset(): void {
		this.#inFlight = [];
		this.size = INITIAL_WINDOW;
	}
}
