// Runs the program of docs/deploying.md behind one DNS name, in namespaces that imitate Kubernetes and Fly.

import { randomBytes } from 'node:crypto';
import { isIPv6 } from 'node:net';
import { fileURLToPath } from 'node:url';
import { expect, it, type TestContext } from 'vitest';
import { type KubeObject, objectsOf, only } from '../interop/support/helm.ts';
import { failuresOf } from '../manual/load.ts';
import { MANIFEST, PROGRAM } from '../support/deploying.ts';
import { read } from '../support/manual.ts';
import { Running } from '../support/running.ts';
import { holdsWithin, until } from '../support/until.ts';
import { Clients } from './support/clients.ts';
import { describeInNamespaces } from './support/describe.ts';
import { NameServer } from './support/name-server.ts';
import { type Host, Network, type NetworkOptions, run } from './support/namespaces.ts';
import { Observer } from './support/observer.ts';

type Env = Readonly<Record<string, string | undefined>>;

interface Instance {
	readonly name: string;
	readonly host: Host;
	readonly url: string;
	readonly running: Running;
}

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const WITHIN_MS = 45_000;
/** Like a file that openssl has written, it ends with a line break. */
const newKey = (): string => `${randomBytes(32).toString('base64')}\n`;
const [container] = only(objectsOf(MANIFEST), 'Deployment').spec.template.spec.containers;
const POD_ENV: Env = Object.fromEntries(container.env.map(({ name, value = newKey() }: KubeObject) => [name, value]));
const POD_SEED = `${POD_ENV.MESH_SEEDS}.default.svc.cluster.local`;

/** Hosts that resolve the seed through a real name server. */
class Platform {
	readonly network: Network;
	readonly names: NameServer;
	readonly #started: Instance[] = [];
	#observer: Observer | undefined;

	private constructor(network: Network, names: NameServer) {
		this.network = network;
		this.names = names;
	}

	static async create({ onTestFinished }: TestContext, seed: string, options: NetworkOptions): Promise<Platform> {
		const network = await Network.create(options);
		onTestFinished(() => network.close());
		const names = await NameServer.start(network, seed);
		onTestFinished(() => names[Symbol.dispose]());
		return new Platform(network, names);
	}

