// Detours, and the links of a busy member, beside releases with and without them, in simulated time.

import { describe, expect, it } from 'vitest';
import { type Mesh, startNode } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { releasedStartNode } from '../api/released-node.ts';
import { dialedBy } from '../support/cut-paths.ts';
import { at } from '../support/mesh.ts';
import { rejectionsOf } from './rejections.ts';
import { RELEASE_0_2_0, RELEASE_0_5_0, RELEASES_WITH_DETOURS, type Release } from './releases.ts';
import { releasesOfSuite } from './selection.ts';

/** The members with capital letters run the release. `warners` are the nodes that have warned of a path. */
async function withMixed(
	release: Release,
	names: string,
	test: (cluster: TestCluster, meshes: Mesh[], warners: string[]) => unknown,
) {
	const released = await releasedStartNode(release);
	const warners: string[] = [];
	const onWarning = ({ node, code }: { node: string; code: string }) =>
		code === 'MESH_PATH_BROKEN' && warners.push(node);
	await runCluster({ onWarning }, async (cluster) => {
		const meshes: Mesh[] = [];
		for (const name of names) {
			// The cluster starts only current nodes, so each is replaced in its process.
			await (await cluster.start({ name, seeds: [] })).close();
			const start = /[A-Z]/.test(name) ? released : startNode;
			meshes.push(await start({ name, seeds: meshes.map(at) }, (cluster as SimCluster).process(name)));
			meshes.at(-1)!.handle('get', () => 'ok');
		}
		await cluster.until(() => meshes.every(({ members }) => members.length === meshes.length));
		await cluster.sleep(3_000);
		await test(cluster, meshes, warners);
		expect(meshes.flatMap(rejectionsOf)).toEqual([]);
	});
}

/** Cuts the path between the first two members, and sends three requests over it. */
function checkCutPath(release: Release, names: string, failures: number, expectedWarners: string[]): Promise<void> {
	return withMixed(release, names, async (cluster, [a, b], warners) => {
		cluster.link(a!.name, b!.name, { loss: 1, tcp: false });
		const errors: unknown[] = [];
		for (let count = 0; count < 3; count++) await a!.request(b!.name, 'get').catch((error) => errors.push(error));
		await cluster.sleep(7_000);
		expect([errors.length, warners.sort()]).toEqual([failures, expectedWarners]);
	});
}

/** The first member is busy, and the others send to it. */
function checkDialed(release: Release, names: string, dialed: RegExp): Promise<void> {
	return withMixed(release, names, async (cluster, [busy, ...senders]) => {
		cluster.busy(busy!.name, { turnMs: 300 });
		for (let count = 0; count < 100; count++) {
			for (const mesh of senders) void mesh.send(busy!.name, 'event');
			await cluster.sleep(60);
		}
		expect(dialedBy(busy!).join('')).toMatch(dialed);
		expect(busy!.members).toHaveLength(names.length);
	});
}

describe.each([RELEASE_0_2_0, RELEASE_0_5_0])('beside $version, which has no detours', (release) => {
	it.each([
		['one of five helpers is current', 'abCDEFg', 0, ['a', 'b']],
		['all helpers are older', 'abCD', 3, ['a']],
		['the recipient is older', 'aBcd', 3, ['a']],
		['the sender is older', 'Abcd', 3, []],
	])('a cut path when %s', (_, names, failures, warners) => checkCutPath(release, names, failures, warners));

	it('a busy member dials only the current senders', () => checkDialed(release, 'abcDEF', /^[bc]+$/));
});

describe.each(releasesOfSuite(RELEASES_WITH_DETOURS))('beside $version, which has detours', (release) => {
	it.each([
		['the helpers are older', 'abCD'],
		['the recipient is older', 'aBcd'],
		['the sender is older', 'Abcd'],
		['only the helpers are current', 'ABcd'],
		['only the recipient is current', 'AbCD'],
		['only the sender is current', 'aBCD'],
	])('no request fails on a cut path, and both ends warn, when %s', (_, names) =>
		checkCutPath(release, names, 0, [...names.slice(0, 2)].sort()),
	);

	it('a busy member dials older senders', () => checkDialed(release, 'aBCDEF', /^[B-F]+$/));

	it('an older busy member dials current senders', () => checkDialed(release, 'Abcdef', /^[b-f]+$/));
});
