// What a service sees when most hosts go silent at once: routes, jobs and the warning.

import { expect, it } from 'vitest';
import { checkTiming } from '../../src/serve/doctor/checks/timing.ts';
import type { DoctorContext } from '../../src/serve/doctor/context.ts';
import { runCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';
import { casesOfSuite, slowIt } from '../support/slow.ts';

const NAMES = Array.from({ length: 12 }, (_, i) => `n${i}`);
const [SURVIVORS, LOST] = [NAMES.slice(0, 2), NAMES.slice(2)];
const KEYS = Array.from({ length: 50 }, (_, i) => `key:${i}`);

it('the survivors route around the silent members, warn once, and then run all jobs', async () => {
	const warnings: string[] = [];
	const onWarning = ({ node, code, message }: { node: string; code: string; message: string }): void => {
		if (code === 'MESH_MEMBERS_SILENT') warnings.push(`${node}: ${message}`);
	};
	await runCluster({ onWarning }, async (cluster) => {
		await startNodes(cluster, NAMES);
		const runners = new Map<string, string>();
		for (const mesh of cluster.nodes)
			for (const key of KEYS.slice(0, 8)) mesh.own(key, () => void runners.set(key, mesh.name));
		await cluster.sleep(5_000);
		for (const name of LOST) cluster.vanish(name);

		const isRouted = (key: string): boolean =>
			cluster.nodes.every((mesh) => SURVIVORS.includes(mesh.route(key)[0]!.name));
		await cluster.until(() => KEYS.every(isRouted), { timeoutMs: 4_000 });
		expect(cluster.node('n0').members).toHaveLength(12);
		await cluster.until(() => [...runners.values()].every((name) => SURVIVORS.includes(name)), { timeoutMs: 16_000 });
	});
	const text =
		'10 of 12 members do not answer this node, so it routes no keys to them: their hosts are gone, or this node is the one that is cut off; check the network with longbow-mesh doctor';
	expect(warnings.sort()).toEqual([`n0: ${text}`, `n1: ${text}`]);
});

it.each([
	{ size: 6, waves: [5], warnings: 0 },
	{ size: 7, waves: [3], warnings: 0 },
	{ size: 7, waves: [3, 3], warnings: 1 },
])(
	'the loss of $waves of $size hosts causes $warnings warnings, and each suspect has a time of death',
	async (loss) => {
		const warned: string[] = [];
		await runCluster({ onWarning: ({ node }) => warned.push(node) }, async (cluster) => {
			const [survivor, ...others] = await startNodes(cluster, NAMES.slice(0, loss.size));
			await cluster.sleep(2_000);
			for (const count of loss.waves) {
				const lost = others.splice(0, count).map(({ name }) => name);
				for (const name of lost) cluster.vanish(name);
				await cluster.until(() => lost.every((name) => survivor!.member(name)?.silent), { timeoutMs: 4_000 });
				for (const name of lost) expect(survivor!.status.deadAt(name)).toBeGreaterThan(survivor!.status.now());
			}
		});
		expect(warned.filter((node) => node === 'n0')).toHaveLength(loss.warnings);
	},
);

slowIt('a minority does not take the silent members for a fault of its own link', async () => {
	await runCluster({ seed: 1 }, async (cluster) => {
		const names = Array.from({ length: 16 }, (_, i) => `n${i}`);
		await startNodes(cluster, names);
		await cluster.sleep(5_000);
		const heal = cluster.partition(names.slice(0, 3), names.slice(3));
		await cluster.sleep(10_000);
		heal();
		await cluster.sleep(6_000);
		expect(cluster.nodes.flatMap(({ members }) => members.filter(({ degraded }) => degraded))).toEqual([]);
	});
});

it('a node whose link fails repeatedly warns only once', async () => {
	const codes: string[] = [];
	await runCluster({ onWarning: ({ code }) => codes.push(code) }, async (cluster) => {
		await startNodes(cluster, NAMES.slice(0, 8));
		for (let i = 0; i < 2; i++) {
			await cluster.sleep(6_000);
			const heal = cluster.partition('n0', NAMES.slice(1, 8));
			await cluster.until(() => cluster.node('n0').members.some(({ silent }) => silent));
			heal();
		}
	});
	expect(codes).toEqual(['MESH_MEMBERS_SILENT']);
});

it.each(
	casesOfSuite([
		[300, NAMES],
		[300, ['n0']],
		[300, NAMES.slice(1)],
	]),
)('turns of %i ms in %j cause no mark', async (turnMs, busy) => {
	const codes: string[] = [];
	await runCluster({ onWarning: ({ code }) => codes.push(code) }, async (cluster) => {
		await startNodes(cluster, NAMES);
		await cluster.sleep(3_000);
		for (const name of busy) cluster.busy(name, { turnMs });
		await cluster.sleep(30_000);
	});
	expect(codes).not.toContain('MESH_MEMBERS_SILENT');
});

it.each(casesOfSuite([3_000, 1_500, 10_000]))('a cut of one node for %i ms does not look like false suspicions', (ms) =>
	runCluster({}, async (cluster) => {
		const [cutOff] = await startNodes(cluster, NAMES);
		await cluster.sleep(5_000);
		const heal = cluster.partition('n0', NAMES.slice(1));
		await cluster.sleep(ms);
		expect(cutOff!.members.filter(({ state }) => state === 'suspect')).toHaveLength(11);
		heal();
		await cluster.sleep(15_000);
		for (const { status: source } of cluster.nodes) {
			// The alert LongbowFalseSuspicions fires above 5.
			expect(source.counters.stateChanges['suspect>alive'] ?? 0).toBeLessThanOrEqual(5);
			const context = { source, paths: async () => [] } as unknown as DoctorContext;
			expect(await checkTiming(context)).toMatchObject({ result: 'pass' });
		}
	}),
);
