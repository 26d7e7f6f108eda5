// The points of all members around the circle. A change touches only the points of its member.

import { type Points, pointCount, writePoints } from './points.ts';
import { precedesAt, SECTOR_BITS, Sector, STRIDE } from './sector.ts';

const SECTORS = 2 ** SECTOR_BITS;
/** Every sector is settled at least once in this many changes. */
const ROUND_CHANGES = 512;
/** A smaller circle is settled as rarely as one with this many points, because small batches cost more time. */
const ROUND_POINTS_MIN = 32_768;

interface Placement {
	readonly slot: number;
	readonly weight: number;
}

export class Circle {
	/** How often the number of points was halved. */
	readonly thinning: number;
	/** Member names by slot. Slot 0 marks a gap. */
	readonly names: string[] = [''];
	readonly sectors: readonly Sector[];
	/** Number of membership and weight changes so far. */
	changes = 0;
	readonly #members = new Map<string, Placement>();
	/** Unused slots, in the order in which they were freed. */
	readonly #free: number[] = [];
	#pointCount = 0;
	/** The next sector to settle, with the fraction that the changes have earned so far. */
	#turn = 0;

	constructor(weights: ReadonlyMap<string, number>, thinning: number) {
		this.thinning = thinning;
		let points = 0;
		for (const weight of weights.values()) points += pointCount(weight, thinning);
		// Points are spread evenly, so few sectors exceed the mean by more than 10 %.
		const expected = Math.ceil((1.1 * points) / SECTORS);
		this.sectors = Array.from({ length: SECTORS }, () => new Sector(this.names, expected));
		for (const [member, weight] of weights) if (weight > 0) this.#put(member, weight);
	}

	/** Number of members with at least one point. */
	get owners(): number {
		return this.#members.size;
	}

	/** The members with at least one point. */
	members(): string[] {
		return [...this.#members.keys()];
	}

	/** 0 if the member has no points. */
	weightOf(member: string): number {
		return this.#members.get(member)?.weight ?? 0;
	}

	/** Weight 0 takes all points of the member away. */
	set(member: string, weight: number): void {
		if (weight === this.weightOf(member)) return;
		const before = this.#pointCount;
		this.#put(member, weight);
		this.changes++;
		this.#settleInTurn(Math.abs(this.#pointCount - before));
	}

	/** The owner of the first point at or after a position. `low` is called only to break a tie in the high half. */
	owner(high: number, low: () => number): string | undefined {
		const slot = (this.sectors[sectorOf(high)] as Sector).slotAt(high, low);
		if (slot !== 0) return this.names[slot];
		return this.owners === 0 ? undefined : this.from(high, low).member;
	}

	/** Iterates over the points from a position. The circle must not be empty. */
	from(high: number, low: () => number): Walk {
		return new Walk(this, high, low);
	}

	/** All points, sorted by position. */
	points(): Points {
		const length = this.#pointCount;
		const points = {
			length,
			high: new Uint32Array(length),
			low: new Uint32Array(length),
			slot: new Uint32Array(length),
			names: this.names.map((name, slot) => (this.#members.get(name)?.slot === slot ? name : undefined)),
			owners: this.owners,
		};
		let to = 0;
		for (const sector of this.sectors) to = copyPoints(sector.settle(), points, to);
		return points;
	}

	#put(member: string, weight: number): void {
		const known = this.#members.get(member);
		const before = pointCount(known?.weight ?? 0, this.thinning);
		const after = pointCount(weight, this.thinning);
		const slot = known?.slot ?? this.#freeSlot();
		this.names[slot] = member;
		this.#pointCount += after - before;
		if (weight > 0) this.#members.set(member, { slot, weight });
		else {
			this.#members.delete(member);
			this.#free.push(slot);
		}
		// The points of a smaller weight are a prefix of those of a larger one.
		const count = Math.max(before, after);
		const [high, low] = [new Uint32Array(count), new Uint32Array(count)];
		writePoints(member, count, high, low);
		for (let i = Math.min(before, after); i < count; i++) {
			const word = high[i] as number;
			this.sectors[sectorOf(word)]?.note(word, low[i] as number, slot, after < before);
		}
	}

	/**
	 * A lookup settles only its own sector. The others are settled in turn, all of them by the time that as many points
	 * have changed as the circle has. So the pending changes never take much more memory than the points.
	 */
	#settleInTurn(changedPoints: number): void {
		const share = changedPoints / Math.max(this.#pointCount, ROUND_POINTS_MIN);
		const end = this.#turn + SECTORS * Math.min(1, Math.max(share, 1 / ROUND_CHANGES));
		for (let at = Math.floor(this.#turn); at < Math.floor(end); at++) this.sectors[at % SECTORS]?.settle();
		this.#turn = end % SECTORS;
	}

	/** A slot is reused only after all sectors have been settled, because pending changes still refer to its name. */
	#freeSlot(): number {
		return (this.#free.length > ROUND_CHANGES ? this.#free.shift() : undefined) ?? this.names.length;
	}
}

/** A cursor over the points of the circle that wraps around at the end. */
export class Walk {
	readonly #circle: Circle;
	#sector: number;
	#words: Uint32Array;
	#at: number;
	#rounds = 0;

	constructor(circle: Circle, high: number, low: () => number) {
		this.#circle = circle;
		this.#sector = sectorOf(high);
		const sector = circle.sectors[this.#sector] as Sector;
		this.#at = sector.find(high, low);
		this.#words = sector.settle();
		this.#skipGaps();
	}

	get member(): string {
		return this.#circle.names[this.#words[this.#at + 2] as number] as string;
	}

	advance(): void {
		this.#at += STRIDE;
		this.#skipGaps();
	}

	/** Whether this cursor is before another one that started at the same position. */
	isBefore(other: Walk): boolean {
		if (this.#rounds !== other.#rounds) return this.#rounds < other.#rounds;
		const [high, otherHigh] = [this.#words[this.#at] as number, other.#words[other.#at] as number];
		if (high !== otherHigh) return high < otherHigh;
		const [low, otherLow] = [this.#words[this.#at + 1] as number, other.#words[other.#at + 1] as number];
		return precedesAt(low, this.member, otherLow, other.member);
	}

	#skipGaps(): void {
		while (this.#words[this.#at + 2] === 0) {
			this.#at += STRIDE;
			if (this.#at < this.#words.length) continue;
			this.#sector++;
			if (this.#sector === SECTORS) {
				this.#sector = 0;
				this.#rounds++;
			}
			this.#words = (this.#circle.sectors[this.#sector] as Sector).settle();
			this.#at = 0;
		}
	}
}

/** Copies the points of a sector to an index, and returns the next index. */
function copyPoints(words: Uint32Array, { high, low, slot, length }: Points, start: number): number {
	let to = start;
	for (let at = 0; at < words.length && to < length; at += STRIDE) {
		const owner = words[at + 2] as number;
		high[to] = words[at] as number;
		low[to] = words[at + 1] as number;
		slot[to] = owner;
		// The next entry overwrites a gap. Gaps occur at random, so a branch would take most of the time.
		to += Number(owner !== 0);
	}
	return to;
}

function sectorOf(high: number): number {
	return high >>> (32 - SECTOR_BITS);
}
