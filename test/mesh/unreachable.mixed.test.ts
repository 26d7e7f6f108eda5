// A wrong advertised address is reported within 45 s; a healthy cluster, partitions and rolling restarts report none.

import { expect, it } from 'vitest';
import { clock, randomBelow, seededRandom } from '../../src/base/index.ts';
import { runCluster, type TestCluster } from '../../src/exports/testing.ts';
import type { Mesh } from '../../src/mesh/index.ts';
import { Doctor } from '../../src/serve/doctor/doctor.ts';
import { asOption, LiveView, plainText, verdictOf } from '../../src/status/index.ts';
import { casesOfSuite, seedsOfSuite, slowIt } from '../support/slow.ts';
import { testFacts } from '../support/status-source.ts';

const hostOf = (n: number): string => `10.77.0.${n}`;
const numbers = (count: number): number[] => Array.from({ length: count }, (_, i) => i + 1);

/** Runs the test with the warnings about advertised addresses so far, each as `node: message`. */
function withWarnings(seed: number, test: (cluster: TestCluster, warnings: string[]) => Promise<void>): Promise<void> {
	const warnings: string[] = [];
	const onWarning = ({ node, code, message }: { node: string; code: string; message: string }): void => {
		if (code === 'MESH_ADDRESS_UNREACHABLE') warnings.push(`${node}: ${message}`);
	};
	return runCluster({ seed, onWarning }, (cluster) => test(cluster, warnings));
}

/** Starts c1, c2, …, which are reached at the addresses of their hosts, as through published ports. */
async function startContainers(cluster: TestCluster, advertised: readonly string[]): Promise<void> {
	for (const [i, advertise] of advertised.entries())
		await cluster.start({ name: `c${i + 1}`, ip: hostOf(i + 1), advertise, seeds: [hostOf(1), hostOf(2)] });
}

function headline({ status }: Mesh): string {
	const view = new LiveView(status, { origin: 'live', facts: testFacts, discovery: () => [] });
	view.refresh();
	const snapshot = view.snapshot();
	const { line, detail } = verdictOf(snapshot, { now: snapshot.at, times: clock(true), host: '' });
	return plainText([...line, ' ', ...detail]);
}

const LAYOUTS: Record<string, readonly string[]> = {
	'two equal addresses': ['172.17.0.2', '172.17.0.2'],
	'three different addresses': ['172.17.0.2', '172.17.0.3', '172.18.0.2'],
	'eight different addresses': numbers(8).map((n) => `172.17.0.${n + 1}`),
	'three equal addresses': ['172.17.0.2', '172.17.0.2', '172.17.0.2'],
	'one wrong address': [hostOf(1), hostOf(2), '172.17.0.2'],
	'a wrong address of a seed': ['172.17.0.2', hostOf(2), hostOf(3)],
	'a port that is not published': [hostOf(1), hostOf(2), `${hostOf(3)}:17946`],
};

const CASES = numbers(3).flatMap((seed) => Object.keys(LAYOUTS).map((layout) => [layout, seed] as const));

it.each(casesOfSuite(CASES, 3))(
	'with %s, exactly the affected nodes report their own address within 45 s (seed %i)',
	(layout, seed) =>
		withWarnings(seed, async (cluster, warnings) => {
			await startContainers(cluster, LAYOUTS[layout]!);
			await cluster.sleep(45_000);
			const affected = LAYOUTS[layout]!.flatMap((address, i) => (address === hostOf(i + 1) ? [] : `c${i + 1}`));
			const reporters = warnings.flatMap((text) => /^(\w+): the advertised address of this node/.exec(text)?.[1] ?? []);
			expect(reporters.sort()).toEqual(affected);
		}),
);

it('the warning, readiness, the doctor and the headline name the address and advertise, until it is corrected', () =>
	withWarnings(1, async (cluster, warnings) => {
		await startContainers(cluster, LAYOUTS['one wrong address']!);
		await cluster.until(() => warnings.length === 3, { timeoutMs: 45_000 });
		const report = /advertised address of (this node|c3), 172\.17\.0\.2:7946, is not reachable: .* [Ss]et advertise on/;
		expect(warnings).toEqual(Array(3).fill(expect.stringMatching(report)));
		for (const mesh of cluster.nodes) {
			expect(mesh.readiness).toEqual({ ready: true, reasons: [], warning: expect.stringMatching(report) });
			expect(headline(mesh)).toMatch(report);
			const doctor = new Doctor({ mesh, formatSetting: asOption, noNetwork: undefined });
			const [addr] = (await doctor.examine({ only: ['addr'] })).checks;
			expect(addr).toMatchObject({ result: 'fail', try: [expect.stringContaining('set advertise on')] });
		}
		await cluster.restart('c3', { advertise: hostOf(3) });
		await cluster.sleep(5_000);
		expect(cluster.nodes.map(({ readiness }) => readiness)).toEqual(Array(3).fill({ ready: true, reasons: [] }));
	}));

