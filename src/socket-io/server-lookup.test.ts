// What the server lookup concludes from a member that does not reply.

import { expect, it } from 'vitest';
import { startNodes } from '../../test/support/simulated.ts';
import { type Mesh, MeshError, type MeshErrorCode } from '../mesh/index.ts';
import { runCluster } from '../testing/index.ts';
import { ServerLookup } from './server-lookup.ts';

it('asks a member again that was too slow to reply', () =>
	runCluster({}, async (cluster) => {
		const [a, b] = await startNodes(cluster, ['a', 'b'], { suspicionTimeoutMs: 60_000 });
		const [serverLookup] = [a, b].map((mesh) => new ServerLookup(mesh, 'socket.io#'));
		cluster.pause('b');
		expect(await serverLookup!.isServer('b')).toBeUndefined();
		cluster.resume('b');
		expect(await serverLookup!.isServer('b')).toBe(true);
	}));

/** A node whose first requests fail, and the number of its requests so far. */
function failing(mesh: Mesh, code: MeshErrorCode, failures: number): { mesh: Mesh; requests: number } {
	const request: Mesh['request'] = (...args) =>
		++result.requests > failures ? mesh.request(...args) : Promise.reject(new MeshError(code));
	const wrapper = { status: mesh.status, handle: mesh.handle.bind(mesh), request } as Mesh;
	const result = { mesh: wrapper, requests: 0 };
	return result;
}

it.each([
	['MESH_BUSY', false],
	['MESH_NO_ANSWER', false],
	['MESH_BUSY', true],
] as const)('repeats a greeting after %s until it is answered (known as a server: %s)', (code, isKnown) =>
	runCluster({}, async (cluster) => {
		const [a, b] = await startNodes(cluster, ['a', 'b']);
		const early = new ServerLookup(a, 'socket.io#');
		expect(await early.isServer('b')).toBe(false);
		const flaky = failing(b, code, 3);
		const late = new ServerLookup(flaky.mesh, 'socket.io#');
		const greeted = late.greet('a');
		if (isKnown) late.noteServer('a');
		await greeted;
		expect([early.isServer('b'), late.isServer('a'), flaky.requests]).toEqual([true, true, 4]);
	}),
);

it.each(['the member is forgotten', 'the node closes'])('ends a greeting when %s', (end) =>
	runCluster({}, async (cluster) => {
		const [a] = await startNodes(cluster, ['a', 'b']);
		const flaky = failing(a, 'MESH_BUSY', 100);
		const serverLookup = new ServerLookup(flaky.mesh, 'socket.io#');
		const greeted = serverLookup.greet('b');
		if (end === 'the node closes') await a.close();
		else serverLookup.forget('b');
		await greeted;
		expect(flaky.requests).toBe(1);
	}),
);
