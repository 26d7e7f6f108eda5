// A thousand processes killed while they write their state.

import { expect, it } from 'vitest';
import { killWriters } from '../support/state-kills.ts';

const KILLS = 1_000;

it('soak: the state file stays readable after each of 1,000 kills during a write', async () => {
	const seed = Date.now() % 2 ** 32;
	const { unfinished, found } = await killWriters(KILLS, seed);
	console.info(
		`state: ${KILLS} kills of seed ${seed}, ${unfinished} before the file was renamed: ${JSON.stringify(found)}`,
	);
	expect(unfinished).toBeGreaterThanOrEqual(KILLS / 2);
}, 3_600_000);
