// Spread placement: one member of each zone in ring order, then a second of each, and so on.

import { Circle, type Walk } from './circle.ts';
import { type Position, positionOf, type Ring, type RingKey } from './hash-ring.ts';
import { thinningFor } from './points.ts';

/** A lookup in the circle of one zone takes about as long as this many steps on the whole ring. */
const LOOKUP_STEPS = 8;

/** The members that own keys and have the same value of the spread tag. */
interface Zone {
	readonly weights: Map<string, number>;
	weight: number;
	/** The points of this zone alone. Only small zones need them. */
	circle?: Circle | undefined;
}

export interface ZoneMember {
	readonly name: string;
	readonly weight: number;
	readonly zone: string | undefined;
}

/** The zones of a ring's members. Immutable, so that snapshots can share it. */
export class Zones {
	readonly #byValue = new Map<string | undefined, Zone>();
	readonly #byMember = new Map<string, Zone>();
	readonly #zones: readonly Zone[];
	readonly #weight: number;

	/** Unchanged zones keep the points that `previous` has calculated. */
	constructor(members: readonly ZoneMember[], previous?: Zones) {
		for (const { name, weight, zone: value } of members) {
			if (weight === 0) continue;
			const zone = this.#byValue.get(value) ?? { weights: new Map(), weight: 0 };
			zone.weights.set(name, weight);
			zone.weight += weight;
			this.#byValue.set(value, zone);
			this.#byMember.set(name, zone);
		}
		this.#zones = [...this.#byValue.values()];
		this.#weight = totalWeight(this.#zones);
		for (const [value, zone] of this.#byValue) {
			const before = previous ? previous.#byValue.get(value) : undefined;
			if (before?.circle && isSame(zone, before)) zone.circle = before.circle;
		}
	}

	equals(other: Zones): boolean {
		if (this.#zones.length !== other.#zones.length) return false;
		return [...this.#byValue].every(([value, zone]) => isSame(zone, other.#byValue.get(value)));
	}

	/** The first `count` members for the key. `ring` must have the same members and weights. */
	owners(ring: Ring, key: RingKey, count: number): string[] {
		if (this.#zones.length < 2) return ring.owners(key, count);
		const position = positionOf(key);
		const wanted = Math.min(count, this.#byMember.size);
		const names = new Set<string>();
		for (let round = 0; names.size < wanted; round++) {
			const zones = round === 0 ? this.#zones : this.#zones.filter(({ weights }) => weights.size > round);
			this.#addRound(names, wanted, zones, ring, position);
		}
		return [...names];
	}

	/** Adds the next member of each zone in ring order, until there are `wanted` names. */
	#addRound(names: Set<string>, wanted: number, zones: readonly Zone[], ring: Ring, position: Position): void {
		const done = new Set<Zone>();
		let weight = zones === this.#zones ? this.#weight : totalWeight(zones);
		// Walk while the points of the remaining zones are frequent. One member among 1,000 would take 1,000 steps.
		const walk = ring.from(position);
		for (; weight * (zones.length - done.size) * LOOKUP_STEPS >= this.#weight; walk.advance()) {
			const { member } = walk;
			const zone = this.#byMember.get(member) as Zone;
			if (done.has(zone) || names.has(member)) continue;
			if (names.add(member).size >= wanted) return;
			done.add(zone);
			weight -= zone.weight;
		}
		const rest = zones.filter((zone) => !done.has(zone)).map((zone) => this.#next(zone, position, names));
		for (const { member } of rest.sort((a, b) => (a.isBefore(b) ? -1 : 1))) {
			if (names.add(member).size >= wanted) return;
		}
	}

	/** The first point of a zone whose member is not among `names`. */
	#next(zone: Zone, { high, low }: Position, names: ReadonlySet<string>): Walk {
		const thinning = thinningFor(this.#weight);
		if (zone.circle?.thinning !== thinning) zone.circle = new Circle(zone.weights, thinning);
		const walk = zone.circle.from(high, low);
		while (names.has(walk.member)) walk.advance();
		return walk;
	}
}

export function totalWeight(weighted: readonly { readonly weight: number }[]): number {
	return weighted.reduce((sum, { weight }) => sum + weight, 0);
}

function isSame(zone: Zone, other: Zone | undefined): boolean {
	if (zone.weights.size !== other?.weights.size) return false;
	return [...zone.weights].every(([name, weight]) => other.weights.get(name) === weight);
}
