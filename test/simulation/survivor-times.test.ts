// The survivors of a small cluster route around failed hosts, and declare them dead, within the documented times.

import { expect, it } from 'vitest';
import { seedsOfSuite } from '../support/slow.ts';
import { boundsOf, survivorTimes } from './survivor-times.ts';

it.each([
	[1, 3],
	[1, 6],
	[2, 6],
	[3, 7],
	[3, 9],
	[3, 10],
	[1, 12],
])('%i of %i survive', (survivors, size) => {
	for (const seed of seedsOfSuite(20, 4)) {
		const times = survivorTimes(size, survivors, seed);
		const bounds = boundsOf(size, survivors, times.avoidedMs);
		expect(times.avoidedMs, `seed ${seed}`).toBeLessThanOrEqual(bounds.avoidedMs);
		expect(times.deadMs, `seed ${seed}`).toBeLessThanOrEqual(bounds.deadMs);
	}
});
