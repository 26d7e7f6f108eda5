// A state directory that comes from another cluster never leads there, and one from the same cluster still does.

import { describe, expect, it } from 'vitest';
import type { Discovery, DiscoveryProblemCode } from '../../src/discovery/index.ts';
import { type Mesh, replaceSeeds } from '../../src/mesh/index.ts';
import { type NodeOptions, runCluster, type TestCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { names } from '../support/mesh-views.ts';

type Options = Partial<NodeOptions>;

const [PROD, STAGE, OWN] = ['10.1.0.1', '10.2.0.1', '10.3.0.1'];
const LONG_MS = 30_000;

function listing(hosts: readonly string[], code?: DiscoveryProblemCode): Options {
	const addresses = hosts.map((host) => ({ host, port: 7946 }));
	const problem = code && { code, text: code };
	const provider: Discovery = {
		name: 'registry',
		health: { provider: 'registry', addresses, answeredAtMs: code ? undefined : 1, errors: 0, problem },
		async *watch() {
			yield addresses;
		},
	};
	return { seeds: [], discovery: [provider] };
}

function seeds(...hosts: string[]): Options {
	return { seeds: hosts, discovery: [] };
}

/** Starts `prod`, `stays` and `node`. The last one leaves after it has stored the others, without a seed that is gone. */
async function stored(cluster: TestCluster, options: Options, { isSeedGone = false } = {}): Promise<string> {
	const seed = await cluster.start({ name: 'prod', ip: PROD, seeds: [] });
	await cluster.start({ name: 'stays', seeds: [PROD] });
	const node = await cluster.start({ name: 'node', ip: OWN, stateDir: 'state', ...options });
	await node.join([PROD]);
	if (isSeedGone) await seed.leave();
	await cluster.sleep(3_000);
	await node.leave();
	return (await disk(cluster, 'node').read())!;
}

function disk(cluster: TestCluster, name: string) {
	return (cluster as SimCluster).process(name).stateStorage('state');
}

/** Starts a node on a disk that already has this state file. */
async function startWith(cluster: TestCluster, file: string, options: NodeOptions): Promise<Mesh> {
	const { name } = options;
	await cluster.start({ name, ...seeds(), ...(name === 'node' && { ip: OWN }) });
	await disk(cluster, name).write(file);
	return cluster.restart(name, { stateDir: 'state', ...options });
}

function withoutOrigin(file: string): string {
	return JSON.stringify({ ...JSON.parse(file), origin: undefined });
}

describe('the clusters stay apart, also if the new seed starts late and the node restarts meanwhile', () => {
	it.each<[string, string, Options, Options]>([
		['a copy with other seeds', 'copy', seeds(PROD), seeds(STAGE)],
		['a copy without seeds', 'copy', seeds(PROD), seeds()],
		['a copy whose provider is down', 'copy', listing([PROD]), listing([], 'unreachable')],
		['a move to other seeds', 'node', seeds(PROD), seeds(STAGE)],
		['a move to a name that does not resolve yet', 'node', seeds('prod'), seeds('stage')],
		['a move of a first node', 'node', seeds(), seeds(STAGE)],
		['a move of a node that becomes the seed', 'node', seeds(PROD), seeds(OWN)],
		['a move from seeds to a provider', 'node', seeds(PROD), listing([STAGE])],
		['a move from seeds to a provider that is down', 'node', seeds(PROD), listing([], 'unreachable')],
		['a move with a provider that always lists the node', 'node', listing([PROD, OWN]), listing([STAGE, OWN])],
		['a move with a provider that finds nobody yet', 'node', listing([PROD]), listing([], 'no-match')],
	])('%s', (_, name, before, after) =>
		runCluster({}, async (cluster) => {
			await startWith(cluster, await stored(cluster, before), { name, ...after });
			await cluster.sleep(LONG_MS);
			await cluster.restart(name, { ...after, stateDir: 'state' });
			await cluster.sleep(LONG_MS);
			await cluster.start({ name: 'stage', ip: STAGE, seeds: [name] });
			await cluster.sleep(5_000);
			const node = await cluster.restart(name, { ...after, stateDir: 'state' });
			await cluster.sleep(LONG_MS);
			expect([names(cluster.node('prod')), names(node)]).toEqual(['prod stays', `${name} stage`]);
		}),
	);
});

describe('a node whose seed is gone rejoins through its stored members before it is ready', () => {
	it.each<[string, string, Options, Options]>([
		['with a new name and the same seed', 'renamed', seeds(PROD), seeds(PROD)],
		['with one of its seeds, written differently', 'renamed', seeds(PROD, STAGE), seeds(`${PROD}:7946`, '10.9.0.1')],
		['with its name and no seeds', 'node', seeds(PROD), seeds()],
		['with a provider that still lists the seed', 'renamed', listing([PROD]), listing([PROD])],
		['with its name and a provider that is down', 'node', listing([PROD]), listing([], 'unreachable')],
	])('%s', (_, name, before, after) =>
		runCluster({}, async (cluster) => {
			const node = await startWith(cluster, await stored(cluster, before, { isSeedGone: true }), { name, ...after });
			await node.ready();
			expect(names(node)).toBe(`${name} stays`);
		}),
	);

	// Unlike a member that is alone, those of a cluster try their seed only twice in a reconnect interval.
	it.each([0, 5_000, 10_000])('with a long reconnect interval, and a restart after %i ms more', (laterMs) =>
		runCluster({}, async (cluster) => {
			const options = { seeds: [PROD], discovery: [], reconnectIntervalMs: 30_000 };
			const seed = await cluster.start({ name: 'prod', ip: PROD, stateDir: 'state', ...options });
			for (const name of ['a', 'b']) await cluster.start({ name, ...options });
			await cluster.sleep(5_000 + laterMs);
			await seed.leave();
			await disk(cluster, 'prod').write(withoutOrigin((await disk(cluster, 'prod').read())!));
			const node = await cluster.restart('prod');
			await node.ready();
			expect(names(node)).toBe('a b prod');
		}),
	);

	it.each([
		[5_000, 500],
		[5_000, 1_500],
		[30_000, 3_000],
		[30_000, 10_000],
	])('also if it restarts with another member, at an interval of %i ms and after %i ms more', (interval, laterMs) =>
		runCluster({}, async (cluster) => {
			const options = { seeds: [PROD], discovery: [], stateDir: 'state', reconnectIntervalMs: interval };
			const upgraded = [await cluster.start({ name: 'prod', ip: PROD, ...options })];
			upgraded.push(await cluster.start({ name: 'a', ...options }));
			for (const name of ['b', 'c']) await cluster.start({ name, ...options });
			await cluster.sleep(5_000);
			await Promise.all(upgraded.map((node) => node.leave()));
			await cluster.sleep(laterMs);
			for (const { name } of upgraded)
				await disk(cluster, name).write(withoutOrigin((await disk(cluster, name).read())!));
			const nodes = [await cluster.restart('prod'), await cluster.restart('a')];
			const views = await Promise.all(nodes.map((node) => node.ready().then(() => names(node))));
			expect(views).toEqual(['a b c prod', 'a b c prod']);
		}),
	);

	const OTHER = '10.1.0.2';

	/** Stops a seed and one more member, and leaves their files as 0.16.0 writes them. */
	async function stopBoth(cluster: TestCluster, ...more: string[]) {
		const options = { stateDir: 'state', seeds: [PROD, OTHER, ...more], discovery: [], reconnectIntervalMs: 3_600_000 };
		const nodes = [
			await cluster.start({ name: 'prod', ip: PROD, ...options }),
			await cluster.start({ name: 'other', ip: OTHER, ...options }),
		];
		await cluster.sleep(5_000);
		await Promise.all(nodes.map((node) => node.close()));
		for (const name of ['prod', 'other'])
			await disk(cluster, name).write(withoutOrigin((await disk(cluster, name).read())!));
	}

	it('but is ready alone after 25 s with any interval, and delivers the messages that it has held', () =>
		runCluster({}, async (cluster) => {
			await stopBoth(cluster);
			const startedAt = cluster.now;
			const node = await cluster.restart('prod');
			const received: unknown[] = [];
			node.subscribe('news', (message) => void received.push(message.text()));
			void node.publish('news', 'early');
			await node.ready();
			expect(Math.round((cluster.now - startedAt) / 1_000)).toBe(25);
			await cluster.sleep(1_000);
			expect(received).toEqual(['early']);
		}));

	it.each([
		['names', /"(prod|other)"/g, '"$1-before"'],
		['addresses', /10\.1\.0\./g, '10.8.0.'],
	])('and members that all return with other %s do not wait', (_, stale, before) =>
		runCluster({}, async (cluster) => {
			await stopBoth(cluster);
			for (const name of ['prod', 'other']) {
				const file = (await disk(cluster, name).read())!;
				expect(file).toMatch(stale);
				await disk(cluster, name).write(file.replace(stale, before));
			}
			const startedAt = cluster.now;
			for (const node of [await cluster.restart('prod'), await cluster.restart('other')]) await node.ready();
			expect(cluster.now - startedAt).toBeLessThan(1_000);
		}),
	);

	it('and members that restart together wait only 3 s for a seed that is gone', () =>
		runCluster({}, async (cluster) => {
			await stopBoth(cluster, '10.1.0.99');
			const startedAt = cluster.now;
			for (const node of [await cluster.restart('prod'), await cluster.restart('other')]) await node.ready();
			expect(cluster.now - startedAt).toBeLessThan(4_000);
		}));

	it.each<[string, Options]>([
		['no seeds', seeds()],
		['the seed of another cluster', seeds(STAGE)],
	])('after a run with %s in between', (_, between) =>
		runCluster({}, async (cluster) => {
			await stored(cluster, seeds(PROD), { isSeedGone: true });
			const mesh = await cluster.restart('node', between);
			await cluster.sleep(5_000);
			await mesh.leave();
			const node = await cluster.restart('node', seeds(PROD));
			await node.ready();
			expect(names(node)).toBe('node stays');
		}),
	);

	it('with the seeds of its last reload', () =>
		runCluster({}, async (cluster) => {
			await stored(cluster, seeds(PROD));
			const reloaded = await cluster.restart('node');
			await reloaded.ready();
			replaceSeeds(reloaded, [STAGE]);
			await reloaded.leave();
			const node = await cluster.restart('node', seeds(STAGE));
			await node.ready();
			expect(names(node)).toBe('node prod stays');
		}));

	it('although it has found another process of its host', () =>
		runCluster({}, async (cluster) => {
			await cluster.start({ name: 'far', ip: PROD, seeds: [] });
			const web = { name: 'web', ip: OWN, portCount: 2, stateDir: 'state' };
			const boot = (options: Options) => Promise.all([0, 1].map(() => cluster.start({ ...web, ...options })));
			const workers = await boot(listing([PROD]));
			await cluster.sleep(5_000);
			await Promise.all(workers.map((mesh) => mesh.leave()));
			const [worker] = await boot(listing([], 'unreachable'));
			await worker!.ready();
			expect(names(worker!)).toBe('far web-7946 web-7947');
		}));
});

describe('a seed that may not use its stored members is not ready before they have contacted it', () => {
	it.each<[string, string, Options, (file: string) => string]>([
		['with a file of 0.16.0', 'prod', seeds(PROD), withoutOrigin],
		['with a new name and no seeds', 'renamed', seeds(), (file) => file],
	])('%s', (_, name, options, edit) =>
		runCluster({}, async (cluster) => {
			const seed = await cluster.start({ name: 'prod', ip: PROD, stateDir: 'state', ...options });
			await cluster.start({ name: 'stays', seeds: [PROD] });
			await cluster.sleep(5_000);
			await seed.leave();
			const file = edit((await disk(cluster, 'prod').read())!);
			await cluster.start({ name, ip: PROD, port: 7000, ...seeds() });
			await disk(cluster, name).write(file);
			const node = await cluster.restart(name, { port: 7946, stateDir: 'state', ...options });
			await node.ready();
			expect(names(node)).toBe(`${name} stays`);
		}),
	);
});

describe('a file without an origin, as 0.16.0 writes it', () => {
	it.each<[string, Options, string]>([
		['is not used if a seed answers', seeds(STAGE), 'copy stage'],
		['is not used if a discovered peer answers', listing([STAGE]), 'copy stage'],
		['is not used by a node that is a seed itself', seeds('copy', '10.9.0.1'), 'copy'],
		['is not used while the provider finds nobody', listing([], 'no-match'), 'copy'],
		['is used if the seeds are gone', seeds(PROD), 'copy stays'],
		['is used if the names of the seeds are gone', seeds('gone'), 'copy stays'],
		['is used if the provider is down', listing([], 'unreachable'), 'copy stays'],
		['is used without seeds', seeds(), 'copy stays'],
	])('%s', (_, options, members) =>
		runCluster({}, async (cluster) => {
			const file = withoutOrigin(await stored(cluster, seeds(PROD), { isSeedGone: true }));
			await cluster.start({ name: 'stage', ip: STAGE, seeds: [] });
			const node = await startWith(cluster, file, { name: 'copy', ...options });
			await node.ready();
			expect(names(node)).toBe(members);
			await cluster.sleep(LONG_MS);
			expect(names(node)).toBe(members);
		}),
	);
});
