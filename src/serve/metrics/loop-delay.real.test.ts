// Event loop delay is visible to every reader, and expires.

import { expect, it } from 'vitest';
import { until } from '../../../test/support/until.ts';
import { watchLoopDelay } from './loop-delay.ts';

const BLOCKED_MS = 300;

function block(): void {
	const end = performance.now() + BLOCKED_MS;
	while (performance.now() < end);
}

it('shows how long the loop was blocked, to each of two readers', async () => {
	const { look, stop } = watchLoopDelay();
	try {
		await until('the measuring begins', () => look().maxMs > 0);
		block();
		await until('the block is measured', () => look().maxMs > BLOCKED_MS / 2);
		const { p99Ms, maxMs } = look();
		expect(maxMs).toBeGreaterThan(BLOCKED_MS / 2);
		expect(p99Ms).toBeLessThanOrEqual(maxMs);
	} finally {
		stop();
	}
});

it('discards a delay after two windows', async () => {
	const { look, stop } = watchLoopDelay(1_000);
	try {
		await until('the measuring begins', () => look().maxMs > 0);
		block();
		await until('the block is measured', () => look().maxMs > BLOCKED_MS / 2);
		await until('it is forgotten', () => look().maxMs < BLOCKED_MS / 2);
	} finally {
		stop();
	}
});

it('returns 0 before the first sample', () => {
	const { look, stop } = watchLoopDelay();
	expect(look()).toEqual({ p99Ms: 0, maxMs: 0 });
	stop();
});
