// Starts test nodes with short timeouts, closes them after each test, and waits for convergence.

import { onTestFinished } from 'vitest';
import { createMesh, type Mesh, type MeshOptions } from '../../src/mesh/index.ts';
import { names } from './mesh-views.ts';
import { until } from './until.ts';

export * from './mesh-views.ts';

/** Short timeouts, so that a death takes about a second. */
export const QUICK: MeshOptions = {
	protocolPeriodMs: 100,
	ackTimeoutMs: 50,
	suspicionTimeoutMs: 400,
	suspicionMaxTimeoutMult: 2,
	gossipIntervalMs: 50,
	reconnectIntervalMs: 300,
	leaveTimeoutMs: 1_000,
};

/** Starts a node on loopback. Pass `create` to use another build. */
export async function start(name: string, options: MeshOptions = {}, create = createMesh): Promise<Mesh> {
	const mesh = await create({ ...QUICK, name, bindHost: '127.0.0.1', port: 0, ...options });
	// Not `afterEach`: test files that share a process load this module only once.
	onTestFinished(() => mesh.close());
	return mesh;
}

/** Waits until all nodes have the expected member names, and the same digest and ring. */
export async function agree(meshes: readonly Mesh[], expected: string): Promise<void> {
	const [first] = meshes as [Mesh];
	await until(`all see ${expected}`, () =>
		meshes.every(
			(mesh) =>
				names(mesh) === expected &&
				mesh.status.digest.a === first.status.digest.a &&
				mesh.status.digest.b === first.status.digest.b &&
				mesh.ring.fingerprint === first.ring.fingerprint,
		),
	);
}
