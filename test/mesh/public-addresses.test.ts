// A node without keys or an allow list keeps public IPv4 addresses out, unless the user has chosen them.

import { describe, expect, it } from 'vitest';
import type { Mesh, MeshOptions } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { type HostInterface, MultihomedCluster } from '../support/multihomed.ts';

const KEYS = [new Uint8Array(32).fill(1)];
const OPEN: MeshOptions = { allowCidrs: ['0.0.0.0/0'] };
const JOINS_PUBLICLY: MeshOptions = { ...OPEN, seeds: ['203.0.113.1'] };

const onlyPrivate = (n: number): HostInterface[] => [{ address: `10.0.1.${n}`, carries: 'all' }];
const onlyPublic = (n: number): HostInterface[] => [{ address: `203.0.113.${n}`, carries: 'all' }];
const both = (n: number): HostInterface[] => [...onlyPublic(n), ...onlyPrivate(n)];

const viewOf = ({ members }: Mesh): string[] => members.map(({ state, address }) => `${state} ${address.host}`);

async function onHosts(test: (cluster: MultihomedCluster) => Promise<void>): Promise<void> {
	for (const seed of [1, 2, 3]) {
		const cluster = new MultihomedCluster(seed);
		await cluster.run(() => test(cluster));
	}
}

describe('a node without keys or an allow list', () => {
	it('forms its cluster in the private network, and reports only the first public address that it ignores', () =>
		onHosts(async (cluster) => {
			const first = await cluster.start(both(1));
			await cluster.start(both(2), { seeds: ['10.0.1.1'] });
			await cluster.sleep(5_000);
			expect(cluster.warnings).toEqual([]);
			const strangers: Mesh[] = [];
			for (const n of [8, 9]) {
				strangers.push(await cluster.start(onlyPublic(n), JOINS_PUBLICLY));
				await cluster.sleep(10_000);
			}
			expect(viewOf(first)).toEqual(['alive 10.0.1.1', 'alive 10.0.1.2']);
			expect(strangers.map(viewOf)).toEqual([['alive 203.0.113.8'], ['alive 203.0.113.9']]);
			expect(cluster.warnings).toEqual([
				expect.stringMatching(/^n1 MESH_ADDRESS_IGNORED: 203\.0\.113\.8 is a public address.* keys.* allowCidrs/),
			]);
		}));

	it('says that it is isolated if it is the seed of members that use its public address', () =>
		onHosts(async (cluster) => {
			await cluster.start(both(1));
			await cluster.start(both(2), { seeds: ['203.0.113.1'] });
			await cluster.sleep(70_000);
			expect(cluster.warnings).toContainEqual(
				expect.stringMatching(
					/^n1 MESH_ISOLATED: .*203\.0\.113\.2 contacts this node, but public addresses .* set keys/,
				),
			);
		}));

	it.each([{}, { seeds: ['10.0.1.2'] }, { seeds: ['localhost'] }, { allowNames: ['n*'] }])(
		'does not start on a host with only a public address, given %j',
		(options) =>
			onHosts((cluster) =>
				expect(cluster.start(onlyPublic(1), options)).rejects.toMatchObject({
					code: 'MESH_PUBLIC_ADDRESS',
					message: expect.stringMatching(/203\.0\.113\.1 .* keys .* allowCidrs/),
				}),
			),
	);

	it('ignores public addresses until its seed name has one, also on a host without a private address', () =>
		onHosts(async (cluster) => {
			const first = await cluster.start(onlyPublic(1), { seeds: ['mesh.example'] });
			await cluster.start(onlyPublic(2), JOINS_PUBLICLY);
			await cluster.sleep(10_000);
			expect(viewOf(first)).toEqual(['alive 203.0.113.1']);
			cluster.names.set('mesh.example', ['203.0.113.1']);
			await cluster.sleep(60_000);
			expect(viewOf(first)).toEqual(['alive 203.0.113.1', 'alive 203.0.113.2']);
		}));

	it('accepts a public member that has joined through another node, but no stranger', () =>
		onHosts(async (cluster) => {
			const first = await cluster.start(both(1));
			for (const n of [2, 3]) await cluster.start(onlyPrivate(n), { seeds: ['10.0.1.1'] });
			await cluster.sleep(3_000);
			await cluster.start(both(4), { advertise: '203.0.113.4', seeds: ['10.0.1.1'] });
			await cluster.sleep(3_000);
			await cluster.start(onlyPublic(9), JOINS_PUBLICLY);
			await cluster.sleep(5_000);
			expect(first.members.map(({ name }) => name)).not.toContain('n5');
			const ignored = first.status.evidence.rejections.recent(first.status.now());
			expect(ignored.filter(({ code }) => code === 'public-address').map(({ host }) => host)).toEqual(['203.0.113.9']);
		}));

	it('lets a new member follow it into the public network of the other members', () =>
		onHosts(async (cluster) => {
			await cluster.start(both(1), { advertise: '203.0.113.1' });
			await cluster.start(both(2), { seeds: ['10.0.1.1'] });
			await cluster.sleep(10_000);
			await cluster.start(both(3), { seeds: ['10.0.1.2'] });
			await cluster.sleep(15_000);
			const view = [1, 2, 3].map((n) => `alive 203.0.113.${n}`);
			expect(cluster.nodes.map(viewOf)).toEqual([view, view, view]);
			expect(cluster.warnings.filter((text) => text.includes('MESH_ADDRESS_IGNORED'))).toEqual([]);
		}));
});

