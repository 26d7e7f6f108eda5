// Stores the view, member, time and range in the URL fragment. Default values are omitted.

export const VIEWS = ['overview', 'service', 'members', 'ring', 'events', 'doctor'] as const;
export type View = (typeof VIEWS)[number];

/** Lengths of the time axis, the shortest first. */
export const RANGES = { '10m': 600_000, '1h': 3_600_000, '24h': 86_400_000 } as const;
export type Range = keyof typeof RANGES;
export const RANGE_WORDS: Readonly<Record<Range, string>> = { '10m': '10 min', '1h': '1 h', '24h': '24 h' };

export interface Route {
	readonly view: View;
	/** The selected member. By default, the page selects the most urgent problem. */
	readonly member?: string;
	/** The time of the linked event, in Unix milliseconds. */
	readonly at?: number;
	readonly range: Range;
	/** The filter text for lists. */
	readonly filter: string;
	/** The key to look up in the Ring view. */
	readonly key: string;
}

export const HOME: Route = { view: 'overview', range: '10m', filter: '', key: '' };

/** Parses a fragment such as `#/members?m=longbow-17&q=eu-1c`, ignoring invalid values. */
export function parseRoute(hash: string): Route {
	const [path = '', query = ''] = hash.replace(/^#\/?/, '').split('?', 2);
	const values = new URLSearchParams(query);
	const member = values.get('m');
	const at = Date.parse(values.get('t') ?? '');
	const range = values.get('r') ?? '';
	return {
		view: VIEWS.find((view) => view === path) ?? HOME.view,
		...(member ? { member } : {}),
		...(Number.isNaN(at) ? {} : { at }),
		range: range in RANGES ? (range as Range) : HOME.range,
		filter: values.get('q') ?? '',
		key: values.get('k') ?? '',
	};
}

export function routeHash({ view, member, at, range, filter, key }: Route): string {
	const values = new URLSearchParams();
	if (member !== undefined) values.set('m', member);
	if (at !== undefined) values.set('t', new Date(at).toISOString());
	if (range !== HOME.range) values.set('r', range);
	if (filter !== '') values.set('q', filter);
	if (key !== '') values.set('k', key);
	const query = values.toString();
	return `#/${view}${query === '' ? '' : `?${query}`}`;
}

/** Returns the next longer or shorter range, without wrapping around. */
export function stepRange(range: Range, step: -1 | 1): Range {
	const ranges = Object.keys(RANGES) as Range[];
	return ranges[ranges.indexOf(range) + step] ?? range;
}