	/** Starts the program on the next host, so that no address is used twice. */
	start(env: Env): Instance {
		const host = this.network.hosts[this.#started.length]!;
		const name = `shop-${this.#started.length + 1}`;
		const args = this.names.commandOn(host, name, [process.execPath, '--input-type=module', '--eval', PROGRAM]);
		const running = new Running('ip', args, { title: name, cwd: ROOT, env: { PATH: process.env.PATH, ...env } });
		const url = `http://${isIPv6(host.address) ? `[${host.address}]` : host.address}:3000`;
		const instance = { name, host, url, running };
		this.#started.push(instance);
		return instance;
	}

	/** Lists the instances that have not exited, whether they are ready or not. */
	publish(): Promise<void> {
		const present = this.#started.filter(({ running }) => running.child.exitCode === null);
		return this.names.publish(present.map(({ host }) => host));
	}

	/** The body, or the error. */
	get({ url }: Instance, path: string): Promise<string> {
		this.#observer ??= new Observer(this.network);
		return this.#observer.page(`${url}${path}`).catch(String);
	}

	/** Waits until all instances name the same owner for each path, and the owners are exactly these instances. */
	async agree(instances: readonly Instance[]): Promise<void> {
		const paths = Array.from({ length: 40 }, (_, i) => `/${i}`);
		const names = instances.map(({ name }) => name).join();
		const hasAgreed = async (): Promise<boolean> => {
			const views = await Promise.all(instances.map((each) => Promise.all(paths.map((path) => this.get(each, path)))));
			return new Set(views.map(String)).size === 1 && [...new Set(views[0])].sort().join() === names;
		};
		await until(`${names} share the paths`, hasAgreed, WITHIN_MS, 250).catch((cause) => {
			throw new Error([cause.message, ...this.#started.map(({ running }) => running.output)].join('\n'), { cause });
		});
	}

	/** Replaces the instances one by one under load, and checks what clients and logs show. */
	async roll(old: readonly Instance[], env: Env, signal: NodeJS.Signals): Promise<void> {
		const clients = await Clients.start(this.network);
		await Promise.all(old.map(({ url }) => clients.add(url)));
		const replacements: Instance[] = [];
		for (const { running } of old) {
			const replacement = this.start(env);
			replacements.push(replacement);
			await this.publish();
			await clients.add(replacement.url);
			running.signal(signal);
			await running.until('it exits within the grace period', () => running.child.exitCode === 0, 30_000);
			await this.publish();
		}
		await this.agree(replacements);
		const outcomes = await clients.stop();
		expect(failuresOf(outcomes)).toEqual({});
		expect(new Set(outcomes.map(({ text }) => text))).toEqual(new Set(this.#started.map(({ name }) => name)));
		// The first instances can wait for over 10 s until the name server lists them.
		const usual = / has \w+$|MESH_TOO_FEW_MEMBERS|--trace-warnings/;
		expect(this.#started.flatMap(({ running }) => running.lines).filter((line) => !usual.test(line))).toEqual([]);
	}
}

it('docs/deploying.md shows the whole recipe', () => {
	expect(read('examples/recipes/production.ts').replace(/^\/\/.*\n\n/, '')).toBe(PROGRAM);
});

// Concurrent, because the tests mostly wait for the 5 s of each drain.
describeInNamespaces('the program for production', () => {
	it.concurrent('forms one cluster behind a headless Service, and fails no request in a rollout', async (context) => {
		const platform = await Platform.create(context, POD_SEED, { hosts: 6 });
		const pods = [1, 2, 3].map(() => platform.start(POD_ENV));
		// The pods start at the same moment, before their name exists.
		for (const { host, running } of pods)
			await running.until('it looks up its seed', () => platform.names.wasQueriedBy(host), WITHIN_MS);
		await platform.publish();
		await platform.agree(pods);
		await platform.roll(pods, POD_ENV, 'SIGTERM');
	});

	it.concurrent('changes its key without a failed request, with SIGINT and only AAAA records', async (context) => {
		const keys = [newKey(), newKey()];
		const env = { MESH_SEEDS: 'shop.internal', MESH_LABEL: 'shop', MESH_KEYS: keys.join() };
		const platform = await Platform.create(context, env.MESH_SEEDS, { hosts: 4, family: 'IPv6' });
		// Each host also has an IPv4 address, at which the others cannot reach it.
		for (const [i, { namespace }] of platform.network.hosts.entries())
			await run('ip', ['-n', namespace, 'address', 'add', `172.19.${i}.2/29`, 'dev', 'eth0']);
		// The first instance finds only itself.
		const first = platform.start(env);
		await platform.publish();
		await platform.agree([first]);
		const machines = [first, platform.start(env)];
		await platform.publish();
		await platform.agree(machines);
		await platform.roll(machines, { ...env, MESH_KEYS: keys.reverse().join('') }, 'SIGINT');
	});

	it.concurrent('keeps a pod with another key or label out of the cluster and out of service', async (context) => {
		const platform = await Platform.create(context, POD_SEED, { hosts: 4 });
		const pods = [1, 2].map(() => platform.start(POD_ENV));
		await platform.publish();
		await platform.agree(pods);
		for (const change of [{ MESH_KEYS: newKey() }, { MESH_LABEL: 'shop-staging' }]) {
			const pod = platform.start({ ...POD_ENV, ...change });
			await platform.publish();
			const { running } = pod;
			await running.until('it warns', () => running.stderr.includes('MESH_ISOLATED'), WITHIN_MS);
			// A node that finds no peer would be ready after 3 s.
			const listens = async () => !(await platform.get(pod, '/readyz')).includes('ECONNREFUSED');
			expect(await holdsWithin(listens, 4_000, 250)).toBe(false);
			expect(running.stdout).toBe('');
			expect(running.stderr).toContain(`has another key ${'MESH_KEYS' in change ? '' : 'or label '}than this node`);
		}
		await platform.agree(pods);
	});

	it.concurrent('exits with the cause if a variable is missing or empty, or the key is invalid', async (context) => {
		const cases: readonly (readonly [Env, RegExp])[] = [
			[{ MESH_SEEDS: undefined }, /^Error: MESH_SEEDS is not set/m],
			[{ MESH_LABEL: undefined }, /^Error: MESH_LABEL is not set/m],
			[{ MESH_KEYS: '' }, /^Error: MESH_KEYS is not set/m],
			[{ PORT: '' }, /^Error: PORT is ""; set it to a number/m],
			[{ MESH_KEYS: 'secret' }, /^TypeError: keys: .* 16, 24 or 32 bytes; one has 4 bytes/m],
		];
		const platform = await Platform.create(context, POD_SEED, { hosts: cases.length });
		for (const [change, error] of cases) {
			const { running } = platform.start({ ...POD_ENV, ...change });
			expect(await running.closed).toBe(1);
			expect(running.stderr).toMatch(error);
		}
	});
});
