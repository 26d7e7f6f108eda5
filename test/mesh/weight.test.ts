// Changing the weight of a running node.

import { expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { converged, startNodes } from '../support/simulated.ts';

const ownsKeys = ({ ring }: Mesh, name: string): boolean => ring.owners('key', 9).includes(name);

it('setWeight takes and gives up keys in every view, and keeps the tags', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startNodes(cluster, ['a']);
		const [b] = await startNodes(cluster, ['b'], { weight: 0, tags: { role: 'api' } });
		expect(ownsKeys(a, 'b')).toBe(false);
		for (const weight of [1, 3, 0]) {
			await b.setWeight(weight);
			expect(ownsKeys(b, 'b')).toBe(weight > 0);
			await converged(cluster);
			const { role, w = '1' } = a.member('b')!.tags;
			expect([role, w, ownsKeys(a, 'b')]).toEqual(['api', String(weight), weight > 0]);
		}
	}));

it('setTags and setWeight do not undo each other when neither is awaited', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startNodes(cluster, ['a']);
		await Promise.all([a.setTags({ role: 'db' }), a.setWeight(2)]);
		expect(a.self.tags).toMatchObject({ role: 'db', w: '2' });
		await Promise.all([a.setWeight(5), a.setTags({ role: 'api' })]);
		expect(a.self.tags).toMatchObject({ role: 'api', w: '5' });
	}));

it('setTags rejects a weight above the maximum, and keeps the previous one', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startNodes(cluster, ['a']);
		await a.setTags({ w: '1000' });
		await expect(a.setTags({ w: '1001' })).rejects.toThrow('tags: w is "1001", not a whole number from 0 to 1000');
		expect(a.self.tags.w).toBe('1000');
	}));

it('setWeight rejects an invalid weight, and a closed node', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startNodes(cluster, ['a']);
		await expect(a.setWeight('0' as never)).rejects.toThrow('weight: "0" is not a number');
		for (const weight of [-1, 0.5, 1_001, Number.NaN])
			await expect(a.setWeight(weight)).rejects.toThrow(`weight: ${weight} is not a whole number from 0 to 1000`);
		await a.close();
		await expect(a.setWeight(1)).rejects.toMatchObject({ code: 'MESH_STOPPED' });
	}));
