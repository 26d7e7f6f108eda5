// Selects the rows of the README's two tables. Sections that have not run are omitted.

import { TUNED } from '../peers/comparison.ts';
import type { Row } from '../support/report.ts';
import { type Results, rowOf } from './reports.ts';

/** Two digits: a run on another day differs by more than that. */
function rounded(value: unknown): number {
	return Number(Number(value).toPrecision(2));
}

export function sizeRows(results: Results): Row[] {
	return (results['sim-sizes']?.rows ?? []).map((row) => ({
		members: row.members!,
		'all suspect a lost host, ms': rounded(row['suspect ms']),
		'an idle node sends, bytes/s': rounded(row['bytes/s']),
		'all have an update, ms': rounded(row['update ms']),
	}));
}

export function memberlistRows(results: Results): Row[] {
	const line = (what: string, [ours, theirs, tuned]: readonly unknown[]): Row[] =>
		ours === undefined
			? []
			: [{ what, 'longbow-mesh': rounded(ours), memberlist: rounded(theirs), tuned: rounded(tuned) }];
	const cluster = (section: string, what: string): unknown[] =>
		['longbow-mesh', 'memberlist', TUNED].map((column) => rowOf(results, section, what)?.[column]);
	const oneNode = (column: string): unknown[] =>
		['library', 'memberlist', TUNED].map((what) => rowOf(results, 'one-node', what)?.[column]);
	const suspect = 'suspect or dead in every view, median';
	return [
		line('all declare a crashed process dead (needs TCP), ms', cluster('crash', 'crash, TCP open: dead in every view')),
		line('all suspect a lost host, ms', cluster('crash', `lost host: ${suspect}`)),
		line('all suspect a hung process, ms', cluster('crash', `stopped process: ${suspect}`)),
		line('pauses of 500 ms that cause suspicion, %', cluster('pauses', '500 ms')),
		line('pauses of 700 ms that cause suspicion, %', cluster('pauses', '700 ms')),
		line('idle CPU after five minutes, % of a core', oneNode('idle CPU %')),
		line('memory, MB', oneNode('memory MB')),
		line('start-up, ms', oneNode('ready ms')),
	].flat();
}
