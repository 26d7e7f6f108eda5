// Which members hold a slot, and which of them count its checks.

import type { SharedRing } from './shared-ring.ts';

/** One holder counts the checks of a key, and the other has a copy (rule 2 of docs/internals/registries.md). */
const HOLDERS = 2;

/** A member has the role `holds` as soon as it opens the counters, and also `counts` once it has received its keys. */
export type Role = 'holds' | 'counts';

export class Placement {
	readonly #ring: SharedRing;
	readonly #ipOf: (member: string) => string | undefined;
	readonly #members = { holds: new Set<string>(), counts: new Set<string>() };
	/** The IP address of each holder. */
	#ips = new Map<string, string | undefined>();
	readonly #bySlot = new Map<number, readonly string[]>();
	#hasSeveralHosts = false;

	constructor(ring: SharedRing, ipOf: (member: string) => string | undefined) {
		this.#ring = ring;
		this.#ipOf = ipOf;
	}

	isHolder(member: string): boolean {
		return this.#ips.has(member);
	}

	/**
	 * The holders in the order in which they are asked. While a new member is receiving the slot, this includes the
	 * previous holders.
	 */
	holdersOf(slot: number): readonly string[] {
		let holders = this.#bySlot.get(slot);
		if (holders === undefined) {
			holders = [...new Set([...this.#ownersOf('counts', slot), ...this.#ownersOf('holds', slot)])];
			this.#bySlot.set(slot, holders);
		}
		return holders;
	}

	setRole(role: Role, member: string, hasRole: boolean): void {
		if (hasRole) this.#members[role].add(member);
		else this.#members[role].delete(member);
		const isHolder = this.#members.holds.has(member) || this.#members.counts.has(member);
		if (isHolder && !this.isHolder(member)) this.#ring.add(member);
		if (!isHolder && this.isHolder(member)) this.#ring.remove(member);
		this.readAddresses();
	}

	readAddresses(): void {
		const names = [...this.#members.holds, ...this.#members.counts];
		this.#ips = new Map(names.map((name) => [name, this.#ipOf(name) ?? this.#ips.get(name)]));
		this.#hasSeveralHosts = new Set(this.#ips.values()).size > 1;
		this.#bySlot.clear();
	}

	/**
	 * The two owners of the slot among the members with this role. If they share a host, a spare follows: the first
	 * member on the ring that runs on another host (rule 7 of docs/internals/registries.md).
	 */
	#ownersOf(role: Role, slot: number): string[] {
		const members = this.#members[role];
		const pair = this.#ring.owners(slot, Math.min(HOLDERS, members.size), (name) => members.has(name));
		const [ip, otherIp] = pair.map((name) => this.#ips.get(name));
		const needsSpare = this.#hasSeveralHosts && pair.length === HOLDERS && ip === otherIp;
		const isElsewhere = (name: string): boolean => members.has(name) && this.#ips.get(name) !== ip;
		return needsSpare ? [...pair, ...this.#ring.owners(slot, 1, isElsewhere)] : pair;
	}
}
