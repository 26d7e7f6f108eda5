// The table of members: its columns, and how each of them sorts.

import { type LiveMember, worstFirst } from '../../src/status/index.ts';
import { State } from '../../src/swim/index.ts';
import { byName } from '../draw/index.ts';

export type Column = 'name' | 'state' | 'address' | 'zone' | 'rtt' | 'seen' | 'share' | 'tags';

export const COLUMNS: readonly (readonly [column: Column, word: string, kind: '' | 'figure' | 'rest'])[] = [
	['name', 'Name', ''],
	['state', 'State', ''],
	['address', 'Address', ''],
	['zone', 'Zone', ''],
	['rtt', 'Round trip', 'figure'],
	['seen', 'Last seen', 'figure'],
	['share', 'Keys', 'figure'],
	['tags', 'Tags', 'rest'],
];

type Order = (a: LiveMember, b: LiveMember) => number;

/** Unknown values sort last. */
const known = (value: number | null): number => value ?? Number.POSITIVE_INFINITY;
const tags = ({ Tags }: LiveMember): string => Object.entries(Tags).join(' ');

const ORDERS: Readonly<Record<Column, Order>> = {
	name: (a, b) => byName(a.ID, b.ID),
	state: (a, b) => (a.Status === State.alive && b.Status === State.alive ? 0 : worstFirst(a, b)),
	address: (a, b) => byName(a.Addr, b.Addr),
	zone: (a, b) => byName(a.zone ?? '\uffff', b.zone ?? '\uffff'),
	rtt: (a, b) => compare(known(a.rttMs), known(b.rttMs)),
	seen: (a, b) => compare(-(a.seenAt ?? 0), -(b.seenAt ?? 0)),
	share: (a, b) => compare(a.share, b.share),
	tags: (a, b) => byName(tags(a), tags(b)),
};

/** By default problems come first. Equal members are sorted by name, with numbers in numeric order. */
export function sorted(members: readonly LiveMember[], column: Column = 'state', down = false): LiveMember[] {
	const order = ORDERS[column];
	const sign = down ? -1 : 1;
	return members.toSorted((a, b) => sign * order(a, b) || byName(a.ID, b.ID));
}

/** Avoids `a - b`, which is NaN for two infinite values. */
function compare(a: number, b: number): number {
	return a === b ? 0 : a < b ? -1 : 1;
}