it('members report a wrong address that a known member gets at a restart, until it is gone', () =>
	withWarnings(1, async (cluster, warnings) => {
		await startContainers(cluster, numbers(3).map(hostOf));
		await cluster.sleep(3_000);
		await cluster.restart('c3', { advertise: '172.17.0.2' });
		await cluster.sleep(45_000);
		expect(warnings).toContainEqual(expect.stringMatching(/^c1: the advertised address of c3, .* from 10\.77\.0\.3,/));
		cluster.vanish('c3');
		await cluster.sleep(60_000);
		expect(cluster.node('c1').readiness.warning).toBeUndefined();
	}));

slowIt('a node that starts during a partial partition is not reported, although some members never reach it', () =>
	withWarnings(1, async (cluster, warnings) => {
		for (const name of ['a', 'b', 'c', 'd']) await cluster.start({ name });
		cluster.partition('a', ['c', 'd']);
		cluster.partition('b', 'd');
		await cluster.sleep(25_000);
		expect(cluster.node('d').status.counters.refutations).toBeGreaterThan(10);
		expect(warnings).toEqual([]);
	}),
);

it('a node that is probed only over TCP is not reported when it refutes after pauses', () =>
	withWarnings(1, async (cluster, warnings) => {
		for (const name of ['a', 'b']) await cluster.start({ name });
		cluster.link('a', 'b', { loss: 1 });
		for (const _ of numbers(4)) {
			await cluster.sleep(10_000);
			cluster.pause('b');
			await cluster.sleep(3_000);
			cluster.resume('b');
		}
		await cluster.sleep(10_000);
		expect(cluster.node('b').status.counters.refutations).toBeGreaterThanOrEqual(3);
		expect(warnings).toEqual([]);
	}));

it('a node that the members reject is not reported, although none of them probes it', () =>
	withWarnings(1, async (cluster, warnings) => {
		await cluster.start({ name: 'a', allowNames: ['a'] });
		const rejected = await cluster.start({ name: 'b' });
		for (const _ of numbers(3)) {
			await cluster.sleep(6_000);
			expect(await rejected.join(['a'])).toMatchObject([{ ok: true }]);
		}
		expect(warnings).toEqual([]);
	}));

type History = (cluster: TestCluster, names: readonly string[], below: (limit: number) => number) => Promise<void>;

const HISTORIES: Record<string, History> = {
	'a healthy cluster': (cluster) => cluster.sleep(20_000),
	async 'repeated partitions'(cluster, names, below) {
		for (const _ of numbers(3)) {
			const size = 1 + below(names.length - 1);
			const heal = cluster.partition(names.slice(0, size), names.slice(size), { oneWay: below(3) === 0 });
			await cluster.sleep(1_000 + below(20_000));
			heal();
			await cluster.sleep(below(5_000));
		}
	},
	async 'a rolling restart'(cluster, names, below) {
		for (const name of [...names, ...names]) {
			if (below(2) === 0) await cluster.node(name).leave();
			else cluster.vanish(name);
			await cluster.sleep(below(4_000));
			await cluster.restart(name, { newAddress: below(2) === 0 });
			await cluster.sleep(below(2_000));
		}
	},
};

it.each(seedsOfSuite(20, 1).flatMap((seed) => Object.keys(HISTORIES).map((history) => [history, seed] as const)))(
	'no address is reported in %s (seed %i)',
	(history, seed) =>
		withWarnings(seed, async (cluster, warnings) => {
			const random = seededRandom(seed);
			const below = (limit: number): number => randomBelow(random, limit);
			const names = numbers(2 + below(4)).map((n) => `n${n}`);
			for (const name of names) await cluster.start({ name });
			// Some histories begin before the first probe.
			await cluster.sleep(below(400));
			await HISTORIES[history]!(cluster, names, below);
			await cluster.until(() => cluster.nodes.every(({ members }) => members.length === names.length));
			await cluster.sleep(2_000);
			expect(warnings).toEqual([]);
		}),
);
