// `startAgent` from the tarball: loaded in each way, in a worker, and in the program of its page.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { cliEnv } from '../support/cli.ts';
import { freePorts } from '../support/ports.ts';
import { runInTest } from '../support/run-in-test.ts';
import { sampleOf } from '../support/samples.ts';
import { until } from '../support/until.ts';
import { type InstalledPackage, installPackage } from './installed.ts';

const IMPORTS = `import cluster from 'node:cluster';
import { MeshError, runService } from 'longbow-mesh';
import { startAgent } from 'longbow-mesh/agent';
import { metricsText } from 'longbow-mesh/metrics';`;
const REQUIRES = IMPORTS.replace(/import (.*) from (.*);/g, 'const $1 = require($2);');

const SERVICE = `startAgent().then(async (mesh) => {
	const errors = await Promise.all([startAgent().catch((each) => each), mesh.request('none', 'topic').catch((each) => each)]);
	console.error(...errors.map((each) => each instanceof MeshError && each.code), /^gossip_active_members 1$/m.test(metricsText(mesh)));
	await runService(mesh);
});`;

let installed: InstalledPackage;

beforeAll(() => {
	installed = installPackage();
});

afterAll(() => installed?.[Symbol.dispose]());

async function start(file: string, code: string, variables = {}, flags: string[] = []) {
	writeFileSync(join(installed.project, file), code);
	const port = await freePorts(4);
	const [gossip, meta, metrics, data] = [0, 1, 2, 3].map((offset) => `127.0.0.1:${port + offset}`);
	const env = cliEnv({
		LONGBOW_NODE_ID: `node-${port}`,
		LONGBOW_GOSSIP_BIND_ADDR: '127.0.0.1',
		LONGBOW_GOSSIP_PORT: `${port}`,
		LONGBOW_META_ADDR: meta,
		LONGBOW_METRICS_ADDR: metrics,
		PORT: `${port + 3}`,
		...variables,
	});
	const options = { cwd: installed.project, env };
	return {
		gossip,
		data,
		process: runInTest(process.execPath, [...flags, file, '--unknown-to-the-agent'], options),
		get: (path: string) =>
			fetch(`http://${metrics}${path}`, { headers: { accept: 'text/html' } }).catch(() => undefined),
		leave: () => runInTest('node_modules/.bin/longbow-mesh', ['leave', '--yes'], options).closed,
	};
}

function bundle(format: 'esm' | 'cjs'): string {
	const stdin = { contents: IMPORTS + SERVICE, resolveDir: installed.project };
	return buildSync({ stdin, format, bundle: true, platform: 'node', write: false }).outputFiles[0]!.text;
}

it.each([
	['import.mjs', () => IMPORTS + SERVICE, []],
	['require.cjs', () => REQUIRES + SERVICE, []],
	['commonjs-copy.cjs', () => REQUIRES + SERVICE, ['--no-experimental-require-module']],
	['bundle.mjs', () => bundle('esm'), []],
	['bundle.cjs', () => bundle('cjs'), []],
])(
	'%s has one copy of the library, and ends after the leave command',
	{ timeout: 60_000 },
	async (file, code, flags) => {
		const service = await start(file, code(), {}, flags);
		await service.process.until('it has started', () => service.process.stderr);
		expect(service.process.stderr).toBe('MESH_START_FAILED MESH_NO_MEMBER true\n');
		await until('it is ready', async () => (await service.get('/readyz'))?.ok);
		if (!file.startsWith('bundle')) expect(await (await service.get('/'))?.text()).toContain('<script');
		expect([await service.leave(), await service.process.closed]).toEqual([0, 0]);
	},
);

it('leave waits for a close that blocks for longer than the timeout of other commands', {
	timeout: 60_000,
}, async () => {
	const close = '() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 6_000)';
	const code = `await runService(await startAgent(), { drainMs: 0, close: ${close} });`;
	const service = await start('blocking.mjs', IMPORTS + code);
	await until('it is ready', async () => (await service.get('/readyz'))?.ok);
	expect([await service.leave(), await service.process.closed]).toEqual([0, 0]);
});

it('keeps the process alive, and counts the lost lines, when the reader of its log has gone', {
	timeout: 60_000,
}, async () => {
	const service = await start('no-reader.mjs', `${IMPORTS}await runService(await startAgent());`);
	service.process.child.stdout!.destroy();
	const info = await until('it answers', () => service.get('/api/v1/actions/MeshInfo'));
	expect(await info.text()).toMatch(/"lostLogLines":[1-9]/);
	await service.leave();
	expect([await service.process.closed, service.process.stderr]).toEqual([0, '']);
});

it('rejects in a worker of node:cluster', async () => {
	const code = `if (cluster.isPrimary) cluster.fork();
else startAgent().catch(({ code, message }) => console.log(code, message)).then(() => cluster.worker.disconnect());`;
	const service = await start('worker.mjs', IMPORTS + code);
	await service.process.closed;
	expect(service.process.printed).toMatch(/^MESH_START_FAILED .* use createMesh with portCount\n$/);
});

describe('the program of the manual', { timeout: 60_000 }, () => {
	const program = sampleOf('docs/longbow.md', 'await startAgent(');

	it('fails without a key', async () => {
		const service = await start('page.mjs', program);
		expect(await service.process.closed).toBe(1);
		expect(service.process.stderr).toContain('LONGBOW_GOSSIP_KEYS');
	});

	it('serves only when it has a peer', async () => {
		const keys = { LONGBOW_GOSSIP_KEYS: Buffer.alloc(32, 1).toString('base64') };
		const first = await start('page.mjs', program, keys);
		await until('it waits', async () => (await (await first.get('/readyz'))?.text())?.includes('2 members'));
		await expect(fetch(`http://${first.data}/key`)).rejects.toThrow();
		await start('page.mjs', program, { ...keys, LONGBOW_GOSSIP_STATIC_PEERS: first.gossip });
		await until('it is ready', async () => (await first.get('/readyz'))?.ok);
		expect(await (await fetch(`http://${first.data}/key`)).text()).toMatch(/^\/key belongs to node-\d+\n$/);
	});
});
