// Finds the closest known word to a typo, by edit distance (Damerau, adjacent transpositions).

/**
 * Number of edits (insert, delete, replace, swap two neighbours) between two words, ignoring case. Returns `bound` as
 * soon as it is certain that the number is not below it.
 */
export function editDistance(left: string, right: string, bound: number = Number.POSITIVE_INFINITY): number {
	const [a, b] = withoutCommonStart(left.toLowerCase(), right.toLowerCase());
	// Fewer edits keep one of the first `bound` letters, and move it by fewer than `bound` places.
	const start = b.slice(0, 2 * bound);
	if (a.length >= bound && !a.split('', bound).some((letter) => start.includes(letter))) return bound;
	let beforeLast: number[] = [];
	let last: number[] = [];
	for (let j = 0; j <= b.length; j++) last.push(j);
	for (let i = 1; i <= a.length; i++) {
		const row = [i];
		for (let j = 1; j <= b.length; j++) {
			const replaced = at(last, j - 1) + (a[i - 1] === b[j - 1] ? 0 : 1);
			let best = Math.min(at(last, j) + 1, at(row, j - 1) + 1, replaced);
			if (i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]) {
				best = Math.min(best, at(beforeLast, j - 2) + 1);
			}
			row.push(best);
		}
		if (row.every((distance) => distance >= bound)) return bound;
		beforeLast = last;
		last = row;
	}
	return at(last, b.length);
}

/** The candidate with the fewest edits (the first one if equal), or `undefined` if all need more than `limit`. */
export function closestMatch(word: string, candidates: Iterable<string>, limit = 2): string | undefined {
	let best: string | undefined;
	let bestDistance = limit + 1;
	for (const candidate of candidates) {
		if (Math.abs(word.length - candidate.length) >= bestDistance) continue;
		const distance = editDistance(word, candidate, bestDistance);
		if (distance < bestDistance) {
			best = candidate;
			bestDistance = distance;
		}
	}
	return best;
}

function withoutCommonStart(a: string, b: string): readonly [string, string] {
	let common = 0;
	while (common < a.length && a[common] === b[common]) common++;
	return [a.slice(common), b.slice(common)];
}

function at(row: readonly number[], index: number): number {
	return row[index] as number;
}
