// How often the address list of a provider is built, and when its reader receives it.

import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import type { Address } from '../base/index.ts';
import { changes } from './changes.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A provider that finds addresses on request. `lengths` are those of the lists that its reader has received. */
function provider() {
	const found: Address[] = [];
	const lengths: number[] = [];
	const addresses = vi.fn(() => [...found]);
	const stop = new AbortController();
	onTestFinished(() => stop.abort());
	let report = (): void => undefined;
	const lists = changes(stop.signal, {
		addresses,
		entries: () => found.length,
		begin: (_, changed) => (report = changed),
		pause: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
	});
	void (async () => {
		for await (const { length } of lists) lengths.push(length);
	})();
	const find = async (count: number): Promise<void> => {
		for (let i = 0; i < count; i++) found.push({ host: '10.0.0.1', port: found.length + 1 });
		report();
		await vi.advanceTimersByTimeAsync(0);
	};
	return { find, addresses, lengths };
}

it('reports each change of a short list at once', async () => {
	const { find, lengths } = provider();
	for (const count of [62, 1, 1]) await find(count);
	expect(lengths).toEqual([62, 63, 64]);
});

it('reports a long list at once, and builds it once for the changes of the next half second', async () => {
	const { find, addresses, lengths } = provider();
	await find(10_000);
	addresses.mockClear();
	for (let i = 0; i < 100; i++) await find(1);
	expect(lengths).toEqual([10_000]);
	await vi.advanceTimersByTimeAsync(500);
	expect(lengths).toEqual([10_000, 10_100]);
	await vi.runAllTimersAsync();
	expect(addresses).toHaveBeenCalledOnce();
});
