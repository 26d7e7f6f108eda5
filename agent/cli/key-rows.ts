// Table rows for `keys list`: on which members each key is installed, primary or missing.

import { listText } from '../../src/base/index.ts';
import type { KeysResult } from '../../src/serve/actions/index.ts';
import { type Column, tableLines } from './table.ts';
import { MAX_NAMES, printable, type Terminal } from './terminal.ts';

export interface KeyRow {
	/** The first four hex digits of its hash. */
	readonly key: string;
	readonly bits: number;
	readonly heldBy: number;
	/** Members that encrypt with it. */
	readonly primaryOn: readonly string[];
	readonly missing: readonly KeyHolder[];
	/** How long ago any member last received something encrypted with it; `null` = never. */
	readonly heardMsAgo: number | null;
}

export interface KeyHolder {
	readonly member: string;
	/** Why the answer may be missing: `dead`, `suspect`, `no answer`, …; empty if the key is just not installed. */
	readonly note: string;
}

/** Sorted by the number of members that encrypt with the key. `holders` are all members that should have it. */
export function keyRows(answers: ReadonlyMap<string, KeysResult>, holders: readonly KeyHolder[]): KeyRow[] {
	const rows = new Map<string, { bits: number; held: Set<string>; primaryOn: string[]; ages: number[] }>();
	for (const [member, { keys }] of answers) {
		for (const { key, bits, primary, heardMsAgo } of keys) {
			const row = rows.get(key) ?? { bits, held: new Set(), primaryOn: [], ages: [] };
			row.held.add(member);
			if (primary) row.primaryOn.push(member);
			if (heardMsAgo !== null) row.ages.push(heardMsAgo);
			rows.set(key, row);
		}
	}
	return [...rows]
		.map(([key, { bits, held, primaryOn, ages }]) => ({
			key,
			bits,
			heldBy: held.size,
			primaryOn: primaryOn.sort(),
			missing: holders.filter(({ member }) => !held.has(member)),
			heardMsAgo: ages.length === 0 ? null : Math.min(...ages),
		}))
		.sort((a, b) => b.primaryOn.length - a.primaryOn.length || b.heldBy - a.heldBy || (a.key < b.key ? -1 : 1));
}

/** `of` is the number of members that should have each key. */
export function keyLines(rows: readonly KeyRow[], of: number, terminal: Terminal): string[] {
	const columns: Column<KeyRow>[] = [
		{ title: 'KEY', text: ({ key }) => `${key}…` },
		{ title: 'HELD BY', text: ({ heldBy }) => `${heldBy} of ${of}` },
		{ title: 'PRIMARY ON', text: ({ primaryOn }) => String(primaryOn.length) },
		{ title: '', text: ({ missing }) => (missing.length === 0 ? '' : `missing on ${holdersText(missing)}`) },
	];
	return tableLines(columns, rows, terminal);
}

/** Formats up to `max` members with their notes: `longbow-09 (dead), longbow-17 (suspect)`. */
export function holdersText(holders: readonly KeyHolder[], max = MAX_NAMES): string {
	const texts = holders.map(({ member, note }) => `${printable(member)}${note === '' ? '' : ` (${note})`}`);
	return listText(texts, max);
}
