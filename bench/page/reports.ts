// The stored reports from which the results page and the README's figures are written.

import type { ReportData, Row } from '../support/report.ts';

/** `version` is that of longbow-mesh. */
export type StoredReport = Omit<ReportData, 'baseline'> & { readonly version: string };

/** The latest report of each section, by name. */
export type Results = Readonly<Record<string, StoredReport>>;

/** Returns the row with this label, or else the first that contains it; undefined if the section has not run. */
export function rowOf(results: Results, section: string, what: string): Row | undefined {
	const rows = results[section]?.rows;
	const row = rows?.find((each) => each.what === what) ?? rows?.find((each) => String(each.what).includes(what));
	if (rows && !row) throw new Error(`${section} has no row "${what}"`);
	return row;
}
