// Addresses where members may be found, kept apart from the member table so that partitions of any length can heal (X11: reconnection).

import { type Address, formatAddress } from '../address.ts';
import { EMPTY } from '../bytes.ts';
import { type Random, shuffle } from '../random.ts';

interface Entry {
	readonly address: Address;
	/** It came from the configuration or from discovery. */
	configured: boolean;
	/**
	 * The member at this address before the restart. Only that name is accepted, because another mesh may now use the
	 * address.
	 */
	name?: Uint8Array | undefined;
}

/**
 * Configured and discovered addresses, and every address at which a node has answered. Entries are evicted only when
 * the book is full, never by age, and configured ones last.
 */
export class AddressBook {
	readonly #entries = new Map<string, Entry>();
	readonly #most: number;
	#cursor = 0;

	constructor(most: number) {
		this.#most = most;
	}

	get size(): number {
		return this.#entries.size;
	}

	get addresses(): Address[] {
		return [...this.#entries.values()].map((entry) => entry.address);
	}

	/** Adds a configured or discovered address. Returns true if it is new or was restricted to one member name. */
	addConfigured(address: Address): boolean {
		const key = formatAddress(address);
		const known = this.#entries.get(key);
		if (!known) {
			this.#insert(key, { address, configured: true });
			return true;
		}
		const wasRestricted = known.name !== undefined;
		known.configured = true;
		known.name = undefined;
		return wasRestricted;
	}

	/** Adds an address that a member had before this node was started. */
	addRemembered(address: Address, name: Uint8Array): void {
		const key = formatAddress(address);
		if (!this.#entries.has(key)) this.#insert(key, { address, configured: false, name });
	}

	/** The name of the only node that is accepted at the address; empty = any. */
	nameAt(address: Address): Uint8Array {
		return this.#entries.get(formatAddress(address))?.name ?? EMPTY;
	}

	/**
	 * Adds an address at which a node has answered. `text` is the formatted address, for callers that have it already.
	 */
	addVerified(address: Address, text: string = formatAddress(address)): void {
		const known = this.#entries.get(text);
		if (known) known.name = undefined;
		else this.#insert(text, { address, configured: false });
	}

	/** Removes the address of a member that has moved or left. Configured addresses stay. */
	forget(address: Address): void {
		const key = formatAddress(address);
		if (this.#entries.get(key)?.configured === false) this.#entries.delete(key);
	}

	/** Removes an address that turned out to be this node's own. */
	remove(address: Address): void {
		this.#entries.delete(formatAddress(address));
	}

	/** The next address for which `wanted` is true, round-robin; undefined when there is none. */
	next(wanted: (address: Address) => boolean): Address | undefined {
		const entries = [...this.#entries.values()];
		for (let i = 0; i < entries.length; i++) {
			const entry = entries[(this.#cursor + i) % entries.length]!;
			if (wanted(entry.address)) {
				this.#cursor = (this.#cursor + i + 1) % entries.length;
				return entry.address;
			}
		}
		return undefined;
	}

	/** Up to `count` random addresses for which `wanted` is true. */
	pick(count: number, random: Random, wanted: (address: Address) => boolean): Address[] {
		const candidates = this.addresses.filter(wanted);
		shuffle(random, candidates, candidates.length);
		return candidates.slice(0, count);
	}

	#insert(key: string, entry: Entry): void {
		if (this.#entries.size >= this.#most) this.#evict();
		this.#entries.set(key, entry);
	}

	// Evicts the oldest entry that was not configured, or the oldest of all.
	#evict(): void {
		let victim: string | undefined;
		for (const [key, entry] of this.#entries) {
			victim ??= key;
			if (!entry.configured) {
				victim = key;
				break;
			}
		}
		if (victim !== undefined) this.#entries.delete(victim);
	}
}
