// The advice of the check `clock` after a step of the wall clock.

import { expect, it } from 'vitest';
import { testSource } from '../../../../test/support/status-source.ts';
import type { DoctorContext } from '../context.ts';
import { checkClock } from './clock.ts';

it.each([60_000, -60_000])('says when to restart after a step of %i ms, as the guarantees do', async (wallJumpMs) => {
	const context = {
		source: testSource(),
		wallJumpMs,
		pause: async () => undefined,
		loopDelay: () => ({ p99Ms: 1, maxMs: 1 }),
		throttling: async () => undefined,
	};
	expect(await checkClock(context as unknown as DoctorContext)).toMatchObject({
		result: 'warn',
		why: expect.stringContaining('failures can take longer to notice'),
		try: [expect.stringMatching(/clock was wrong .* or the host has been suspended since, restart the node/)],
	});
});
