// Heals partitions by contacting known addresses that belong to no live member (X11: reconnection).

import { type Address, formatAddress, sameAddress } from '../address.ts';
import type { AntiEntropy } from '../gossip/anti-entropy.ts';
import type { Context } from '../state/context.ts';
import type { Slot } from '../state/member-table.ts';
import type { Rotation } from '../state/rotation.ts';
import { Timer } from '../state/timers.ts';
import type { Joiner } from './joiner.ts';

/** Turns per reconnect interval. The second half of an interval is left for the state transfer that may follow. */
const TURNS_PER_INTERVAL = 2;
/** Addresses contacted per turn; one of them may belong to a crashed host. */
const ADDRESSES_PER_TURN = 2;

/** Only one member acts in each turn, so the cost does not grow with the cluster. */
export class Reconnector {
	readonly #context: Context;
	readonly #joiner: Joiner;
	readonly #antiEntropy: AntiEntropy;
	readonly #rotation: Rotation;

	constructor(context: Context, joiner: Joiner, antiEntropy: AntiEntropy, rotation: Rotation) {
		this.#context = context;
		this.#joiner = joiner;
		this.#antiEntropy = antiEntropy;
		this.#rotation = rotation;
	}

	start(): void {
		this.#context.timers.set(Timer.reconnect, this.#rotation.nextAt(this.#turnMs));
	}

	/** Called by the reconnect timer. */
	tick(): void {
		this.start();
		if (this.#context.phase === 'conflicted') this.#checkNameHolder();
		if (this.#joiner.tryBookIfAlone()) return;
		if (!this.#rotation.isOurs(this.#turnMs)) return;
		const { book, random } = this.#context;
		// In random order: otherwise all members would first try the same unreachable address.
		for (const address of book.pick(ADDRESSES_PER_TURN, random, this.#isDisconnected()))
			this.#joiner.tryAddress(address);
	}

	get #turnMs(): number {
		return this.#context.config.reconnectIntervalMs / TURNS_PER_INTERVAL;
	}

	/** Returns a predicate for addresses that belong to neither this node nor a live member. */
	#isDisconnected(): (address: Address) => boolean {
		const { table, selfIdentity } = this.#context;
		const live = new Set<string>();
		for (let slot = 0; slot < table.slots; slot++) {
			if (table.isKnown(slot) && table.isLive(slot)) live.add(table.identity(slot).addressText);
		}
		return (address) => !live.has(formatAddress(address)) && !sameAddress(address, selfIdentity.address);
	}

	// While another process uses our name, this node does not compare digests. Only a state transfer shows when that
	// process is gone (X6: name conflicts).
	#checkNameHolder(): void {
		const { table, claim } = this.#context;
		if (claim && table.live <= 1) this.#joiner.tryAddress(claim.identity.address);
		const isLive = (slot: Slot): boolean => table.isLive(slot);
		const [own] = this.#context.randomMembers(1, (slot) => isLive(slot) && table.identity(slot).extension > 0);
		if (own !== undefined) {
			if (!this.#antiEntropy.busy) this.#antiEntropy.start(table.identity(own).address);
			return;
		}
		const [peer] = this.#context.randomMembers(1, isLive);
		if (peer !== undefined) this.#joiner.tryAddress(table.identity(peer).address);
	}
}
