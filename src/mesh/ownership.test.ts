// When the job for a key starts, is aborted, and starts again.

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { testScope } from '../../test/support/scope.ts';
import { Ownership } from './ownership.ts';

const warnings: unknown[][] = [];
const held = new Set<unknown>();
let ownership: Ownership;

beforeEach(() => {
	vi.useFakeTimers();
	warnings.length = 0;
	vi.spyOn(process, 'emitWarning').mockImplementation((...args: unknown[]) => void warnings.push(args));
	held.clear();
	ownership = new Ownership(testScope(), (key) => held.has(key));
});

afterEach(() => {
	vi.restoreAllMocks();
	vi.useRealTimers();
});

async function move(key: string, here: boolean, passMs = 0): Promise<void> {
	if (here) held.add(key);
	else held.delete(key);
	ownership.update();
	await vi.advanceTimersByTimeAsync(passMs);
}

/** Work that lasts until it is aborted, and then for `endsMs` more. */
function work(log: string[], endsMs = 0): (signal: AbortSignal) => Promise<void> {
	return (signal) => {
		log.push('start');
		return new Promise((resolve) => {
			signal.addEventListener('abort', () => {
				log.push('abort');
				setTimeout(() => {
					log.push('end');
					resolve();
				}, endsMs);
			});
		});
	};
}

describe('a job', () => {
	it('starts once the key was held for a second, and again when it comes back', async () => {
		const log: string[] = [];
		ownership.add('k', work(log));
		await move('k', true, 900);
		await move('k', false, 900);
		await move('k', true, 999);
		expect(log).toEqual([]);
		await move('k', true, 1);
		await move('other', true, 5_000);
		expect(log).toEqual(['start']);
		await move('k', false);
		expect(log).toEqual(['start', 'abort', 'end']);
		await move('k', true, 1_000);
		expect(log).toEqual(['start', 'abort', 'end', 'start']);
	});

	it('does not start again until the aborted run has returned', async () => {
		const log: string[] = [];
		held.add('k');
		ownership.add('k', work(log, 10_000));
		await vi.advanceTimersByTimeAsync(1_000);
		await move('k', false);
		await move('k', true, 2_000);
		await move('k', false);
		await move('k', true, 2_000);
		expect(log).toEqual(['start', 'abort']);
		await vi.advanceTimersByTimeAsync(6_000);
		expect(log).toEqual(['start', 'abort', 'end', 'start']);
	});

	it('is not repeated after it returns, until the key is lost and regained', async () => {
		let calls = 0;
		held.add('k');
		ownership.add('k', () => calls++);
		await vi.advanceTimersByTimeAsync(60_000);
		expect(calls).toBe(1);
		await move('k', false);
		await move('k', true, 1_000);
		expect(calls).toBe(2);
	});

	it('is aborted permanently by the function that `add` returns', async () => {
		const log: string[] = [];
		held.add('k');
		const end = ownership.add('k', work(log));
		await vi.advanceTimersByTimeAsync(1_000);
		end();
		await move('k', false);
		await move('k', true, 5_000);
		expect(log).toEqual(['start', 'abort', 'end']);
	});

	it('emits a warning if it throws, except for the AbortError of its signal', async () => {
		held.add('k');
		ownership.add('k', () => {
			throw new Error('at once');
		});
		ownership.add(
			'k',
			(signal) => new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason))),
		);
		await vi.advanceTimersByTimeAsync(1_000);
		await move('k', false);
		expect(warnings).toEqual([
			['the job for the key k failed', { code: 'MESH_LISTENER_FAILED', detail: expect.stringContaining('at once') }],
		]);
	});

	it('must be a function', () => {
		expect(() => ownership.add('k', 7 as never)).toThrow(
			new TypeError("own: 7 is not a function, for example own('report', (signal) => …)"),
		);
	});
});
