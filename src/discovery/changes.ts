// Yields the address list of a provider to one reader, first as soon as it exists and then whenever it changes.

import { type Address, formatAddress } from '../swim/index.ts';
import { childController } from './child-controller.ts';
import { Latest } from './latest.ts';

/**
 * `begin` starts the provider's queries. It gets a signal that also aborts when the reader stops, and a callback to
 * call when `addresses` may have changed. A list equal to the previous one is not yielded.
 */
export async function* changes(
	signal: AbortSignal,
	addresses: () => readonly Address[],
	begin: (signal: AbortSignal, changed: () => void) => void,
): AsyncGenerator<readonly Address[], void, undefined> {
	const stop = childController(signal);
	const ends = stop.signal;
	const lists = new Latest<readonly Address[]>();
	let seen: readonly Address[] | undefined;
	let yielded = '';
	const changed = (): void => {
		const list = addresses();
		if (list === seen) return;
		seen = list;
		const text = list.map(formatAddress).join();
		if (ends.aborted || text === yielded) return;
		yielded = text;
		lists.set(list);
	};
	changed();
	begin(ends, changed);
	try {
		yield* lists.values(ends);
	} finally {
		stop.abort();
	}
}

/** Removes duplicates and keeps the order. */
export function distinct(addresses: Iterable<Address>): readonly Address[] {
	const byText = new Map<string, Address>();
	for (const address of addresses) if (!byText.has(formatAddress(address))) byText.set(formatAddress(address), address);
	return [...byText.values()];
}

/** Removes duplicates and sorts, because servers rotate the order of records. */
export function sorted(addresses: Iterable<Address>): readonly Address[] {
	const byText = new Map<string, Address>();
	for (const address of addresses) byText.set(formatAddress(address), address);
	return [...byText].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, address]) => address);
}
