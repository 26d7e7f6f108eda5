// In a pod, an ES bundle without the Kubernetes client finds its peers with the service account.

import { appendFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { makeCertificate } from '../interop/support/kube-certificate.ts';
import { KubeCluster, type ServiceAccount } from '../interop/support/kube-cluster.ts';
import { podsMissing, runInPod } from '../interop/support/kube-pod.ts';
import { freePort } from '../support/ports.ts';
import type { Running } from '../support/running.ts';
import { until } from '../support/until.ts';
import { type InstalledPackage, installPackage } from './installed.ts';

/** Prints each list of hosts, and the current problem. */
const SERVICE = `import { createKubernetesDiscovery } from 'longbow-mesh/discovery';
const discovery = createKubernetesDiscovery({ labelSelector: '', defaultPort: 7946, kubeconfig: process.argv[2] });
setInterval(() => {
	const { problem } = discovery.health;
	if (problem) console.log(problem.code + ': ' + problem.text);
}, 50);
for await (const peers of discovery.watch(new AbortController().signal)) console.log(peers.map(({ host }) => host).join());`;

const missing = podsMissing();
if (missing !== undefined) {
	if (process.env.CI === 'true') throw new Error(missing);
	console.warn(`NOT CHECKED: an ES bundle in a pod: ${missing}`);
}

let installed: InstalledPackage;
let bundle: string;
let cluster: KubeCluster;
let account: ServiceAccount;

function start(env: Readonly<Record<string, string>> = {}, ...args: readonly string[]): Running {
	return runInPod(cluster, account, 'shop-0', env, [bundle, ...args]);
}

function firstLine(pod: Running): Promise<string> {
	return pod.until('it prints peers or a problem', () => pod.lines[0]);
}

describe.runIf(missing === undefined)('an ES bundle in a pod', () => {
	beforeAll(async () => {
		installed = installPackage();
		bundle = join(installed.project, '../service.mjs');
		const stdin = { contents: SERVICE, resolveDir: installed.project };
		await build({ stdin, outfile: bundle, bundle: true, platform: 'node', format: 'esm' });
	});
	afterAll(() => installed?.[Symbol.dispose]());

	beforeEach(async () => {
		cluster = await KubeCluster.start();
		account = cluster.serviceAccount('shop', 'shop');
		for (const namespace of ['shop', 'default']) cluster.allow(account.user, ['list', 'watch'], namespace);
		cluster.run({ name: 'shop-0', ip: '127.0.0.2', namespace: 'shop' });
		cluster.run({ name: 'other', ip: '127.0.0.9' });
	});
	afterEach(() => cluster.close());

	it('follows the pods of its namespace, also after its token is replaced', async () => {
		const pod = start();
		await firstLine(pod);
		await until('it watches', () => cluster.api.watches === 1);
		account.rotate();
		cluster.api.dropWatches();
		cluster.run({ name: 'shop-1', ip: '127.0.0.3', namespace: 'shop' });
		await pod.until('it prints again', () => pod.lines[1]);
		expect(pod.lines).toEqual(['127.0.0.2', '127.0.0.2,127.0.0.3']);
	});

	it('ignores KUBECONFIG, a proxy, and line ends in its files', async () => {
		for (const file of ['token', 'namespace']) appendFileSync(join(account.directory, file), '\n');
		const proxy = { NODE_USE_ENV_PROXY: '1', HTTPS_PROXY: `http://127.0.0.1:${await freePort()}` };
		expect(await firstLine(start({ KUBECONFIG: cluster.adminConfig, ...proxy }))).toBe('127.0.0.2');
	});

	it('prefers the option kubeconfig, which needs the client', async () => {
		expect(await firstLine(start({}, cluster.adminConfig))).toContain('client, which is not installed');
	});

	it('looks in the namespace default without the file namespace', async () => {
		rmSync(join(account.directory, 'namespace'));
		expect(await firstLine(start())).toBe('127.0.0.9');
	});

	it.each(['token', 'ca.crt'])('names the missing file %s and the fix', async (file) => {
		rmSync(join(account.directory, file));
		expect(await firstLine(start())).toBe(
			`unauthorized: the service account file /var/run/secrets/kubernetes.io/serviceaccount/${file} is missing; ` +
				'set automountServiceAccountToken: true in the spec of the pod, or mount the file yourself',
		);
	});

	it('sends no token to a server with a certificate from another CA', async () => {
		writeFileSync(join(account.directory, 'ca.crt'), makeCertificate(account.directory).cert);
		expect(await firstLine(start())).toMatch(/^failed: self-signed certificate/);
		expect(cluster.api.requests).toEqual([]);
	});
});
