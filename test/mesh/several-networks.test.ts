// Which network a cluster chooses on simulated hosts with two, without `allowCidrs`.

import { describe, expect, it } from 'vitest';
import type { MeshOptions } from '../../src/mesh/index.ts';
import { type HostInterface, MultihomedCluster, networkOf } from '../support/multihomed.ts';

/** The interfaces of the nth host, beginning with that of the default route. */
type Layout = (n: number) => HostInterface[];

const SEEDS = [1, 2, 3];
const PRIVATE = '10.0.1.0/24';
const PUBLIC = '203.0.113.0/24';
const FIRST = ['10.0.1.1'];
const ALL = ['10.0.1.1', '10.0.1.2', '10.0.1.3'];
const STALE = ['10.9.0.1', '10.9.0.2', '10.9.0.3'];
/** Without keys, a node avoids the public network. */
const ENCRYPTED: MeshOptions = { keys: [new Uint8Array(32).fill(1)] };
const LONG_PERIOD: MeshOptions = { protocolPeriodMs: 5_000, ackTimeoutMs: 1_000, suspicionTimeoutMs: 25_000 };

const onlyPrivate: Layout = (n) => [{ address: `10.0.1.${n}`, carries: 'all' }];
const onlyPublic: Layout = (n) => [{ address: `203.0.113.${n}`, carries: 'all' }];
const bothWork: Layout = (n) => [...onlyPublic(n), ...onlyPrivate(n)];
const publicClosed: Layout = (n) => [{ address: `203.0.113.${n}`, carries: 'nothing' }, ...onlyPrivate(n)];
const withRetired: Layout = (n) => [...onlyPrivate(n), { address: `10.9.0.${n}`, carries: 'nothing' }];
const vagrant: Layout = (n) => [{ address: '10.0.2.15', carries: 'nothing' }, ...onlyPrivate(n)];
const withoutUdp: Layout = (n) => [
	{ address: `203.0.113.${n}`, carries: 'nothing' },
	{ address: `10.0.1.${n}`, carries: 'tcp' },
];

async function add(cluster: MultihomedCluster, count: number, layout: Layout, options?: MeshOptions): Promise<void> {
	for (let started = 0; started < count; started++) {
		await cluster.start(layout(cluster.nodes.length + 1), options);
		await cluster.sleep(700);
	}
}

/** After the situation, all members must be alive in this network and stay so. None may have been declared dead. */
async function expectSettled(network: string, situation: (cluster: MultihomedCluster) => Promise<void>): Promise<void> {
	const kinds = network === PUBLIC ? [ENCRYPTED] : [ENCRYPTED, {}];
	for (const [seed, options] of SEEDS.flatMap((each) => kinds.map((kind) => [each, kind] as const))) {
		const cluster = new MultihomedCluster(seed, options);
		await cluster.run(async () => {
			await situation(cluster);
			await cluster.sleep(15_000);
			const before = cluster.changes;
			await cluster.sleep(5_000);
			for (const { name, members } of cluster.nodes) {
				const view = members.map(({ state, address }) => `${state} in ${networkOf(address.host)}`);
				expect(view, `view of ${name}, seed ${seed}`).toEqual(cluster.nodes.map(() => `alive in ${network}`));
			}
			expect(cluster.deaths, `deaths, seed ${seed}`).toEqual([]);
			expect(cluster.changes, `changes, seed ${seed}`).toBe(before);
		});
	}
}

describe('stale seeds do not lead a cluster into a network that carries nothing', () => {
	it('if one node has them', () =>
		expectSettled(PRIVATE, async (cluster) => {
			await add(cluster, 1, withRetired);
			await add(cluster, 1, withRetired, { seeds: [...STALE, ...FIRST] });
		}));

	it('if all nodes have them', () =>
		expectSettled(PRIVATE, (cluster) => add(cluster, 3, withRetired, { seeds: [...STALE, ...FIRST] })));

	it('if only a call of join finds the cluster', () =>
		expectSettled(PRIVATE, async (cluster) => {
			await add(cluster, 1, withRetired);
			await add(cluster, 1, withRetired, { seeds: STALE });
			await cluster.nodes[1]!.join(FIRST);
		}));
});

describe('a cluster leaves the network of the default route, which carries nothing,', () => {
	it.each([3, 6])('when the seed name of %i hosts appears late', (count) =>
		expectSettled(PRIVATE, async (cluster) => {
			await add(cluster, count, publicClosed, { seeds: ['mesh.internal'] });
			const hosts = cluster.nodes.map((_, index) => `10.0.1.${index + 1}`);
			cluster.names.set('mesh.internal', hosts);
		}),
	);

	describe.each([
		['a closed public address', publicClosed],
		['the same address, as with Vagrant', vagrant],
		['only TCP in the other network', withoutUdp],
	])('on hosts with %s,', (_, layout) => {
		it('if the first node has no seeds', () =>
			expectSettled(PRIVATE, async (cluster) => {
				await add(cluster, 1, layout);
				await add(cluster, 2, layout, { seeds: FIRST });
			}));

		it('after a call of join', () =>
			expectSettled(PRIVATE, async (cluster) => {
				await add(cluster, 2, layout);
				await cluster.nodes[1]!.join(FIRST);
			}));
	});

	it('although the first probe fails many seconds after the join', () =>
		expectSettled(PRIVATE, async (cluster) => {
			await add(cluster, 2, publicClosed, LONG_PERIOD);
			await cluster.nodes[1]!.join(FIRST);
			await cluster.sleep(60_000);
		}));

	it('when the VPN of all hosts returns', () =>
		expectSettled(PRIVATE, async (cluster) => {
			const hosts = [1, 2, 3].map(publicClosed);
			for (const interfaces of hosts) await cluster.start(interfaces, { seeds: ALL, suspicionTimeoutMs: 20_000 });
			await cluster.sleep(6_000);
			const tunnels = hosts.map((interfaces) => interfaces.pop()!);
			await cluster.sleep(2_000);
			for (const [index, tunnel] of tunnels.entries()) hosts[index]!.push(tunnel);
		}));
});

describe('if both networks work', () => {
	it('a cluster takes that of a late seed name', () =>
		expectSettled(PRIVATE, async (cluster) => {
			await add(cluster, 3, bothWork, { seeds: ['mesh.internal'] });
			cluster.names.set('mesh.internal', ALL);
		}));

	it('a call of join moves no node', () =>
		expectSettled(PUBLIC, async (cluster) => {
			await add(cluster, 2, bothWork);
			await cluster.nodes[1]!.join(FIRST);
		}));

	it('a new node takes that of the members, although its seed is in the other', () =>
		expectSettled(PUBLIC, async (cluster) => {
			await add(cluster, 1, bothWork);
			await add(cluster, 1, onlyPublic, { seeds: ['203.0.113.1'] });
			await add(cluster, 1, bothWork, { seeds: FIRST });
		}));

	it('members follow a majority that has only one of them', () =>
		expectSettled(PUBLIC, async (cluster) => {
			await add(cluster, 2, bothWork, { ...LONG_PERIOD, seeds: FIRST });
			await cluster.sleep(15_000);
			await add(cluster, 3, onlyPublic, { ...LONG_PERIOD, seeds: ['203.0.113.1'] });
			await cluster.sleep(60_000);
		}));
});
