// A current member drains beside a released one, which confirms the weight.

import { expect, it } from 'vitest';
import { agree, at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';
import { createMeshOf } from './entry-points.ts';
import { release } from './release-build.ts';

it('drain resolves without a warning, and the released member takes the keys', async () => {
	const warnings: string[] = [];
	const options = { suspicionTimeoutMs: 30_000 };
	const old = await start('old', options, await createMeshOf(release));
	const current = await start('new', { ...options, seeds: [at(old)], onWarning: ({ code }) => warnings.push(code) });
	await agree([old, current], 'new old');
	await current.drain();
	await until('the released member owns all keys', () => old.ring.owners('key', 2).join() === 'old');
	expect([warnings, old.status.counters.traffic.user.packetsReceived > 0]).toEqual([[], true]);
});
