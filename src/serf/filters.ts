// Filters of a Serf query: whether it is meant for this node (serf query.go).

import { utf8Text } from '../base/index.ts';
import { WireError } from '../swim/index.ts';
import { fieldNames, MsgpackReader, readMap } from '../wire/index.ts';
import { MAX_FILTERS } from './query-messages.ts';
import { matches } from './regexp.ts';
import { UnsupportedPattern } from './regexp-parser.ts';

const FilterType = { nodes: 0, tag: 1 } as const;
const TAG_FILTER = fieldNames('Expr', 'Tag');

export interface Filtered {
	readonly name: string;
	readonly tags: Readonly<Record<string, string>>;
}

/** All filters must match. An absent tag counts as an empty one, as in Serf, and an unreadable filter matches nothing. */
export function matchesFilters(filters: readonly Uint8Array[], self: Filtered): boolean {
	if (filters.length > MAX_FILTERS) return false;
	try {
		return filters.every((filter) => filterMatches(filter, self));
	} catch (error) {
		if (error instanceof WireError || error instanceof UnsupportedPattern) return false;
		throw error;
	}
}

function filterMatches(filter: Uint8Array, self: Filtered): boolean {
	const reader = new MsgpackReader();
	reader.reset(filter);
	const type = reader.byte();
	if (type === FilterType.nodes) {
		for (let left = reader.arrayHeader(); left > 0; left--) if (utf8Text(reader.view()) === self.name) return true;
		return false;
	}
	if (type !== FilterType.tag) throw new WireError('unknown-type', `filter of type ${type}`);
	let pattern = '';
	let tag = '';
	readMap(reader, TAG_FILTER, (field) => {
		if (field === 0) pattern = utf8Text(reader.view());
		else tag = utf8Text(reader.view());
	});
	return matches(pattern, Object.hasOwn(self.tags, tag) ? (self.tags[tag] as string) : '');
}
