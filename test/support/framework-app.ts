// A copy of a recipe's application that a test can edit and build, and the cluster that it joins.

import { cpSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { expect, onTestFinished } from 'vitest';
import { formatAddress } from '../../src/base/index.ts';
import { createMesh, type Mesh } from '../../src/mesh/index.ts';
import { repository } from '../package/installed.ts';
import { outcomeOf } from './balancer.ts';
import { underKeepAliveLoad } from './keep-alive.ts';
import { freePort } from './ports.ts';
import type { Running } from './running.ts';
import { until } from './until.ts';

/** Half the time limit of a test, so that a missing answer fails it with the server's output, and is not retried. */
const ANSWER_MS = 60_000;
/** Vite drops a change of a file that comes within 50 ms of the previous one. Nothing shows when that time is over. */
const EDIT_GAP_MS = 100;

export interface App {
	readonly directory: string;
	/** The variables for its servers and builds. */
	readonly env: NodeJS.ProcessEnv & { readonly PORT: string };
	readonly url: string;
	/** A running member without keys, which is the seed of the application. */
	readonly seed: Mesh;
	/** The events `join`, `restart`, `dead` and `leave` that the seed has seen. */
	readonly events: readonly string[];
}

/** Copies the directories of the repository into a temporary one, which is removed after the test. */
export async function createApp(...sources: readonly string[]): Promise<App> {
	const directory = realpathSync(mkdtempSync(join(tmpdir(), 'longbow-app-')));
	onTestFinished(() => rmSync(directory, { recursive: true }));
	for (const source of sources) cpSync(join(repository, source), directory, { recursive: true });
	const seed = await createMesh({ name: 'seed', bindHost: '127.0.0.1', port: 0, weight: 0 });
	onTestFinished(() => seed.close());
	const events: string[] = [];
	for (const name of ['join', 'restart', 'dead', 'leave'] as const) seed.on(name, () => events.push(name));
	const [PORT, GOSSIP_PORT] = [`${await freePort()}`, `${await freePort()}`];
	const env = { PATH: process.env.PATH, PORT, GOSSIP_PORT, MESH_SEEDS: formatAddress(seed.address), DRAIN_MS: '1000' };
	return { directory, env, url: `http://127.0.0.1:${PORT}`, seed, events };
}

/** Installs the library in `dist`, so run `npm run build` first. */
export function installLibrary({ directory }: App): void {
	for (const path of ['package.json', 'dist/esm', 'dist/cjs'])
		cpSync(join(repository, path), join(directory, 'node_modules/longbow-mesh', path), { recursive: true });
}

export async function untilAnswer(server: Running, url: string, text: string, withinMs = ANSWER_MS): Promise<void> {
	let last = '';
	const hasText = async (): Promise<boolean> => {
		last = (await outcomeOf(url)).text;
		return last.includes(text);
	};
	await until(`${url} answers ${text}`, hasText, withinMs).catch((cause) => {
		throw new Error(`${url} answers ${last}\n${server.output}`, { cause });
	});
}

/** Changes the greeting in the file twice. Each version must answer the seed, and get each message once. */
export async function expectReloads(
	app: App,
	server: Running,
	file: string,
	route: string,
	withinMs = ANSWER_MS,
): Promise<void> {
	const { seed } = app;
	const path = join(app.directory, file);
	const source = readFileSync(path, 'utf8');
	const greetings = ['Hello', 'Welcome', 'Ahoy'];
	for (const greeting of greetings) {
		if (greeting !== 'Hello') {
			await setTimeout(EDIT_GAP_MS);
			writeFileSync(path, source.replace("'Hello'", `'${greeting}'`));
		}
		await untilAnswer(server, `${app.url}${route}`, `${greeting}, world`, withinMs);
		expect((await seed.request(seed.route('key')[0], 'greet', 'seed')).text()).toBe(`${greeting}, seed`);
		await seed.publish('arrived', 'guest');
	}
	await seed.publish('arrived', 'last');
	await server.until('the last message is logged', () => server.printed.includes('Ahoy, last'));
	expect(server.printed.match(/\w+(?=, guest)/g)).toEqual(greetings);
	expect(app.events).toEqual(['join']);
}

/** The server must give up its keys, ignore a second signal, reset no keep-alive client of the route, leave and exit. */
export async function expectGracefulStop(app: App, server: Running, route: string): Promise<void> {
	const weights: (string | undefined)[] = [];
	app.seed.on('update', ({ tags }) => weights.push(tags.w));
	let isStopping = false;
	// As behind a balancer, a server that drains gets no new connection.
	const target = (): string | undefined => (isStopping ? undefined : `${app.url}${route}`);
	const outcomes = await underKeepAliveLoad(target, async (sent) => {
		await until('the clients are connected', () => sent.length >= 20);
		isStopping = true;
		server.signal('SIGTERM');
		await server.until('it drains', () => weights.includes('0'));
		expect(await server.end('SIGTERM'), server.output).toBe(0);
	});
	expect(outcomes.filter(({ status }) => status !== 200)).toEqual([]);
	await until('the seed is alone', () => app.seed.members.length === 1);
	expect(app.events).toEqual(['join', 'leave']);
}
