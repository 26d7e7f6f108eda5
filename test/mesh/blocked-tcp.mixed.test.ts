// The warning of a network that passes only UDP, and the faults that must not cause it.

import { describe, expect, it } from 'vitest';
import { type LinkOptions, type NodeOptions, runCluster, type TestCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';
import { casesOfSuite } from '../support/slow.ts';

const NAMES = ['a', 'b', 'c'] as const;
const PAIR = ['a', 'b'] as const;
/** Twice the time until the warning. */
const OBSERVED_MS = 100_000;
/** The age at which an idle connection is replaced. */
const RENEW_MS = 180_000;

type Scene = (cluster: TestCluster) => Promise<unknown>;

/** The warnings about TCP, by the name of the node. */
async function warningsOf(network: LinkOptions, scene: Scene): Promise<{ node: string; message: string }[]> {
	const warnings: { node: string; code: string; message: string }[] = [];
	await runCluster(
		{ network, timeoutMs: 3_600_000, onWarning: (warning) => warnings.push(warning) },
		async (cluster) => {
			await scene(cluster);
			await cluster.sleep(OBSERVED_MS);
		},
	);
	return warnings.filter(({ code }) => code === 'MESH_TCP_BLOCKED').sort((a, b) => a.node.localeCompare(b.node));
}

async function warners(network: LinkOptions, scene: Scene): Promise<string[]> {
	return (await warningsOf(network, scene)).map(({ node }) => node);
}

function nodes(names: readonly string[], options: Omit<NodeOptions, 'name'> = {}): Scene {
	return (cluster) => startNodes(cluster, names, options);
}

describe('each node warns once', () => {
	it('with the cost and the option', async () => {
		const [warning] = await warningsOf({ tcp: false }, nodes(PAIR));
		expect(warning?.message).toMatch(/reaches b on UDP, but not on TCP, so a crash .* 5000 ms .* streams: false/);
	});

	it.each([
		['dropped', false, NAMES],
		['refused', 'refuse', NAMES],
		['dropped between two members', false, PAIR],
		['dropped among ten members', false, [...'abcdefghij']],
	] as const)('if TCP is %s', async (_, tcp, names) => {
		expect(await warners({ tcp }, nodes(names))).toEqual(names);
	});

	it('if TCP is dropped after it has worked', async () => {
		const scene: Scene = async (cluster) => {
			await startNodes(cluster, NAMES);
			await cluster.sleep(5_000);
			cluster.link(NAMES, NAMES, { tcp: false });
			await cluster.sleep(RENEW_MS);
		};
		expect(await warners({}, scene)).toEqual(NAMES);
	});

	it('if TCP works only within each host', async () => {
		const scene: Scene = async (cluster) => {
			for (const [i, name] of [...'abcd'].entries())
				await cluster.start({ name, ip: `10.0.0.${1 + (i >> 1)}`, port: 7_000 + i });
			cluster.link(['a', 'b'], ['c', 'd'], { tcp: false });
		};
		expect(await warners({}, scene)).toEqual([...'abcd']);
	});
});

describe('no node warns', () => {
	it('with streams: false', async () => {
		expect(await warners({ tcp: false }, nodes(NAMES, { streams: false }))).toEqual([]);
	});

	it.each([[['a']], [PAIR]])('if one member beside %j has a closed port', async (others) => {
		const scene: Scene = async (cluster) => {
			await cluster.start({ name: 'closed', streams: false });
			await startNodes(cluster, others);
		};
		expect(await warners({}, scene)).toEqual([]);
	});

	it('while the members are restarted with streams: false', async () => {
		const scene: Scene = async (cluster) => {
			await startNodes(cluster, NAMES);
			await cluster.sleep(5_000);
			for (const name of PAIR) await cluster.restart(name, { streams: false });
		};
		expect(await warners({}, scene)).toEqual([]);
	});

	it.each<[string, (cluster: TestCluster, name: string) => unknown]>(
		casesOfSuite([
			['busy', (cluster, name) => cluster.busy(name, { turnMs: 1_000 })],
			['paused', (cluster, name) => cluster.pause(name)],
			['on hosts that have failed', (cluster, name) => cluster.vanish(name)],
			['behind a partition', (cluster, name) => cluster.partition('c', name)],
		]),
	)('if the other members are %s', async (_, fault) => {
		const scene: Scene = async (cluster) => {
			await startNodes(cluster, NAMES, { suspicionTimeoutMs: 600_000 });
			await cluster.sleep(5_000);
			for (const name of PAIR) fault(cluster, name);
			await cluster.sleep(RENEW_MS);
		};
		expect(await warners({}, scene)).toEqual([]);
	});

	it('if TCP is dropped for half a minute, again and again', async () => {
		const scene: Scene = async (cluster) => {
			await startNodes(cluster, NAMES);
			for (let round = 0; round < 4; round++) {
				const heal = cluster.link(NAMES, NAMES, { tcp: 'reset' });
				await cluster.sleep(100);
				const end = cluster.link(NAMES, NAMES, { tcp: false });
				heal();
				await cluster.sleep(30_000);
				end();
				await cluster.sleep(60_000);
			}
		};
		expect(await warners({}, scene)).toEqual([]);
	});
});

it('if the connections of one member are dropped, only that member warns', async () => {
	const scene: Scene = async (cluster) => {
		for (const [i, name] of PAIR.entries()) await cluster.start({ name, ip: '10.0.0.1', port: 7_000 + i });
		await cluster.start({ name: 'c', ip: '10.0.0.2' });
		cluster.link(PAIR, 'c', { tcp: false });
	};
	expect(await warners({}, scene)).toEqual(['c']);
});
