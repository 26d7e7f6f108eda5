// Only a cut path causes a warning about a path, and it does so without a detour too (X38: detours).

import { describe, expect, it } from 'vitest';
import { type RunOptions, runCluster, type TestCluster } from '../../src/testing/index.ts';
import { CUT, cutPath, FIVE, failuresDuring, withRig } from '../support/cut-paths.ts';
import { startNodes } from '../support/simulated.ts';
import { casesOfSuite } from '../support/slow.ts';

describe.each([
	['with TCP', {}],
	['without TCP', { streams: false }],
])('no path is reported as cut %s', (_, node) => {
	const pauseOften = async (cluster: TestCluster): Promise<void> => {
		for (let count = 0; count < 4; count++) {
			cluster.pause('b');
			await cluster.sleep(4_500);
			cluster.resume('b');
			await cluster.sleep(2_000);
		}
	};
	const lossEverywhere = (cluster: TestCluster): unknown => cluster.link(FIVE, FIVE, { loss: 0.3, tcpLoss: 0.3 });
	const FAULTS: [string, (cluster: TestCluster) => unknown][] = [
		['the recipient is busy', (cluster) => cluster.busy('b', { turnMs: 1_000 })],
		['the sender is busy', (cluster) => cluster.busy('a', { turnMs: 1_000 })],
		['the recipient pauses', pauseOften],
		['the recipient is lost', (cluster) => cluster.vanish('b')],
		['the recipient reaches no member', (cluster) => cluster.link('b', ['a', 'c', 'd', 'e'], CUT)],
		['30 % of all packets are lost', lossEverywhere],
		['the recipient pauses at that loss', (cluster) => [lossEverywhere(cluster), pauseOften(cluster)]],
	];
	const CASES = [1, 2, 3].flatMap((seed) => FAULTS.map(([what, fault]) => [what, seed, fault] as const));

	it.each(casesOfSuite(CASES, FAULTS.length))('while %s, with the seed %i', (_, seed, fault) =>
		withRig({ seed, node }, async (rig) => {
			fault(rig.cluster);
			await failuresDuring(rig, 30_000);
			expect(rig.warnings).toEqual([]);
		}),
	);
});

it('does not report a path as cut while a link works', () =>
	withRig({ network: { delayMs: 70 } }, async (rig) => {
		rig.cluster.link('a', 'b', { loss: 1 });
		expect([await failuresDuring(rig, 20_000), rig.warnings]).toEqual([[], []]);
	}));

it('reports a cut path without a detour until a probe gets through, also if no message follows', () =>
	withRig({ names: ['a', 'b'] }, async (rig) => {
		const { cluster, a, b } = rig;
		await cluster.start({ name: 'c', extensions: false });
		await cluster.sleep(3_000);
		cluster.link('a', 'b', CUT);
		await failuresDuring(rig, 5_000);
		await cluster.sleep(1_000);
		expect(a.member('b')?.cutPath).toEqual({ helper: undefined });
		cluster.heal();
		await cluster.until(() => !cutPath(a, b), { timeoutMs: 5_000 });
	}));

it('warns of a cut path without a detour, and keeps the jobs behind it running', () => {
	const codes = new Set<string>();
	const warnings: string[] = [];
	const onWarning: RunOptions['onWarning'] = ({ node, code, message }) => {
		codes.add(code);
		if (code === 'MESH_PATH_BROKEN') warnings.push(`${node}: ${message}`);
	};
	return runCluster({ onWarning }, async (cluster) => {
		const [a, b] = await startNodes(cluster, ['a', 'b']);
		// It answers the requests for indirect pings, but has no channels.
		await cluster.start({ name: 'c', extensions: false, tags: { role: 'other' } });
		await Promise.all([a, b].map((mesh) => mesh.setTags({ role: 'worker' })));
		await cluster.sleep(3_000);
		const keys = Array.from({ length: 10 }, (_, i) => `job-${i}`);
		for (const mesh of [a, b]) {
			const workers = mesh.group({ role: 'worker' });
			for (const key of keys) workers.own(key, () => new Promise(() => undefined));
			workers.schedule('report', 2_000, () => undefined);
		}
		await cluster.sleep(3_000);
		cluster.link('a', 'b', CUT);
		await cluster.sleep(120_000);
		const problem = 'answers other members, but not this node, so messages between the two fail';
		expect(warnings.sort()).toEqual(
			[`a: b ${problem}`, `b: a ${problem}`].map((text) => expect.stringContaining(text)),
		);
		expect(cutPath(a, b)).toMatchObject({ helper: undefined });
		expect(codes).not.toContain('MESH_JOB_NOT_RUNNING');
		expect([a, b].flatMap(({ status }) => status.jobs!.filter(({ downSince }) => downSince))).toEqual([]);
		const running = [a, b].flatMap(({ status }) => status.jobs!.filter(({ state }) => state === 'running'));
		expect(running.map(({ key }) => key).sort()).toEqual(keys);
		cluster.heal();
		await cluster.until(() => !cutPath(a, b) && !cutPath(b, a), { timeoutMs: 5_000 });
	});
});
