// Detours, and the links of a busy member, beside released members, in simulated time.

import { describe, expect, it } from 'vitest';
import { type Mesh, startNode } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { releasedStartNode } from '../api/released-node.ts';
import { dialedBy } from '../support/cut-paths.ts';
import { at } from '../support/mesh.ts';
import { rejectionsOf } from './rejections.ts';

/** The members with capital letters run the release. `warners` are the nodes that have warned of a path. */
async function withMixed(names: string, test: (cluster: TestCluster, meshes: Mesh[], warners: string[]) => unknown) {
	const released = await releasedStartNode();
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
function checkCutPath(names: string): Promise<void> {
	return withMixed(names, async (cluster, [a, b], warners) => {
		cluster.link(a!.name, b!.name, { loss: 1, tcp: false });
		const errors: unknown[] = [];
		for (let count = 0; count < 3; count++) await a!.request(b!.name, 'get').catch((error) => errors.push(error));
		await cluster.sleep(7_000);
		expect([errors.length, warners.sort()]).toEqual([0, [a!.name, b!.name].sort()]);
	});
}

/** The first member is busy, and the others send to it. */
function checkDialed(names: string, dialed: RegExp): Promise<void> {
	return withMixed(names, async (cluster, [busy, ...senders]) => {
		cluster.busy(busy!.name, { turnMs: 300 });
		for (let count = 0; count < 100; count++) {
			for (const mesh of senders) void mesh.send(busy!.name, 'event');
			await cluster.sleep(60);
		}
		expect(dialedBy(busy!).join('')).toMatch(dialed);
		expect(busy!.members).toHaveLength(names.length);
	});
}

describe('beside released members', () => {
	it.each([
		['the helpers are older', 'abCD'],
		['the recipient is older', 'aBcd'],
		['the sender is older', 'Abcd'],
		['only the helpers are current', 'ABcd'],
		['only the recipient is current', 'AbCD'],
		['only the sender is current', 'aBCD'],
	])('no request fails on a cut path, and both ends warn, when %s', (_, names) => checkCutPath(names));

	it('a busy member dials older senders', () => checkDialed('aBCDEF', /^[B-F]+$/));

	it('an older busy member dials current senders', () => checkDialed('Abcdef', /^[b-f]+$/));
});
