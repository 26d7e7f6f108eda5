// Finds the alive members of a ring for a key, in one walk, however many suspects lie between them.

import { positionOf, type Ring, type RingKey } from './hash-ring.ts';

/** A member whose weight is above 0. */
export interface Owner {
	readonly name: string;
	/** The value of the spread tag. Without one, all members are in the same zone. */
	readonly zone: string | undefined;
	readonly isAlive: boolean;
}

interface Zone {
	/** The number of its alive members. */
	alive: number;
	/** How many of its members the current walk has passed, and how many of those are alive. */
	passed: number;
	passedAlive: number;
}

interface Entry {
	readonly zone: Zone;
	readonly isAlive: boolean;
	/** The number of the last walk that has passed the member. A set for each walk would cost more than the walk. */
	walk: number;
}

/** Spread order takes one member of each zone per round, so the round of a member is its rank in its zone. */
interface Found {
	readonly name: string;
	readonly round: number;
}

/** Valid until the ring or the state of a member changes. */
export class AliveOwners {
	readonly #ring: Ring;
	readonly #alive: readonly string[];
	/** The zones that have an alive member, and all their members. The others cannot affect the order. */
	readonly #zones: readonly Zone[];
	readonly #entries = new Map<string, Entry>();
	#walks = 0;

	constructor(ring: Ring, owners: readonly Owner[]) {
		const alive = owners.filter(({ isAlive }) => isAlive);
		const zones = new Map(alive.map(({ zone }) => [zone, { alive: 0, passed: 0, passedAlive: 0 }]));
		for (const { name, zone: value, isAlive } of owners) {
			const zone = zones.get(value);
			if (!zone) continue;
			if (isAlive) zone.alive++;
			this.#entries.set(name, { zone, isAlive, walk: 0 });
		}
		this.#ring = ring;
		this.#alive = alive.map(({ name }) => name);
		this.#zones = [...zones.values()];
	}

	/** Visits the alive members in the order of `RingView.owners`, until `isLast` returns true. Not reentrant. */
	visit(key: RingKey, isLast: (name: string) => boolean): void {
		if (this.#alive.length <= 1) {
			for (const name of this.#alive) isLast(name);
			return;
		}
		this.#beginWalk();
		/** Sorted by round, and then in ring order. */
		const waiting: Found[] = [];
		let unvisited = this.#alive.length;
		for (const walk = this.#ring.from(positionOf(key)); unvisited > 0; walk.advance()) {
			const found = this.#pass(walk.member);
			if (found) waiting.splice(waiting.findLastIndex(({ round }) => round <= found.round) + 1, 0, found);
			for (; waiting.length > 0 && this.#isNext(waiting[0]!); unvisited--) {
				if (isLast(waiting.shift()!.name)) return;
			}
		}
	}

	#beginWalk(): void {
		this.#walks++;
		for (const zone of this.#zones) {
			zone.passed = 0;
			zone.passedAlive = 0;
		}
	}

	/** Counts the first point of each member, and returns the member if it is alive. */
	#pass(name: string): Found | undefined {
		const entry = this.#entries.get(name);
		if (!entry || entry.walk === this.#walks) return undefined;
		entry.walk = this.#walks;
		const round = entry.zone.passed++;
		if (!entry.isAlive) return undefined;
		entry.zone.passedAlive++;
		return { name, round };
	}

	/** Whether the rest of the walk can find no alive member of an earlier round. */
	#isNext({ round }: Found): boolean {
		return round === 0 || this.#zones.every((zone) => zone.passed >= round || zone.passedAlive === zone.alive);
	}
}
