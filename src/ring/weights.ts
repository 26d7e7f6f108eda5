// The weights of a ring's members, with copies that cost nothing until they are read.

/** Weights at one moment, and the changes since then. Entries are only appended, so that copies can share it. */
interface History {
	readonly base: ReadonlyMap<string, number>;
	readonly changes: (readonly [member: string, weight: number | undefined])[];
}

/** A `rebalance` listener gets a copy for each packet with changes, and often does not read it. */
export class Weights {
	/** A copy that has not been read yet has only its place in a history. */
	#state: Map<string, number> | { readonly history: History; readonly length: number } = new Map();
	/** Exists from a copy until it has more changes than members. So its cost per change is constant. */
	#history: History | undefined;

	get map(): ReadonlyMap<string, number> {
		return this.#own();
	}

	/** `undefined` removes the member. */
	set(member: string, weight: number | undefined): void {
		apply(this.#own(), member, weight);
		const history = this.#history;
		if (history && history.changes.push([member, weight]) > history.base.size) this.#history = undefined;
	}

	copy(): Weights {
		this.#history ??= { base: new Map(this.#own()), changes: [] };
		const copy = new Weights();
		copy.#state = { history: this.#history, length: this.#history.changes.length };
		return copy;
	}

	#own(): Map<string, number> {
		if (this.#state instanceof Map) return this.#state;
		const { history, length } = this.#state;
		const map = new Map(history.base);
		for (const [member, weight] of history.changes.slice(0, length)) apply(map, member, weight);
		this.#state = map;
		return map;
	}
}

function apply(map: Map<string, number>, member: string, weight: number | undefined): void {
	if (weight === undefined) map.delete(member);
	else map.set(member, weight);
}
