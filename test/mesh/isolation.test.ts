// The warning and the status of a node that cannot join its peers.

import { describe, expect, it } from 'vitest';
import { metricsText } from '../../src/exports/metrics.ts';
import { type NodeOptions, runCluster, type TestCluster } from '../../src/testing/index.ts';

type Options = Partial<NodeOptions>;

const keys = (fill: number): Options => ({ keys: [new Uint8Array(32).fill(fill)] });

/** Runs a test with the `MESH_ISOLATED` warnings so far, as `node: message`. */
function withWarnings(test: (cluster: TestCluster, warnings: string[]) => Promise<void>): Promise<void> {
	const warnings: string[] = [];
	return runCluster(
		{ onWarning: ({ node, code, message }) => code === 'MESH_ISOLATED' && warnings.push(`${node}: ${message}`) },
		(cluster) => test(cluster, warnings),
	);
}

describe('a node that cannot join', () => {
	it.each<[string, Options, Options, string]>([
		['label', { label: 'shop' }, { label: 'shop2' }, 'has another label'],
		['label', { label: 'shop' }, {}, 'has another label'],
		['label', {}, { label: 'shop' }, 'has another label'],
		['key', keys(1), keys(2), 'has another key'],
		['key', keys(1), {}, 'encrypts, and this node has no key'],
		['key', {}, keys(2), 'has no key'],
		['key', { ...keys(1), label: 'shop' }, keys(1), 'has another key or label'],
	])('warns of a wrong %s within 4 s, and is not ready (case %#)', (cause, seed, joiner, problem) =>
		withWarnings(async (cluster, warnings) => {
			await cluster.start({ name: 'a', ...seed });
			const b = await cluster.start({ name: 'b', seeds: ['10.9.9.9', 'a'], ...joiner });
			await cluster.sleep(4_000);
			expect(warnings).toEqual([expect.stringMatching(/^b: this node is rejected, .*: 10\.0\.0\.1:7946/)]);
			expect(b.status.isolation).toMatchObject({ cause, problem: expect.stringContaining(problem) });
			expect(b.readiness).toEqual({ ready: false, reasons: [expect.stringContaining(problem)] });
		}),
	);

	it('warns of another label before it is ready, if it is a seed itself', () =>
		withWarnings(async (cluster, warnings) => {
			await cluster.start({ name: 'a', label: 'blog' });
			const b = await cluster.start({ name: 'b', seeds: ['a', 'b'], label: 'shop' });
			await b.ready();
			expect(warnings).toEqual([expect.stringContaining(`b: this node is alone, so it owns every key: 10.0.0.1:7946`)]);
			expect(b.readiness.warning).toContain('has another label');
		}));

	it.each<[string, Options, Options, string]>([
		['refused', {}, { seeds: ['a:7000'] }, '10.0.0.1:7000'],
		['no-answer', keys(1), { ...keys(2), streams: false }, '10.0.0.1:7946'],
		['no-answer', { allowCidrs: ['10.0.0.1/32'] }, {}, 'ECONNRESET'],
		['allow-list', {}, { allowCidrs: ['10.0.0.2/32'] }, 'does not contain 10.0.0.1:7946'],
		['allow-list', {}, { allowNames: ['b'] }, 'a member "a"'],
		['address-family', { ip: 'fd00::1' }, {}, 'cannot reach [fd00::1]:7946'],
		['discovery', {}, { seeds: ['typo', 'b'] }, 'typo'],
	])('reports %s once, within a minute (case %#)', (cause, seed, joiner, problem) =>
		withWarnings(async (cluster, warnings) => {
			await cluster.start({ name: 'a', ...seed });
			const b = await cluster.start({ name: 'b', seeds: ['a'], ...joiner });
			await cluster.sleep(60_000);
			expect(b.status.isolation).toMatchObject({ cause, problem: expect.stringContaining(problem) });
			await cluster.sleep(60_000);
			expect(warnings.filter((text) => text.startsWith('b:'))).toEqual([expect.stringContaining(problem)]);
		}),
	);

	it.each([
		[1, 'a peer that does not answer', ['10.9.9.9']],
		[1, 'a peer that does not listen', ['a:7000']],
		[0, 'a further peer with another key', ['10.9.9.9', 'a']],
		[0, 'a further name that does not resolve', ['10.9.9.9', 'typo']],
	])('sets gossip_isolated_unanswered to %i for %s', (value, _, seeds) =>
		withWarnings(async (cluster) => {
			await cluster.start({ name: 'a', ...keys(1) });
			const b = await cluster.start({ name: 'b', seeds });
			await cluster.sleep(60_000);
			expect(metricsText(b).match(/^gossip_isolated.*/gm)).toEqual([
				'gossip_isolated 1',
				`gossip_isolated_unanswered ${value}`,
			]);
		}),
	);

	it('warns without seeds, if its former peers keep contacting it with another key', () =>
		withWarnings(async (cluster, warnings) => {
			await cluster.start({ name: 'a', ...keys(1) });
			for (const name of ['b', 'c']) await (await cluster.start({ name, ...keys(1), seeds: ['a'] })).ready();
			const a = await cluster.restart('a', { ...keys(2), seeds: [] });
			await cluster.sleep(60_000);
			expect(a.status.isolation?.cause).toBe('key');
			expect(warnings).toEqual([expect.stringMatching(/^a: .* contacts this node, but .* have different keys/)]);
		}));

	it('is no longer isolated once it has a peer, and warns again the next time', () =>
		withWarnings(async (cluster, warnings) => {
			await cluster.start({ name: 'a', label: 'old' });
			const b = await cluster.start({ name: 'b', label: 'new', seeds: ['a'] });
			await cluster.until(() => warnings.length === 1);
			await cluster.restart('a', { label: 'new' });
			await b.ready({ members: 2 });
			expect([b.status.isolation, b.readiness.warning]).toEqual([undefined, undefined]);
			await cluster.restart('a', { label: 'old', seeds: [] });
			await cluster.until(() => warnings.length === 2);
			expect(b.status.isolation?.cause).toBe('label');
		}));
});

