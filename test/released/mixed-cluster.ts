// Starts a simulated cluster whose nodes run different builds.

import type { Mesh, startNode } from '../../src/mesh/index.ts';
import type { TestCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { at } from '../support/mesh.ts';

export const QUIET = { onWarning: (): void => undefined };

/** Resolves when all views are complete. */
export async function startBuilds(
	cluster: TestCluster,
	names: readonly string[],
	buildOf: (name: string) => typeof startNode,
): Promise<Mesh[]> {
	const meshes: Mesh[] = [];
	for (const name of names) {
		// The cluster starts only current nodes, so each is replaced in its process.
		await (await cluster.start({ name, seeds: [] })).close();
		meshes.push(await buildOf(name)({ ...QUIET, name, seeds: meshes.map(at) }, (cluster as SimCluster).process(name)));
	}
	await cluster.until(() => meshes.every(({ members }) => members.length === meshes.length));
	return meshes;
}
