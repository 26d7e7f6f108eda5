// Registries in a cluster of released and current members.

import { expect, it } from 'vitest';
import { at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';
import { createMeshOf } from './entry-points.ts';
import { rejectionsOf } from './rejections.ts';
import { release } from './release-build.ts';

const OPTIONS = { suspicionTimeoutMs: 10_000 };

it('a released member exchanges snapshots and changes with a current member, in both directions', async () => {
	const old = await start('old', OPTIONS, await createMeshOf(release));
	const current = await start('current', OPTIONS);
	const registries = [old.registry('online'), current.registry('online')];
	const bothList = (key: string, names: string): Promise<unknown> =>
		until(`both list "${names}" for ${key}`, () => registries.every((each) => each.members(key).join(' ') === names));
	const entries = registries.map((each) => each.add('before', { since: 1 }));
	await current.join([at(old)]);
	await bothList('before', 'current old');
	for (const each of registries) each.add('after');
	await bothList('after', 'current old');
	for (const entry of entries) entry.remove();
	await bothList('before', '');
	expect([old, current].flatMap(rejectionsOf)).toEqual([]);
});