describe('there is no warning', () => {
	const seeds = ['a', 'b', 'c'];

	it.each([[[]], [['a']], [['localhost']], [['10.0.0.1']]])('for a single node with the seeds %j', (own) =>
		withWarnings(async (cluster, warnings) => {
			await cluster.start({ name: 'a', seeds: own });
			await cluster.sleep(120_000);
			expect(warnings).toEqual([]);
		}),
	);

	it('for a single node that a non-member contacts for a while', () =>
		withWarnings(async (cluster, warnings) => {
			await cluster.start({ name: 'a', label: 'shop' });
			await cluster.start({ name: 'other', seeds: ['a'], onWarning: () => undefined });
			await cluster.sleep(20_000);
			cluster.kill('other');
			await cluster.sleep(100_000);
			expect(warnings).toEqual([]);
		}));

	it('for the first node of a cluster, or while it is paused', () =>
		withWarnings(async (cluster, warnings) => {
			await cluster.start({ name: 'a', seeds: ['10.0.0.2', 'c'] });
			await cluster.sleep(30_000);
			cluster.pause('a');
			await cluster.sleep(60_000);
			cluster.resume('a');
			await cluster.sleep(5_000);
			await cluster.start({ name: 'b', seeds });
			await cluster.sleep(60_000);
			expect(warnings).toEqual([]);
		}));

	it('in a slow rolling restart of two nodes, or when one of them remains', () =>
		withWarnings(async (cluster, warnings) => {
			for (const name of ['a', 'b']) await (await cluster.start({ name, seeds })).ready();
			for (const name of ['a', 'b']) {
				await cluster.node(name).leave();
				await cluster.sleep(60_000);
				await (await cluster.restart(name, { newAddress: true })).ready();
			}
			cluster.kill('b');
			await cluster.sleep(60_000);
			expect(warnings).toEqual([]);
		}));
});
