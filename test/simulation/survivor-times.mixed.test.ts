// The survivors of a small cluster route around failed hosts, and declare them dead, within the documented times.

import { expect, it } from 'vitest';
import { casesOfSuite, seedsOfSuite } from '../support/slow.ts';
import { boundsOf, type Prelude, survivorTimes } from './survivor-times.ts';

it.each(
	casesOfSuite([
		[1, 3],
		[1, 4],
		[1, 6],
		[2, 6],
		[3, 7],
		[3, 9],
		[3, 10],
		[1, 12],
	]),
)('%i of %i survive', (survivors, size) => {
	for (const seed of seedsOfSuite(20, 4)) {
		const times = survivorTimes(size, survivors, seed);
		const bounds = boundsOf(size, survivors);
		expect(times.avoidedMs, `seed ${seed}`).toBeLessThanOrEqual(bounds.avoidedMs);
		expect(times.deadMs, `seed ${seed}`).toBeLessThanOrEqual(bounds.deadMs);
	}
});

const firstWave: Prelude = (cluster, failed) => {
	for (const host of failed.slice(0, Math.ceil(failed.length / 2))) cluster.kill(host, 'machine');
	cluster.run(2_000);
};

const outage: Prelude = (cluster) => {
	const end = cluster.network.impose({ applies: () => true, packetLoss: 1, streams: false });
	cluster.run(2_000);
	end();
	cluster.run(1_000);
};

it.each([
	[1, 6, 'a first wave', firstWave],
	[3, 12, 'a first wave', firstWave],
	[3, 12, 'an outage', outage],
])('%i of %i route around hosts that fail just after %s', (survivors, size, _, prelude) => {
	for (const seed of seedsOfSuite(10, 2))
		expect(survivorTimes(size, survivors, seed, prelude).avoidedMs, `seed ${seed}`).toBeLessThanOrEqual(4_000);
});
