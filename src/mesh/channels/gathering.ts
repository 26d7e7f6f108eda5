// Lets a stream of small records that nobody awaits share system calls, at the price of a millisecond or two.

import type { Instant } from '../../swim/index.ts';
import type { Scope } from '../scope.ts';
import type { Channel } from './channel.ts';

const GATHER_MS = 1;
/** After a wait that no further record has joined, none waits for this long: the sender may depend on its effect. */
const PAUSE_MS = 100;

export class Gathering {
	readonly #scope: Scope;
	readonly #channels = new Set<Channel>();
	#firstAt: Instant = 0;
	#lastAt: Instant = 0;
	#pausedUntil: Instant = 0;

	constructor(scope: Scope) {
		this.#scope = scope;
	}

	/** Wakes a channel with a new record: at once after a quiet moment, and otherwise when the wait has ended. */
	wake(channel: Channel): void {
		const now = this.#scope.runtime.clock.now();
		const isStream = this.#channels.has(channel) || now < channel.flushedAt + GATHER_MS;
		if (!isStream || now < this.#pausedUntil || !channel.canGather) {
			channel.wake();
			return;
		}
		if (this.#channels.size === 0) {
			this.#firstAt = now;
			this.#scope.after(GATHER_MS, this.#end);
		}
		this.#channels.add(channel);
		this.#lastAt = now;
	}

	readonly #end = (): void => {
		if (this.#lastAt - this.#firstAt < GATHER_MS / 2) this.#pausedUntil = this.#lastAt + PAUSE_MS;
		for (const channel of this.#channels) channel.wake();
		this.#channels.clear();
	};
}
