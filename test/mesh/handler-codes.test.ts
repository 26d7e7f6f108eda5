// The code of a handler's error, as its caller reads it.

import { expect, it } from 'vitest';
import type { Mesh, MeshError } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';

const coded = (code: unknown): Error => Object.assign(new Error('out of stock'), { code });

function failureOf(mesh: Mesh, to: string, topic: string): Promise<MeshError> {
	return mesh.request(to, topic).then(
		() => expect.unreachable(),
		(error) => error,
	);
}

it.each(['OUT_OF_STOCK', '', 'é"\n'.repeat(85), 11_000, 0, -1.5])(
	'a remote and a local caller read the code %j',
	(code) =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b']);
			a.handle('t', () => Promise.reject(coded(code)));
			b.handle('t', () => {
				throw coded(code);
			});
			const reason = { code: 'MESH_HANDLER_FAILED', handlerCode: code, message: 'out of stock' };
			for (const to of ['a', 'b']) expect(await failureOf(a, to, 't')).toMatchObject(reason);
			expect(await a.query('t')).toMatchObject([{ reason }, { reason }]);
		}),
);

it('other values leave the error without a handlerCode', () =>
	runCluster({}, async (cluster) => {
		const [a, b] = await startNodes(cluster, ['a', 'b']);
		const hostile = Object.defineProperty(new Error('x'), 'code', { get: () => JSON.parse('') });
		const codes = [undefined, {}, 1n, Number.NaN, 'x'.repeat(257)];
		for (const thrown of [null, 'text', hostile, ...codes.map(coded)]) {
			const remove = b.handle('t', () => Promise.reject(thrown));
			const error = await failureOf(a, 'b', 't');
			expect([error.code, 'handlerCode' in error]).toEqual(['MESH_HANDLER_FAILED', false]);
			remove();
		}
	}));

it('a handler that forwards a request passes the code on', () =>
	runCluster({}, async (cluster) => {
		const [a, b, c] = await startNodes(cluster, ['a', 'b', 'c']);
		c.handle('t', () => Promise.reject(coded('OUT_OF_STOCK')));
		b.handle('t', () => b.request('c', 't'));
		b.handle('lost', () => b.request('d', 't'));
		expect((await failureOf(a, 'b', 't')).handlerCode).toBe('OUT_OF_STOCK');
		expect(await failureOf(a, 'b', 'lost')).toMatchObject({
			code: 'MESH_HANDLER_FAILED',
			handlerCode: 'MESH_NO_MEMBER',
		});
	}));

it.each([{ compat: 'serf' }, { extensions: false }] as const)('a local caller reads the code with %j', (options) =>
	runCluster({}, async (cluster) => {
		const [a] = await startNodes(cluster, ['a'], options);
		a.handle('t', () => Promise.reject(coded('OUT_OF_STOCK')));
		expect((await failureOf(a, 'a', 't')).handlerCode).toBe('OUT_OF_STOCK');
	}),
);
