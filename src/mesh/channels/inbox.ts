// The receive queues of a node together: counts their memory, and decides which large records proceed when it is short.

import { CHANNEL_LIMITS } from './limits.ts';

export class Inbox {
	bytes = 0;
	/** The queues with a large record at their start, in the order of its arrival. */
	readonly #large = new Set<object>();

	/** Whether senders must be slowed down. */
	get isShort(): boolean {
		return this.bytes >= CHANNEL_LIMITS.totalReceiveBytes / 2;
	}

	get isFull(): boolean {
		return this.bytes >= CHANNEL_LIMITS.totalReceiveBytes;
	}

	/** Keeps the place of a queue that already has one. */
	addLarge(queue: object): void {
		this.#large.add(queue);
	}

	removeLarge(queue: object): void {
		this.#large.delete(queue);
	}

	/** Whether its large record proceeds however short memory is. */
	isPreferred(queue: object): boolean {
		let place = 0;
		for (const each of this.#large) {
			if (each === queue) return true;
			if (++place === CHANNEL_LIMITS.largeRecords) break;
		}
		return false;
	}
}
