// Compiles and runs the examples against the installed package, and checks their output.
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { buildSync } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { expectValueLimit } from '../support/oversized-values.ts';
import { runInTest } from '../support/run-in-test.ts';
import type { Running } from '../support/running.ts';
import { runStoreHistory, type StoreCluster } from '../support/store-history.ts';
import { until } from '../support/until.ts';
import { type InstalledPackage, installPackage, repository } from './installed.ts';

const directory = join(repository, 'examples');
const files = readdirSync(directory).filter((name) => name.endsWith('.ts'));

/** The example and its services as one JavaScript module. */
function asModule(name: string): string {
	const options = { bundle: true, packages: 'external', format: 'esm', platform: 'node', target: 'node26' } as const;
	return buildSync({ ...options, entryPoints: [join(directory, `${name}.ts`)], write: false }).outputFiles[0]!.text;
}

let installed: InstalledPackage;

beforeAll(() => {
	installed = installPackage();
});

afterAll(() => installed?.[Symbol.dispose]());

/** The expected output lines of each example. */
const EXPECTED_OUTPUT: Readonly<Record<string, readonly RegExp[]>> = {
	'http-service': [/^600 requests through api-1: \d+ answered there, \d+ with one hop, though api-3 died$/],
	'sharded-cache': [
		/^three members, all keys read: 3000 loaded; cache-1 \d+, cache-2 \d+, cache-3 \d+$/,
		/^read again: 0 loaded; /,
		/^a fourth joined: (\d+) loaded; cache-1 \d+, cache-2 \d+, cache-3 \d+, cache-4 \1$/,
		/^the fourth left: \d+ loaded; cache-1 \d+, cache-2 \d+, cache-3 \d+$/,
	],
	'replicated-store': [
		/^100 keys written: 300 copies$/,
		/^zone c lost: 200 copies, 100 keys readable$/,
		/^refilled in zones a and b: 300 copies$/,
	],
	scheduler: [
		...['backup', 'invoices', 'mail', 'reports', 'sync', 'thumbnails'].map(
			(job) => new RegExp(`^${job} runs on node-\\d$`),
		),
		/^node-\d dies$/,
		/^backup runs on node-\d, [\d.]+ s later$/,
		/^since then \d+ runs, 0 of them of a job that ran on two members$/,
	],
	'custom-discovery': [
		/^no file yet: ENOENT: no such file or directory; 1 member$/,
		/^the file names one peer: joined known; 2 members$/,
	],
	simulate: [
		/^LAN \(ackTimeout 100 ms\): \d+ false suspicions in three runs, a crash is dead in every view after [\d.]+ s, /,
		/^WAN \(ackTimeout 250 ms\): \d+ false suspicions in three runs, a crash is dead in every view after [\d.]+ s, /,
	],
};

describe('examples', () => {
	it('compile in strict mode', () => {
		const sources = files.map((file) => [file, readFileSync(join(directory, file), 'utf8')]);
		cpSync(join(directory, 'services'), join(installed.project, 'services'), { recursive: true });
		expect(installed.compile(Object.fromEntries(sources), ['--allowImportingTsExtensions'])).toBe('');
	}, 120_000);

	it('all have an expected output and are listed in their README', () => {
		// longbow-store runs until it is stopped, and has its own test file.
		expect([...Object.keys(EXPECTED_OUTPUT), 'testing', 'longbow-store'].sort()).toEqual(
			files.map((file) => file.replace(/\.ts$/, '')).sort(),
		);
		const index = readFileSync(join(repository, 'examples/README.md'), 'utf8');
		expect(files.filter((file) => !index.includes(`(${file})`))).toEqual([]);
	});

	it('testing passes its tests', () => {
		expect(installed.run('testing.mjs', asModule('testing'))).toMatch(/ pass 3\b/);
	});

	it.each(Object.entries(EXPECTED_OUTPUT))(
		'%s prints the expected output and exits',
		(name, patterns) => {
			const lines = installed.run(`${name}.mjs`, asModule(name)).trimEnd().split('\n');
			expect(lines).toHaveLength(patterns.length);
			for (const [i, pattern] of patterns.entries()) expect(lines[i]).toMatch(pattern);
		},
		120_000,
	);
});

interface Started {
	readonly process: Running;
	readonly name: string;
	readonly url: string;
	readonly gossip: string;
}

/** Starts an example service in a child process. */
async function start(example: string, name: string, seeds: readonly string[]): Promise<Started> {
	const file = join(installed.project, `${example}.mjs`);
	if (!existsSync(file)) writeFileSync(file, asModule(example));
	const running = runInTest(process.execPath, [`${example}.mjs`, name, ...seeds], { cwd: installed.project });
	const line = await running.until(`${name} listens`, () => /^.*\n/.exec(running.stdout)?.[0], 60_000);
	return { process: running, ...JSON.parse(line) };
}

interface Answer {
	readonly by: string;
	readonly hops: number;
}

