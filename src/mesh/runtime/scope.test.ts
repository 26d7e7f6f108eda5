// The timers of a node end when it closes, and its timeouts allow for a stall.

import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { testScope } from '../../../test/support/scope.ts';

beforeEach(() => {
	vi.useFakeTimers();
});
afterEach(() => {
	vi.useRealTimers();
});

it('ends a timer at once if it is set after the node has closed', () => {
	const scope = testScope();
	const [callback, onClose] = [vi.fn(), vi.fn()];
	scope.close();
	scope.after(1_000, callback, onClose);
	expect(onClose).toHaveBeenCalledOnce();
	vi.runAllTimers();
	expect(callback).not.toHaveBeenCalled();
});

it('within accepts a response that has arrived during a stall, although its timer runs first', async () => {
	const afterIo: (() => void)[] = [];
	const scope = testScope({
		afterIo(callback) {
			afterIo.push(callback);
			return () => undefined;
		},
	});
	let respond = (_response: string): void => undefined;
	const result = scope.within(100, new Promise((resolve) => (respond = resolve)));
	await vi.advanceTimersByTimeAsync(1_000);
	respond('in time');
	await vi.advanceTimersByTimeAsync(0);
	for (const callback of afterIo) callback();
	expect(await result).toBe('in time');
});
