// The members of the release answer the requests of `requestByKey`, and are replaced when they leave or fail.

import { expect, it } from 'vitest';
import { describeInNamespaces } from '../netns/support/describe.ts';
import { checkFailover } from '../netns/support/failover.ts';
import { checkHarmfulRequest } from '../support/harmful-request.ts';
import { agree, at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';
import { createMeshOf } from './entry-points.ts';
import { release } from './release-build.ts';

const OPTIONS = { suspicionTimeoutMs: 30_000, leaveTimeoutMs: 30_000 };
const PATIENT = { timeoutMs: 30_000 };

it('a released member rejects a request while it leaves, so that its successor is asked', async () => {
	const old = await start('old', OPTIONS, await createMeshOf(release));
	const current = await start('current', { ...OPTIONS, seeds: [at(old)] });
	await agree([old, current], 'current old');
	for (const mesh of [old, current]) mesh.handle('get', () => 'value');
	const releases: (() => void)[] = [];
	old.handle('hold', () => new Promise<void>((resolve) => releases.push(resolve)));
	const hold = async (count: number): Promise<void> => {
		current.request('old', 'hold', '', PATIENT).catch(() => undefined);
		await until('the handler runs', () => releases.length === count);
	};

	// It accepts requests until the first handler ends, and then rejects them until the second one ends.
	await hold(1);
	const left = old.leave();
	await hold(2);
	releases[0]!();
	const codeOf = (): Promise<unknown> => current.request('old', 'get', '', PATIENT).catch(({ code }) => code);
	await until('it rejects requests', async () => (await codeOf()) === 'MESH_BUSY');
	let key = 0;
	while (current.ring.owner(key) !== 'old') key++;
	expect((await current.requestByKey(key, 'get', '', PATIENT)).from).toBe('current');
	releases[1]!();
	await left;
});

it('a released member acknowledges the record before a repetition, so that a harmful request reaches two members', () =>
	checkHarmfulRequest(release, 'an uncaught exception'));

describeInNamespaces('a released owner of keys', () => {
	it('fails no request through a crash, a stopped process, a rolling restart and a lost host', async ({ annotate }) => {
		await annotate(await checkFailover(release));
	}, 180_000);
});
