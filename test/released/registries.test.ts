// Registries in a cluster of released and current members.

import { expect, it } from 'vitest';
import { agree, at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';
import { createMeshOf } from './entry-points.ts';
import { describeReleases } from './release-build.ts';

const OPTIONS = { suspicionTimeoutMs: 10_000 };

await describeReleases(({ directory }) => {
	it('shares entries through an upgrade and a rollback, and sends the released member nothing', async () => {
		const createReleased = await createMeshOf(directory);
		const old = await start('old', OPTIONS, createReleased);
		// The first releases forward records without their process ids.
		const seeded = { ...OPTIONS, seeds: [at(old)] };
		const [a, b] = [await start('a', seeded), await start('b', seeded)];
		const [first, second] = [a.registry('online'), b.registry('online')];
		for (const registry of [first, second]) registry.add('key');
		const bothList = (names: string): Promise<unknown> =>
			until(
				`both list ${names}`,
				() => [first, second].every((each) => each.members('key').join(' ') === names && each.unsynced.length === 0),
				20_000,
			);
		await agree([old, a, b], 'a b old');
		await bothList('a b');
		expect(old.status.counters.traffic.user?.packetsReceived ?? 0).toBe(0);
		expect(old.status.counters.rejected).toEqual({});

		const replacing = { ...OPTIONS, seeds: [at(a)], port: old.address.port };
		await old.close();
		const upgraded = await start('old', replacing);
		upgraded.registry('online').add('key');
		await bothList('a b old');

		await upgraded.close();
		const rolledBack = await start('old', replacing, createReleased);
		await agree([rolledBack, a, b], 'a b old');
		await bothList('a b');
	}, 90_000);
});
