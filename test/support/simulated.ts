// Starts nodes in a simulated cluster.

import type { Mesh } from '../../src/mesh/index.ts';
import type { NodeOptions, TestCluster } from '../../src/testing/index.ts';

/** Starts one node per name, and waits until the cluster has converged. */
export async function startNodes<const Names extends readonly string[]>(
	cluster: TestCluster,
	names: Names,
	options: Omit<NodeOptions, 'name'> = {},
): Promise<{ [I in keyof Names]: Mesh }> {
	const nodes: Mesh[] = [];
	for (const name of names) nodes.push(await cluster.start({ name, ...options }));
	await converged(cluster);
	return nodes as { [I in keyof Names]: Mesh };
}

/** Waits until the nodes are ready, have exactly each other as members, and have the same digest and ring. */
export async function converged(cluster: TestCluster, nodes: readonly Mesh[] = cluster.nodes): Promise<void> {
	const view = ({ status, ring }: Mesh): string => `${status.digest.a} ${status.digest.b} ${ring.fingerprint}`;
	const isComplete = (mesh: Mesh): boolean => mesh.members.length === nodes.length && mesh.readiness.ready;
	await cluster.until(() => nodes.every(isComplete) && new Set(nodes.map(view)).size === 1);
}
