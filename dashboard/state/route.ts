// Stores the view and all that is selected in it in the URL fragment. Default values are omitted.

import { COLUMNS, type Column } from './table.ts';

export const VIEWS = ['overview', 'service', 'members', 'ring', 'events', 'doctor'] as const;
export type View = (typeof VIEWS)[number];

/** Lengths of the time axis, the shortest first. */
export const RANGES = { '10m': 600_000, '1h': 3_600_000, '24h': 86_400_000 } as const;
export type Range = keyof typeof RANGES;
export const RANGE_WORDS: Readonly<Record<Range, string>> = { '10m': '10 min', '1h': '1 h', '24h': '24 h' };

const EVENT_KINDS = ['all', 'verdicts', 'member'] as const;

export interface Route {
	readonly view: View;
	/** The selected member. By default, the page selects the most urgent problem. */
	readonly member?: string | undefined;
	/** The time of the linked event, in Unix milliseconds. */
	readonly at?: number | undefined;
	/** The number of the linked event, which tells apart those of one millisecond. */
	readonly seq?: number | undefined;
	readonly range: Range;
	/** The filter text for lists. */
	readonly filter: string;
	/** Which events are listed. `member` needs a selected member, because the default one changes by itself. */
	readonly kind: (typeof EVENT_KINDS)[number];
	/** The order of the table of members. */
	readonly sort: Column;
	readonly down: boolean;
	/** The key to look up in the Ring view. */
	readonly key: string;
}

export const HOME: Route = {
	view: 'overview',
	range: '10m',
	filter: '',
	kind: 'all',
	sort: 'state',
	down: false,
	key: '',
};

/** Parses a fragment such as `#/members?m=longbow-17&q=eu-1c`, ignoring invalid values. */
export function parseRoute(hash: string): Route {
	const [path = '', query = ''] = hash.replace(/^#\/?/, '').split('?', 2);
	const values = new URLSearchParams(query);
	const member = values.get('m') || undefined;
	const kind = EVENT_KINDS.find((each) => each === values.get('e') && (each !== 'member' || member));
	return {
		view: VIEWS.find((view) => view === path) ?? HOME.view,
		member,
		at: Date.parse(values.get('t') ?? '') || undefined,
		seq: Number(values.get('n')) || undefined,
		range: (Object.keys(RANGES) as Range[]).find((range) => range === values.get('r')) ?? HOME.range,
		filter: values.get('q') ?? '',
		kind: kind ?? HOME.kind,
		sort: COLUMNS.find(([column]) => column === values.get('s'))?.[0] ?? HOME.sort,
		down: values.has('d'),
		key: values.get('k') ?? '',
	};
}

export function routeHash({ view, member, at, seq, range, filter, kind, sort, down, key }: Route): string {
	const values = new URLSearchParams();
	if (member !== undefined) values.set('m', member);
	if (at !== undefined) values.set('t', new Date(at).toISOString());
	if (seq !== undefined) values.set('n', `${seq}`);
	if (range !== HOME.range) values.set('r', range);
	if (filter !== '') values.set('q', filter);
	if (kind !== HOME.kind) values.set('e', kind);
	if (sort !== HOME.sort) values.set('s', sort);
	if (down) values.set('d', '1');
	if (key !== '') values.set('k', key);
	const query = values.toString();
	return `#/${view}${query === '' ? '' : `?${query}`}`;
}

/** The route to another view. The member, the range and the key go along; the settings of a list do not. */
export function routeTo(view: View, { member, range, key }: Route): Route {
	return { ...HOME, view, member, range, key };
}

/** Returns the next longer or shorter range, without wrapping around. */
export function stepRange(range: Range, step: -1 | 1): Range {
	const ranges = Object.keys(RANGES) as Range[];
	return ranges[ranges.indexOf(range) + step] ?? range;
}