describe('a public address can join', () => {
	it.each<[string, typeof both, MeshOptions]>([
		[
			'a key, although it still accepts clear text',
			onlyPublic,
			{ keys: KEYS, verifyIncoming: false, verifyOutgoing: false },
		],
		['an allow list', onlyPublic, { allowCidrs: ['203.0.113.0/24'] }],
		['a public address to advertise', onlyPublic, { advertise: '203.0.113.1' }],
		['a public address to bind', onlyPublic, { bindHost: '203.0.113.1' }],
		['a public seed', onlyPublic, { seeds: ['203.0.113.7'] }],
		['a seed name with only its own public address', both, { seeds: ['mesh.example'] }],
		['such a name, and no private address', onlyPublic, { seeds: ['mesh.example'] }],
	])('a node with %s', (_, layout, options) =>
		onHosts(async (cluster) => {
			cluster.names.set('mesh.example', ['203.0.113.1']);
			const first = await cluster.start(layout(1), options);
			await cluster.start(onlyPublic(2), JOINS_PUBLICLY);
			await cluster.sleep(10_000);
			expect(viewOf(first)).toEqual(['alive 203.0.113.1', 'alive 203.0.113.2']);
			expect(cluster.warnings.filter((text) => text.includes('MESH_ADDRESS_IGNORED'))).toEqual([]);
		}),
	);

	it('a node that passes it to join, also without TCP', () =>
		onHosts(async (cluster) => {
			const other = await cluster.start(onlyPublic(1), OPEN);
			const joining = await cluster.start(both(2), { streams: false });
			await joining.join(['203.0.113.1']);
			await cluster.sleep(10_000);
			expect(viewOf(other)).toEqual(['alive 203.0.113.1', 'alive 203.0.113.2']);
		}));

	it('any node of runCluster', () =>
		runCluster({ seed: 1 }, async (cluster) => {
			const first = await cluster.start({ name: 'first', ip: '10.0.0.1' });
			const second = await cluster.start({ name: 'second', ip: '203.0.113.2' });
			await second.join(['10.0.0.1']);
			await cluster.sleep(2_000);
			expect(viewOf(first)).toEqual(['alive 10.0.0.1', 'alive 203.0.113.2']);
		}));
});
