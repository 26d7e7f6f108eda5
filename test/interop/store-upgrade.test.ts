// The example store with the variables of deploy/embedded, in an upgrade to a wrong gossip key or discovery.

import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { repository } from '../package/installed.ts';
import { type ExampleStore, spawnExampleStore, untilServing } from '../support/example-store.ts';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { type NameServer, startNameServer } from '../support/name-server.ts';
import { only, render } from './support/helm.ts';
import { environmentOf } from './support/image-pod.ts';

const present = kubeToolsPresent('the values of the example store');
const [RIGHT, WRONG] = [Buffer.alloc(32, 1).toString('base64'), Buffer.alloc(32, 2).toString('base64')];
const KEYS = Array.from({ length: 50 }, (_, i) => `key-${i}`);

async function startPod(name: string, key: string, seed = '', variables = {}): Promise<ExampleStore> {
	const objects = await render({ file: join(repository, 'deploy/embedded/values.yaml') });
	const [container] = only(objects, 'StatefulSet').spec.template.spec.containers;
	const store = await spawnExampleStore(repository, {
		MESH_MIN_MEMBERS: environmentOf(container, name, { address: '' }).MESH_MIN_MEMBERS,
		LONGBOW_NODE_ID: name,
		LONGBOW_GOSSIP_KEYS: key,
		LONGBOW_GOSSIP_STATIC_PEERS: seed,
		...variables,
	});
	onTestFinished(() => store.running.signal('SIGKILL'));
	return store;
}

const discoveryOf = (record: string, dns: NameServer) => ({
	LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'dns',
	LONGBOW_GOSSIP_DNS_RECORD: record,
	LONGBOW_GOSSIP_DNS_SERVERS: dns.address,
});

async function expectAllKeys({ url, readyz }: ExampleStore): Promise<void> {
	expect((await fetch(readyz)).status).toBe(200);
	for (const key of KEYS) expect(await (await fetch(`${url}/keys/${key}`)).text()).toBe(key);
}

it.runIf(present)(
	'a pod with a wrong key is not ready, so the rollout stops and no key is lost',
	{ timeout: 120_000 },
	async () => {
		const first = await startPod('longbow-0', RIGHT);
		const second = await startPod('longbow-1', RIGHT, first.seed);
		await Promise.all([first, second].map(untilServing));
		for (const key of KEYS) await fetch(`${first.url}/keys/${key}`, { method: 'PUT', body: key });

		expect(await second.running.end('SIGTERM')).toBe(0);
		const { running, readyz, url } = await startPod('longbow-1', WRONG, first.seed);
		await running.until('it warns', () => running.output.includes('waits for 2 members'), 60_000);
		expect((await fetch(readyz)).status).toBe(503);
		await expect(fetch(`${url}/ring`)).rejects.toThrow();
		await expectAllKeys(first);

		expect(await running.end('SIGTERM')).toBe(0);
		await expectAllKeys(await untilServing(await startPod('longbow-1', RIGHT, first.seed)));
	},
);

it.runIf(present)(
	'a pod whose discovery finds nothing is not ready, even with a peer',
	{ timeout: 120_000 },
	async () => {
		const dns = await startNameServer();
		onTestFinished(() => dns.close());
		const wrong = await startPod('longbow-1', RIGHT, '', discoveryOf('wrong.mesh.test', dns));
		const old = await untilServing(await startPod('longbow-0', RIGHT, wrong.seed));
		for (const key of KEYS) await fetch(`${old.url}/keys/${key}`, { method: 'PUT', body: key });
		await wrong.running.until('it waits', () => wrong.running.output.includes('the server to listen'), 60_000);
		expect((await fetch(wrong.readyz)).status).toBe(503);
		expect(await wrong.running.end('SIGTERM')).toBe(0);
		await expectAllKeys(old);
	},
);

it.runIf(present)('a pod with a peer serves while its name server fails', { timeout: 120_000 }, async () => {
	const dns = await startNameServer();
	onTestFinished(() => dns.close());
	dns.broken.set('store.mesh.test', 'SERVFAIL');
	const pod = await startPod('longbow-1', RIGHT, '', discoveryOf('store.mesh.test', dns));
	const old = await untilServing(await startPod('longbow-0', RIGHT, pod.seed));
	for (const key of KEYS) await fetch(`${old.url}/keys/${key}`, { method: 'PUT', body: key });
	await expectAllKeys(await untilServing(pod));
});

it.each(['two', '0', '1.5'])('the store rejects MESH_MIN_MEMBERS=%s before it joins', async (value) => {
	const { running } = await spawnExampleStore(repository, { MESH_MIN_MEMBERS: value });
	onTestFinished(() => running.signal('SIGKILL'));
	expect([await running.closed, running.stdout]).toEqual([1, '']);
	expect(running.stderr).toContain(`MESH_MIN_MEMBERS: "${value}" must be a whole number from 1`);
});
