// Formats the hash ring: how many members have the same ring, and how others differ.

import { durationText, listText, plural } from '../../src/base/index.ts';
import type { RingDifference, RingObject } from '../../src/status/index.ts';
import { printable } from './terminal.ts';

/** Number of shown hex digits, of 16. */
const SHOWN_DIGITS = 8;

export function shortHash(text: string): string {
	return text.slice(0, SHOWN_DIGITS);
}

/** Summarizes the ring: `ring c41f08d2, 23 owners, same on 22 of 22`. */
export function ringLine({ fingerprint, size, owning = size, agree, of }: RingObject): string {
	const same = of === 1 && size > 1 ? 'no other ring is known' : `same on ${agree} of ${of}`;
	return `ring ${shortHash(fingerprint)}, ${plural(owning, 'owner')}, ${same}`;
}

/** Describes a differing ring: `longbow-437  ring 9a01be77, without longbow-12; differs for 40s`. */
export function differenceLine(difference: RingDifference, nowMs: number): string {
	const { member, fingerprint, lacks, adds, digest, since, problem } = difference;
	const known =
		fingerprint === null
			? `view ${shortHash(digest)}, cannot be queried: ${problem}`
			: `ring ${shortHash(fingerprint)}`;
	const parts = [known, ...named('without', lacks), ...named('with', adds)];
	return printable(`${member}  ${parts.join(', ')}; differs for ${durationText(nowMs - Date.parse(since))}`);
}

const NAMES_MAX = 6;

function named(verb: string, names: readonly string[]): string[] {
	return names.length === 0 ? [] : [`${verb} ${listText(names, NAMES_MAX)}`];
}
