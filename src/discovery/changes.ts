// Yields the address list of a provider to one reader, first as soon as it exists and then whenever it changes.

import { type Address, formatAddress } from '../base/index.ts';
import { childController } from './child-controller.ts';
import { Latest } from './latest.ts';

/** The longest delay is well below the 2 s for which a starting node waits after its last lookup. */
const BATCH = { aboveEntries: 64, msPerEntry: 0.1, maxMs: 500 } as const;

export interface AddressSource {
	addresses(): readonly Address[];
	/** The number of names, records or pods from which `addresses` builds its list. */
	entries(): number;
	/**
	 * Starts the queries. `signal` also aborts when the reader stops. Call `changed` when `addresses` may have changed.
	 */
	begin(signal: AbortSignal, changed: () => void): void;
	pause(ms: number, signal: AbortSignal): Promise<void>;
}

/** A list equal to the previous one is not yielded. */
export async function* changes(
	signal: AbortSignal,
	source: AddressSource,
): AsyncGenerator<readonly Address[], void, undefined> {
	const stop = childController(signal);
	const ends = stop.signal;
	const lists = new Latest<readonly Address[]>();
	let seen: readonly Address[] | undefined;
	let yielded = '';
	const report = (): void => {
		const list = source.addresses();
		if (list === seen) return;
		seen = list;
		const text = list.map(formatAddress).join();
		if (ends.aborted || text === yielded) return;
		yielded = text;
		lists.set(list);
	};
	report();
	source.begin(ends, batched(report, source, ends));
	try {
		yield* lists.values(ends);
	} finally {
		stop.abort();
	}
}

/** Each report builds the whole list. After that of a long list, the changes of a short time are reported together. */
function batched(report: () => void, source: AddressSource, signal: AbortSignal): () => void {
	let isPausing = false;
	let hasChanged = false;
	const flush = async (): Promise<void> => {
		while (hasChanged && !signal.aborted) {
			hasChanged = false;
			report();
			const entries = source.entries();
			if (entries <= BATCH.aboveEntries) return;
			isPausing = true;
			await source.pause(Math.min(entries * BATCH.msPerEntry, BATCH.maxMs), signal);
			isPausing = false;
		}
	};
	return () => {
		hasChanged = true;
		if (!isPausing) void flush();
	};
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
