// The warnings about weights and zones.

import { expect, it } from 'vitest';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';

/** Runs a test with the warnings of the node `a` so far. */
function withWarnings(test: (cluster: TestCluster, warnings: string[]) => Promise<void>): Promise<void> {
	const warnings: string[] = [];
	return runCluster(
		{ onWarning: ({ node, code, message }) => node === 'a' && warnings.push(`${code}: ${message}`) },
		(cluster) => test(cluster, warnings),
	);
}

it('a node warns once, before one more member would take the total weight over a step', () =>
	withWarnings(async (cluster, warnings) => {
		await startNodes(cluster, ['a', 'b', 'c'], { weight: 1_000 });
		await cluster.sleep(5_000);
		expect(warnings).toEqual([]);
		for (const name of ['d', 'e']) {
			await startNodes(cluster, [name], { weight: 1_000 });
			await cluster.sleep(5_000);
			expect(warnings).toEqual([
				expect.stringMatching(/^MESH_WEIGHT_STEP: .* cluster is 4000, .* crosses 4096.* lower all weights slightly/),
			]);
		}
	}));

it('above a step, the advice is to stay above it', () =>
	withWarnings(async (cluster, warnings) => {
		await startNodes(cluster, ['a', 'b', 'c', 'd', 'e'], { weight: 850 });
		await cluster.sleep(5_000);
		expect(warnings).toEqual([expect.stringMatching(/is 4250, .* raise all weights slightly/)]);
	}));

it('a group has its own total weight, which is checked when the group is first used', () =>
	withWarnings(async (cluster, warnings) => {
		const [a] = await startNodes(cluster, ['a', 'b'], { weight: 1_000 });
		await startNodes(cluster, ['c', 'd', 'e', 'f'], { weight: 1_000, tags: { role: 'store' } });
		await cluster.sleep(5_000);
		expect(warnings).toEqual([]);
		a.group({ role: 'store' });
		a.group({ role: 'store' }, { spread: 'zone' });
		await cluster.sleep(5_000);
		expect(warnings).toEqual([expect.stringContaining('the group {"role":"store"} is 4000')]);
	}));

const NAMES = ['a', 'b', 'c', 'd', 'e', 'f'];

async function addZones(cluster: TestCluster, names: readonly string[]): Promise<void> {
	for (const name of names) {
		await cluster.node(name).setTags({ zone: `eu-${NAMES.indexOf(name) % 3}` });
		await cluster.sleep(5_000);
	}
}

it('the first member of a rollout that adds zone tags is reported', () =>
	withWarnings(async (cluster, warnings) => {
		await startNodes(cluster, NAMES);
		cluster.node('a').group({}, { spread: 'zone' });
		await addZones(cluster, ['f']);
		expect(warnings).toEqual([expect.stringMatching(/^MESH_ZONE_OVERLOADED: .* zone=eu-2 \(f\) get about 3 times/)]);
		await addZones(cluster, NAMES);
		expect(warnings).toHaveLength(1);
	}));

it('there is no warning if the tags are added before the spread, or in a rolling restart afterwards', () =>
	withWarnings(async (cluster, warnings) => {
		await startNodes(cluster, NAMES);
		await addZones(cluster, NAMES);
		cluster.node('a').group({}, { spread: 'zone' });
		await cluster.node('b').leave();
		await cluster.sleep(10_000);
		expect(warnings).toEqual([]);
	}));
