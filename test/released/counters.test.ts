// Counters in a cluster that has a released member.

import { expect, it } from 'vitest';
import { createCounters } from '../../src/rate-limit/index.ts';
import { addToEach, countsOf, KEYS } from '../support/counters.ts';
import { agree, at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';
import { createMeshOf, importEntryPoint } from './entry-points.ts';
import { rejectionsOf } from './rejections.ts';
import { release } from './release-build.ts';

const OPTIONS = { suspicionTimeoutMs: 10_000 };

it('a released member without counters holds no keys, and does not disturb them as a seed or in a rollback', async () => {
	const createReleased = await createMeshOf(release);
	const old = await start('old', OPTIONS, createReleased);
	const seeded = { ...OPTIONS, seeds: [at(old)] };
	const [a, b] = [await start('a', seeded), await start('b', seeded)];
	const [first, second] = [createCounters(a, 'login'), createCounters(b, 'login')];
	const holdersAre = (names: string): Promise<unknown> =>
		until(`the holders are ${names}`, () => a.status.rateLimits?.[0]?.holders.join(' ') === names, 20_000);
	await agree([old, a, b], 'a b old');
	await holdersAre('a b');
	await Promise.all([addToEach(first, 1), addToEach(second, 2)]);

	await b.leave();
	const rolledBack = await start('b', { ...seeded, port: b.address.port }, createReleased);
	await agree([old, a, rolledBack], 'a b old');
	await holdersAre('a');
	expect(await countsOf(first)).toEqual(KEYS.map(() => 3));
	expect([old, rolledBack].flatMap(rejectionsOf)).toEqual([]);
}, 90_000);

it('released members pass on their counts in a rolling upgrade', async () => {
	const createReleased = await createMeshOf(release);
	const released = await importEntryPoint<{ createCounters: typeof createCounters }>(release, '/rate-limit');
	const nodes = [await start('a', OPTIONS, createReleased)];
	for (const name of 'bc') nodes.push(await start(name, { ...OPTIONS, seeds: nodes.map(at) }, createReleased));
	const allHold = (): Promise<unknown> =>
		until('all hold keys', () => nodes.every(({ status }) => status.rateLimits?.[0]?.holders.length === 3), 20_000);
	const [first] = nodes.map((mesh) => released.createCounters(mesh, 'login'));
	await allHold();
	await addToEach(first!, 1);

	for (const [upgraded, name] of [...'abc'].entries()) {
		await nodes.shift()!.leave();
		const mesh = await start(name, { ...OPTIONS, seeds: nodes.map(at) });
		const counters = createCounters(mesh, 'login');
		nodes.push(mesh);
		await allHold();
		await addToEach(counters, 1);
		expect(await countsOf(counters)).toEqual(KEYS.map(() => upgraded + 2));
	}
});
