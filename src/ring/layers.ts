// A copy of a ring shares the points of the original, and has points of its own only for members that differ.

import { Circle, type Walk } from './circle.ts';

/** A clone stops sharing points once 1 / DIFFERENT of the members differ. */
const DIFFERENT = 16;

export interface Layers {
	/** Number of members with at least one point. */
	readonly owners: number;
	/** The original's change count. The layers are valid only while it is unchanged. */
	readonly changes: number;
	owner(high: number, low: () => number): string;
	from(high: number, low: () => number): LayeredWalk;
}

/** Overlays the differing members on the original's points. Returns `undefined` if too many differ. */
export function layersOf(original: Circle, weights: ReadonlyMap<string, number>, thinning: number): Layers | undefined {
	if (thinning !== original.thinning) return undefined;
	const own = new Map([...weights].filter(([member, weight]) => weight !== original.weightOf(member)));
	const gone = original.members().filter((member) => !weights.has(member));
	const different = new Set([...own.keys(), ...gone]);
	if (different.size >= original.owners / DIFFERENT) return undefined;
	const late = new Circle(own, thinning);
	const before = [...different].filter((member) => original.weightOf(member) > 0).length;
	const from = (high: number, low: () => number): LayeredWalk =>
		new LayeredWalk(original.from(high, low), different, late.owners > 0 ? late.from(high, low) : undefined);
	return {
		owners: original.owners - before + late.owners,
		changes: original.changes,
		owner: (high, low) => from(high, low).member,
		from,
	};
}

/** A cursor that merges the points of both layers. */
class LayeredWalk {
	readonly #original: Walk;
	/** Members whose points in the original do not count. */
	readonly #different: ReadonlySet<string>;
	readonly #late: Walk | undefined;

	constructor(original: Walk, different: ReadonlySet<string>, late: Walk | undefined) {
		this.#original = original;
		this.#different = different;
		this.#late = late;
		this.#skip();
	}

	get member(): string {
		return this.#next.member;
	}

	advance(): void {
		this.#next.advance();
		this.#skip();
	}

	get #next(): Walk {
		return this.#late?.isBefore(this.#original) ? this.#late : this.#original;
	}

	#skip(): void {
		while (this.#different.has(this.#original.member)) this.#original.advance();
	}
}
