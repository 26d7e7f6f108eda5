// A simulated cluster in which a test cuts the path between the members a and b.

import type { ChannelHub } from '../../src/mesh/channels/channel-hub.ts';
import { internalsOf, type Mesh } from '../../src/mesh/index.ts';
import type { MeshNodeParts } from '../../src/mesh/mesh-node.ts';
import { type NodeOptions, type RunOptions, runCluster, type TestCluster } from '../../src/testing/index.ts';
import { startNodes } from './simulated.ts';

export const CUT = { loss: 1, tcp: false } as const;
export const FIVE = ['a', 'b', 'c', 'd', 'e'];

export interface Rig {
	readonly cluster: TestCluster;
	readonly a: Mesh;
	readonly b: Mesh;
	/** The warnings about paths, as `node: message`. */
	readonly warnings: string[];
}

type RigOptions = RunOptions & { names?: readonly string[]; node?: Omit<NodeOptions, 'name'> };

/** The first two members are a and b. Every member echoes `get`. */
export function withRig(
	{ names = FIVE, node, ...options }: RigOptions,
	test: (rig: Rig) => Promise<void>,
): Promise<void> {
	const warnings: string[] = [];
	const onWarning: RunOptions['onWarning'] = (warning) =>
		warning.code === 'MESH_PATH_BROKEN' && warnings.push(`${warning.node}: ${warning.message}`);
	return runCluster({ ...options, onWarning }, async (cluster) => {
		const meshes = await startNodes(cluster, names, node);
		for (const mesh of meshes) mesh.handle('get', ({ bytes }) => bytes);
		await cluster.sleep(3_000);
		await test({ cluster, a: meshes[0]!, b: meshes[1]!, warnings });
	});
}

/** Sends ten requests a second from a to b. Resolves to the errors. */
export async function failuresDuring({ cluster, a, b }: Rig, ms: number): Promise<string[]> {
	const errors: string[] = [];
	const calls: Promise<unknown>[] = [];
	for (const end = cluster.now + ms; cluster.now < end; await cluster.sleep(100))
		calls.push(a.request(b.name, 'get').catch((error) => errors.push(String(error))));
	await Promise.all(calls);
	return errors;
}

export const cutPath = (from: Mesh, to: Mesh) => from.member(to.name)?.cutPath;

export const channelHubOf = (mesh: Mesh): ChannelHub => (internalsOf(mesh) as MeshNodeParts).channelHub;

/** The members to which this one has dialed a link. */
export const dialedBy = (mesh: Mesh): string[] =>
	channelHubOf(mesh).all.flatMap(({ name, links }) => (links.some(({ isDialed }) => isDialed) ? name : []));
