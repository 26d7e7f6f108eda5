// Subtracts and adds nested counters, whatever their names, so that a new counter needs no journal code.

import type { Increments } from './format.ts';

type Tree = Record<string, number | object | undefined>;

/** `current - previous`; undefined if they are equal. Arrays become objects with their indexes as keys. */
export function incrementsOf(current: object, previous: object = {}): Increments | undefined {
	let increments: Record<string, number | Increments> | undefined;
	for (const [name, value] of Object.entries(current)) {
		const before = (previous as Tree)[name];
		const increment = typeof value === 'number' ? value - Number(before ?? 0) : incrementsOf(value, before as object);
		if (!increment) continue;
		increments ??= {};
		increments[name] = increment;
	}
	return increments;
}

/** Adds increments in place, skipping counter groups that this version does not know. */
export function addIncrements(counters: object, increments: Increments): void {
	const tree = counters as Tree;
	for (const [name, increment] of Object.entries(increments)) {
		// The names are untrusted: skip inherited properties such as `__proto__` and `length`.
		if (name in tree && !Object.hasOwn(tree, name)) continue;
		const value = tree[name] ?? 0;
		if (typeof value === 'number' && typeof increment === 'number') tree[name] = value + increment;
		else if (typeof value === 'object' && typeof increment === 'object') addIncrements(value, increment ?? {});
	}
}
