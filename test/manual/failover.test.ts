// The recipe of docs/extras/messages.md that repeats a request on the successor of a failed host, in simulated time.

import { pathToFileURL } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { buildRecipe } from '../support/recipes.ts';

const KEYS = Array.from({ length: 10_000 }, (_, i) => `user:${i}`);
/** Longer than the detection of a death, so that a timeout cannot explain an earlier reply. */
const LONG_TIMEOUT_MS = 60_000;

let requestByKey: (mesh: Mesh, topic: string, key: string, timeoutMs?: number) => ReturnType<Mesh['request']>;
beforeAll(async () => {
	({ requestByKey } = await import(pathToFileURL(await buildRecipe('examples/recipes/failover.ts')).href));
});

/** Starts members that reply to `get`, and finds a key that `n1` owns and whose successor is `n2`. */
async function startService(cluster: TestCluster, members: number) {
	for (let i = 0; i < members; i++) await cluster.start({ name: `n${i}` }, (mesh) => mesh.handle('get', () => 'value'));
	await Promise.all(cluster.nodes.map((mesh) => mesh.ready({ members })));
	await cluster.sleep(2_000);
	const caller = cluster.node('n0');
	return { caller, key: KEYS.find((key) => caller.ring.owners(key, 2).join() === 'n1,n2')! };
}

describe('a request by key', () => {
	it('is answered by the successor while the failed owner is only suspect', () =>
		runCluster({}, async (cluster) => {
			const { caller, key } = await startService(cluster, 4);
			expect((await requestByKey(caller, 'get', key)).from).toBe('n1');
			// A request that the owner has acknowledged ends only with its death, unless it is aborted.
			cluster.node('n1').handle('slow', () => new Promise(() => {}));
			cluster.node('n2').handle('slow', () => 'value');
			const reply = requestByKey(caller, 'slow', key, LONG_TIMEOUT_MS);
			await caller.request('n1', 'get');
			cluster.vanish('n1');
			expect((await reply).from).toBe('n2');
			expect(caller.member('n1')?.state).toBe('suspect');
		}));

	it('is answered by a survivor while the failed owner is only silent', () =>
		runCluster({}, async (cluster) => {
			const { caller, key } = await startService(cluster, 30);
			for (const { name } of cluster.nodes) if (name !== 'n0' && name !== 'n2') cluster.vanish(name);
			expect((await requestByKey(caller, 'get', key)).from).toBe('n2');
			expect(caller.member('n1')).toMatchObject({ state: 'suspect', silent: true });
		}));

	it('fails after two attempts if a live owner never replies', () =>
		runCluster({}, async (cluster) => {
			const { caller, key } = await startService(cluster, 4);
			let calls = 0;
			cluster.node('n1').handle('hang', () => new Promise(() => calls++));
			await expect(requestByKey(caller, 'hang', key)).rejects.toMatchObject({ code: 'MESH_NO_ANSWER' });
			expect(calls).toBe(2);
		}));

	it('is not repeated if its handler throws', () =>
		runCluster({ onWarning: () => {} }, async (cluster) => {
			const { caller, key } = await startService(cluster, 4);
			let calls = 0;
			cluster.node('n1').handle('fail', () => Promise.reject(new Error(`call ${++calls}`)));
			await expect(requestByKey(caller, 'fail', key)).rejects.toMatchObject({ code: 'MESH_HANDLER_FAILED' });
			expect(calls).toBe(1);
		}));
});
