// A huge argument causes a short error, and a huge list of seeds causes no work for the entries that are not kept.

import { expect, it } from 'vitest';
import { createDnsDiscovery, createStaticDiscovery } from '../../src/discovery/index.ts';
import { checkOptions, OPTION_NAMES } from '../../src/mesh/arguments/options.ts';
import { type Mesh, replaceSeeds, runService } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';

const HUGE = 'x'.repeat(100_000);
const FORMS = [HUGE, [HUGE], { path: HUGE }, { [HUGE]: 1 }] as never[];
const LENGTH_MAX = 1_500;

/** The length of the message that the call throws or rejects with, or 0. */
async function errorLength(call: () => unknown): Promise<number> {
	try {
		await call();
		return 0;
	} catch (error) {
		return (error as Error).message.length;
	}
}

it('no option of createMesh causes a long error', async () => {
	const long: string[] = [];
	for (const name of [...OPTION_NAMES, HUGE])
		for (const value of FORMS)
			if ((await errorLength(() => checkOptions({ [name]: value }))) > LENGTH_MAX) long.push(name.slice(0, 30));
	expect(long).toEqual([]);
});

it.each<[string, (mesh: Mesh, value: never) => unknown]>([
	['drain', (mesh, minMs) => mesh.drain({ minMs })],
	['runService', (mesh, closeMs) => runService(mesh, { closeMs })],
	['publish', (mesh, topic) => mesh.publish(topic)],
	['subscribe', (mesh, listener) => mesh.subscribe('t', listener)],
	['own', (mesh, run) => mesh.own('k', run)],
	['schedule', (mesh, when) => mesh.schedule('k', when, () => undefined)],
	['registry', (mesh, name) => mesh.registry(name)],
	['join', (mesh, peer) => mesh.join([peer])],
	['setWeight', (mesh, weight) => mesh.setWeight(weight)],
	['createStaticDiscovery', (_, peer) => createStaticDiscovery({ peers: [peer], defaultPort: 1 })],
	['createDnsDiscovery', (_, record) => createDnsDiscovery({ record, defaultPort: 1 })],
])('%s rejects a huge argument with a short error', (_, call) =>
	runCluster({}, async (cluster) => {
		const mesh = await cluster.start({ name: 'a' });
		for (const value of FORMS) {
			const length = await errorLength(() => call(mesh, value));
			expect(length).toBeGreaterThan(0);
			expect(length).toBeLessThan(LENGTH_MAX);
		}
	}),
);

it('an error has the start and the length of a huge value', () => {
	expect(() => checkOptions({ port: HUGE as never })).toThrow(
		/^port: "x{256}"… \(100000 characters\) is not a number$/,
	);
	expect(() => checkOptions({ stateDir: HUGE })).toThrow('is not the path of a directory');
});

const addresses = (length: number): string[] => Array.from({ length }, (_, i) => `10.9.${i >> 8}.${i & 255}`);

it.each<[string, string[], number, boolean]>([
	['2,048 seeds', addresses(2_048), 2_048, false],
	['2,049 seeds', addresses(2_049), 2_049, true],
	['5,000 seeds and an invalid one', [...addresses(5_000), 'not read'], 4_096, true],
	['5,000 copies of a seed and another one', [...Array(5_000).fill('10.8.0.1'), '10.8.0.2'], 2, false],
])('a node with %s reads only as many as it can use', (_, seeds, read, warns) =>
	runCluster({}, async (cluster) => {
		for (const name of ['started', 'reloaded']) {
			const codes: string[] = [];
			const first = name === 'started' ? seeds : [];
			const mesh = await cluster.start({ name, seeds: first, onWarning: ({ code }) => codes.push(code) });
			if (name === 'reloaded') replaceSeeds(mesh, seeds);
			await cluster.sleep(0);
			expect([mesh.discovery[0]?.addresses.length, codes]).toEqual([read, warns ? ['MESH_TOO_MANY_SEEDS'] : []]);
		}
	}),
);

it('a node does not look at the addresses of a provider that it cannot keep', () =>
	runCluster({}, async (cluster) => {
		const list = addresses(5_000).map((host) => ({ host, port: 7946 }));
		Object.defineProperty(list.at(-1), 'host', { get: () => expect.unreachable('the last address was read') });
		const { health } = createStaticDiscovery({ peers: [], defaultPort: 1 });
		async function* watch(): AsyncGenerator<typeof list> {
			yield list;
		}
		const mesh = await cluster.start({ name: 'a', discovery: [{ name: 'own', health, watch }] });
		await cluster.until(() => mesh.status.sizes.bookAddresses === 2_048);
	}));

it('a join has the limit and the warning of seeds, and a short error', () =>
	runCluster({}, async (cluster) => {
		const warnings: string[] = [];
		const mesh = await cluster.start({
			name: 'a',
			onWarning: ({ code, message }) => warnings.push(`${code} ${message}`),
		});
		await expect(mesh.join([...addresses(25_000), 'not read'])).rejects.toThrow(
			/^none of 2048 answered: .{1,1000}; and 2038 more$/,
		);
		expect(warnings[0]).toMatch(/^MESH_TOO_MANY_SEEDS .*join: the list has 25001 entries/);
	}));

it('a join reaches a peer after 5,000 copies of another one', () =>
	runCluster({}, async (cluster) => {
		await cluster.start({ name: 'a' });
		const b = await cluster.start({ name: 'b', seeds: [] });
		const answers = await b.join([...Array(5_000).fill('10.8.0.1'), 'a']);
		expect(answers.map(({ ok }) => ok)).toEqual([true, false]);
	}));
