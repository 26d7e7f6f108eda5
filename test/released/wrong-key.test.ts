// A wrong key or label between the release and the current build.

import { expect, it } from 'vitest';
import type { MeshOptions } from '../../src/mesh/index.ts';
import { repository } from '../package/installed.ts';
import { at, start } from '../support/mesh.ts';
import { freePort } from '../support/ports.ts';
import { until } from '../support/until.ts';
import { createMeshOf } from './entry-points.ts';
import { release } from './release-build.ts';

const keyed = (byte: number): MeshOptions => ({ keys: [new Uint8Array(32).fill(byte)] });
const QUIET: MeshOptions = { label: 'shop', onWarning: () => undefined };

it.each<[string, MeshOptions, MeshOptions]>([
	['has another key', keyed(1), keyed(2)],
	['encrypts, and this node has no key', keyed(1), {}],
	['has no key', {}, keyed(2)],
])('a node of the release learns from a current member that it %s', async (problem, member, joiner) => {
	const current = await start('current', { ...QUIET, ...member }, await createMeshOf(repository));
	const old = await start('old', { ...QUIET, ...joiner, seeds: [at(current)] }, await createMeshOf(release));
	const isolation = await until('it knows the cause', () => old.status.isolation);
	expect(isolation).toMatchObject({ cause: 'key', problem: expect.stringContaining(problem) });
});

it('a member of the release holds up a node with another key, but not the first seed of another cluster', async () => {
	const old = await start('old', { ...QUIET, ...keyed(1) }, await createMeshOf(release));
	const create = await createMeshOf(repository);
	const wrong = await start('wrong', { ...QUIET, ...keyed(2), seeds: [at(old)] }, create);
	const port = await freePort();
	const seeds = [at(old), `127.0.0.1:${port}`];
	const first = await start('first', { ...QUIET, ...keyed(3), label: 'blog', port, seeds }, create);
	await until('the seed is ready, and the other node warns', () => first.readiness.ready && wrong.status.isolation);
	expect(wrong.readiness).toEqual({ ready: false, reasons: [expect.stringContaining('has another key or label')] });
});