describe('http-service in separate processes', () => {
	const startApi = (name: string, seeds: readonly string[]) => start('http-service', name, seeds);

	async function ask(through: Started, key: string): Promise<Answer> {
		const reply = await fetch(`${through.url}/${key}`);
		expect(reply.status).toBe(200);
		return (await reply.json()) as Answer;
	}

	/** Sequentially: on a busy machine, many concurrent requests would exceed the forwarding timeout. */
	async function askAll(through: Started, keys: readonly string[]): Promise<Answer[]> {
		const answers: Answer[] = [];
		for (const key of keys) answers.push(await ask(through, key));
		return answers;
	}

	/** Starts three services and waits until each has all three in its ring. */
	async function startThree(): Promise<readonly [Started, Started, Started]> {
		const first = await startApi('api-1', []);
		const services = [first, await startApi('api-2', [first.gossip]), await startApi('api-3', [first.gossip])] as const;
		const keys = Array.from({ length: 40 }, (_, i) => `probe:${i}`);
		const owners = async (through: Started): Promise<string> =>
			[...new Set((await askAll(through, keys)).map(({ by }) => by))].sort().join();
		for (const service of services) {
			await until('all own keys', async () => (await owners(service)) === 'api-1,api-2,api-3', 30_000);
		}
		return services;
	}

	it('answers every request with one hop at most, also when a process is killed', async () => {
		const [first, second, third] = await startThree();
		const keys = Array.from({ length: 200 }, (_, i) => `user:${i}`);
		let before: Answer[] = [];
		// On a busy machine a member may be briefly suspected, and routing skips it meanwhile.
		const agree = async (): Promise<boolean> => {
			before = await askAll(first, keys);
			const elsewhere = await askAll(second, keys);
			return elsewhere.every(({ by }, i) => by === before[i]!.by);
		};
		await until('both services route to the same owners', agree, 30_000);
		expect(new Set(before.map(({ hops }) => hops))).toEqual(new Set([0, 1]));
		expect(before.every(({ by, hops }) => (by === 'api-1') === (hops === 0))).toBe(true);

		await third.process.end();
		const after = await askAll(first, keys);
		expect(new Set(after.map(({ hops }) => hops))).toEqual(new Set([0, 1]));
		// Surviving members keep their keys; those of the killed member move to their successors.
		const kept = after.filter((_, i) => before[i]!.by !== 'api-3').map(({ by }) => by);
		expect(kept).toEqual(before.filter(({ by }) => by !== 'api-3').map(({ by }) => by));
		expect(after.some(({ by }) => by === 'api-3')).toBe(false);
	}, 90_000);

	it('never forwards a request twice', async () => {
		const [first] = await startThree();
		const keys = Array.from({ length: 60 }, (_, i) => `key:${i}`);
		const replies = keys.map((key) => fetch(`${first.url}/${key}`, { headers: { 'x-forwarded-by-member': '1' } }));
		const answers = await Promise.all(replies.map(async (reply) => (await (await reply).json()) as Answer));
		expect(new Set(answers.map(({ by, hops }) => `${by} ${hops}`))).toEqual(new Set(['api-1 1']));
	}, 90_000);

	it('exits with code 0 on SIGTERM', async () => {
		const [, , third] = await startThree();
		expect(await third.process.end('SIGTERM')).toBe(0);
	}, 90_000);
});

it('replicated-store answers an oversized value with 413 before it has arrived', async () => {
	const first = await start('replicated-store', 'a-1', []);
	const second = await start('replicated-store', 'b-1', [first.gossip]);
	const put = () => fetch(`${second.url}/keys/large`, { method: 'PUT', body: 'small' });
	await until('the store accepts writes', async () => (await put()).ok, 60_000);
	await expectValueLimit(`${second.url}/keys/large`, 300_000);
}, 120_000);

it('replicated-store in separate processes loses no acknowledged key', async () => {
	const stores = new Map<string, Started>();
	const request = async (name: string, path: string, init?: RequestInit): Promise<string> => {
		const response = await fetch(`${stores.get(name)!.url}/${path}`, init);
		const text = await response.text();
		expect(response.status, text).toBe(200);
		return text;
	};
	const cluster: StoreCluster = {
		async start(name) {
			cluster.kill(name);
			const seeds = Array.from(stores.values(), ({ gossip }) => gossip);
			stores.set(name, await start('replicated-store', name, seeds));
			await until(`${name} has its shards`, async () => (await fetch(`${stores.get(name)!.url}/readyz`)).ok, 60_000);
		},
		async drain(name) {
			const child = stores.get(name)!.process;
			stores.delete(name);
			expect(await child.end('SIGTERM')).toBe(0);
		},
		kill(name) {
			stores.get(name)?.process.signal('SIGKILL');
			stores.delete(name);
		},
		put: async (name, key, body) => void (await request(name, `keys/${key}`, { method: 'PUT', body })),
		get: (name, key) => request(name, `keys/${key}`),
		shards: async (name) => JSON.parse(await request(name, 'shards')),
		sleep: setTimeout,
	};
	await runStoreHistory(cluster, 1, ['rollout with new names', 'quick restart', 'lost zone']);
}, 300_000);
