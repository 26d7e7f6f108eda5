// The model of a table of the Service view.

import { type Clock, countText, plural } from '../../src/base/index.ts';
import type { ListExcerpt } from '../../src/status/index.ts';
import type { Plot, Trail } from './trail.ts';

/** `none`: nothing has happened, or the outcome is not known. */
export type Mark = 'alive' | 'warning' | 'failed' | 'none';
export type Cell = string | Plot | { readonly marks: readonly Mark[]; readonly text: string };

export interface Row {
	readonly mark: Mark;
	readonly name: string;
	/** Shown in place of the name, which remains as a tooltip. */
	readonly title?: string | undefined;
	readonly cells: readonly Cell[];
	/** A sentence below the row, which says what is wrong. */
	readonly note?: string | undefined;
}

export interface Table {
	readonly title: string;
	readonly about: string;
	/** The first column has the names. A leading `#` marks a column of figures. */
	readonly columns: readonly string[];
	readonly rows: readonly Row[];
}

export interface Viewer {
	readonly self: string;
	readonly now: number;
	readonly times: Clock;
	readonly trail: Trail;
}

/** `3 jobs`, or `50 of 900 jobs, problems first`. */
export function sizeText({ rows, total }: ListExcerpt<unknown>, noun: string): string {
	const all = plural(total, noun);
	return rows.length < total ? `${rows.length} of ${all}, problems first` : all;
}

/** A count or a rate, with a decimal if it is a small fraction. */
export function figure(value: number | null): string {
	if (value === null) return '–';
	return value < 10 && value % 1 !== 0 ? value.toFixed(1) : countText(value);
}
