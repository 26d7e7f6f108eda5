// Which files and modules the CLI commands, the agent and the library load when they start.

import { readdirSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startAgentProcess } from '../support/agent-process.ts';
import { BINARY, cli } from '../support/cli.ts';
import { freePort } from '../support/ports.ts';
import { repository } from './installed.ts';

let directory: string;
beforeAll(async () => {
	directory = await mkdtemp(join(tmpdir(), 'longbow-startup-'));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

interface Loaded {
	readonly files: readonly string[];
	/** The source directories and npm packages whose code these files contain. */
	readonly origins: ReadonlySet<string>;
}

function loadedBy(line: string, binary = BINARY): Promise<Loaded> {
	return loadedIn((env) => cli(line.split(' '), { binary, env }));
}

/** Runs a process to completion and reads the scripts that it loaded from V8's coverage output. */
async function loadedIn(run: (env: NodeJS.ProcessEnv) => Promise<unknown>): Promise<Loaded> {
	const record = await mkdtemp(join(directory, 'record-'));
	await run({ NODE_V8_COVERAGE: record });
	const urls = readdirSync(record).flatMap((name) => {
		const { result } = JSON.parse(readFileSync(join(record, name), 'utf8')) as { result: { url: string }[] };
		return result.map(({ url }) => url);
	});
	const files = [...new Set(urls.filter((url) => url.startsWith('file:')).map((url) => fileURLToPath(url)))];
	const texts = files.map((path) => readFileSync(path, 'utf8'));
	// src/net/interfaces.ts is small and opens no socket, so it does not count as src/net.
	const origins = texts.flatMap((text) => [
		...text.matchAll(
			/^\/\/ (?:\S*node_modules\/((?:@[^/]+\/)?[^/]+)|(src\/(?:serve\/)?\w+))\/(?<!src\/net\/(?=interfaces\.ts))/gm,
		),
	]);
	return {
		files: files.map((path) => basename(path)),
		origins: new Set(origins.map(([, pkg, source]) => pkg ?? source ?? '')),
	};
}

describe.each(['version', 'members', 'info', 'ring user:4711', 'why a'])('%s', (line) => {
	it('loads few files, and no third-party package except commander and the reader of byte-order marks', async () => {
		const { files, origins } = await loadedBy(`${line} --addr 127.0.0.1:${await freePort()}`);
		expect(files).toContain(basename(BINARY));
		expect([...origins].filter((origin) => !origin.startsWith('src/')).sort()).toEqual(['@exodus/bytes', 'commander']);
		for (const heavy of [
			'src/mesh',
			'src/net',
			'src/sim',
			'src/journal',
			'src/wire',
			'src/serve/http',
			'src/serve/metrics',
		])
			expect(origins).not.toContain(heavy);
		expect(files.length).toBeLessThanOrEqual(5);
	});
});

describe('an agent', () => {
	it('loads its servers at the start, but not the simulator or the YAML parser', async () => {
		const { files, origins } = await loadedIn(async (env) => {
			await (await startAgentProcess('a', { env })).end('SIGTERM');
		});
		for (const needed of ['src/mesh', 'hono', '@grpc/grpc-js']) expect(origins).toContain(needed);
		for (const unused of ['src/sim', 'yaml']) expect(origins).not.toContain(unused);
		expect(files.length).toBeLessThanOrEqual(10);
	});
});

describe('the load measurement', () => {
	it('detects that the sim command loads the simulator', async () => {
		const { origins } = await loadedBy('sim --nodes 2 --for 1s --seed 1');
		expect(origins).toContain('src/sim');
	});
});

describe('longbow-mesh, imported by a program', () => {
	it('loads no third-party code, and nothing of the entry points for metrics, HTTP, simulation and testing', async () => {
		const { files, origins } = await loadedBy('', join(repository, 'dist/esm/mesh.js'));
		expect(origins).toContain('src/mesh');
		expect(files.length).toBeLessThanOrEqual(6);
		expect([...origins].filter((origin) => !/^src\/(?!serve|sim|testing)/.test(origin))).toEqual([]);
	});
});
