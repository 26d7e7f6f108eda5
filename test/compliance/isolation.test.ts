// A node that cannot join names the cause, on real sockets.

import { expect, it } from 'vitest';
import { at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';

it('nodes with another key or label are not ready, and name it', async () => {
	const keys = (fill: number): Uint8Array[] => [new Uint8Array(32).fill(fill)];
	const warnings: string[] = [];
	const onWarning = ({ code }: { code: string }): unknown => warnings.push(code);
	const [sealed, labelled] = [await start('a', { keys: keys(1) }), await start('b', { label: 'shop' })];
	const joiners = [
		await start('c', { seeds: [at(sealed)], keys: keys(2), onWarning }),
		await start('d', { seeds: [at(labelled)], label: 'other', onWarning }),
	];
	await until('both have warned', () => warnings.length === 2);
	expect(warnings).toEqual(['MESH_ISOLATED', 'MESH_ISOLATED']);
	expect(joiners.map(({ status }) => status.isolation?.cause)).toEqual(['key', 'label']);
	for (const mesh of joiners) {
		await expect(mesh.ready({ signal: AbortSignal.timeout(500) })).rejects.toMatchObject({
			name: 'TimeoutError',
			message: expect.stringContaining(`This node is rejected: ${mesh.status.isolation?.problem}`),
		});
	}
});
