// The optional Kubernetes client: versions 1 and 2 work, and otherwise the error names the install command.

import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { hasPackages } from '../support/test-packages.ts';
import { KubeCluster } from './support/kube-cluster.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
let directory = '';
let client = '';

beforeEach(async () => {
	directory = await mkdtemp(join(tmpdir(), 'longbow-client-'));
	client = join(directory, 'node_modules/@kubernetes/client-node');
	await mkdir(join(client, '..'), { recursive: true });
	await build({
		absWorkingDir: root,
		entryPoints: ['src/discovery/index.ts'],
		outfile: join(directory, 'discovery.mjs'),
		bundle: true,
		packages: 'external',
		format: 'esm',
		platform: 'node',
		target: 'node26',
	});
});

afterEach(() => rm(directory, { recursive: true, force: true }));

/** Prints the first list of peers, or the first problem. */
const PROGRAM = `
import { createKubernetesDiscovery } from './discovery.mjs';
const discovery = createKubernetesDiscovery({ labelSelector: 'a=b', defaultPort: 7946, kubeconfig: process.argv[2] });
const stop = new AbortController();
const polling = setInterval(() => discovery.health.problem && stop.abort(), 10);
const { value } = await discovery.watch(stop.signal)[Symbol.asyncIterator]().next();
console.log(JSON.stringify(value ?? discovery.health.problem));
clearInterval(polling);
stop.abort();
`;

async function discover(...kubeconfig: readonly string[]): Promise<unknown> {
	await writeFile(join(directory, 'program.mjs'), PROGRAM);
	const options = { cwd: directory, env: { ...process.env, KUBERNETES_SERVICE_HOST: '' }, timeout: 60_000 };
	return JSON.parse((await promisify(execFile)(process.execPath, ['program.mjs', ...kubeconfig], options)).stdout);
}

it.runIf(hasPackages('version 1 of the Kubernetes client', 'kubernetes-client-1')).each([
	[1, 'test/tools/node_modules/kubernetes-client-1'],
	[2, 'node_modules/@kubernetes/client-node'],
])('version %i supplies the certificate and token with which pods are found', async (_, path) => {
	await symlink(join(root, path), client);
	const cluster = await KubeCluster.start();
	onTestFinished(() => cluster.close());
	const { user, kubeconfig } = cluster.serviceAccount('longbow');
	cluster.allow(user, ['list', 'watch']);
	cluster.run({ name: 'peer', ip: '10.0.0.1', labels: { a: 'b' } });
	expect(await discover(kubeconfig)).toEqual([{ host: '10.0.0.1', port: 7946 }]);
});

it.each([
	['is not installed', undefined],
	['cannot be loaded (needs a newer Node.js)', "throw new TypeError('needs a newer Node.js');"],
	['is installed in an unsupported version', 'exports.KubeConfig = class {};'],
])('the provider reports the install command if the client %s', async (problem, code) => {
	if (code !== undefined) {
		await mkdir(client);
		await writeFile(join(client, 'index.js'), code);
	}
	const text = expect.stringContaining(`client, which ${problem}: npm install @kubernetes/client-node`);
	expect(await discover()).toEqual({ code: 'failed', text });
});
