// Holds back the news that a process has ended, while its last messages may still wait in another socket (X9: stalls).

import type { Context } from '../state/context.ts';
import type { Slot } from '../state/member-table.ts';
import { supports } from '../versions.ts';

export class HeldEnds {
	readonly #context: Context;
	/** By member name: the end, and what has to follow it, such as the record of the next process. */
	readonly #held = new Map<string, (() => void)[]>();
	#isReleasing = false;

	constructor(context: Context) {
		this.#context = context;
	}

	has(name: string): boolean {
		return this.#held.size > 0 && this.#held.has(name);
	}

	/** Called for a death, leave or restart. If it returns true, the caller must pass the message to `add`. */
	holds(slot: Slot, hasLeft = false): boolean {
		const context = this.#context;
		const identity = context.table.identity(slot);
		if (this.has(identity.name)) return true;
		const maySend = context.table.isLive(slot) && supports(identity, 'channels') && supports(context, 'channels');
		return maySend && !this.#isReleasing && context.observer.holdsEnd?.(identity.name, hasLeft) === true;
	}

	/** `apply` must not use the bytes of the current input. */
	add(name: string, apply: () => void): void {
		const held = this.#held.get(name);
		if (held) held.push(apply);
		else this.#held.set(name, [apply]);
	}

	/** Applies the messages in their order, as if they had arrived now. */
	release(name: string): void {
		const held = this.#held.get(name) ?? [];
		this.#held.delete(name);
		this.#isReleasing = true;
		for (const apply of held) apply();
		this.#isReleasing = false;
	}
}
