// What Helm does to a StatefulSet and its keys on a real API server, where rendering alone does not show it.

import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { CHART, type KubeObject } from '../interop/support/helm.ts';
import { environmentOf } from '../interop/support/image-pod.ts';
import { KubeServer } from '../interop/support/kube-server.ts';
import { describeInNamespaces } from '../netns/support/describe.ts';
import { Network } from '../netns/support/namespaces.ts';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { blockOf } from '../support/samples.ts';
import { hasTools } from '../support/tools.ts';
import { release } from './release-build.ts';

const RELEASED_CHART = join(release, 'deploy/helm/longbow');
const TEST_MS = 120_000;
const WHAT = 'upgrades of the chart on a real API server';
const present = hasTools(WHAT, 'kube-apiserver', 'etcd', 'openssl') && kubeToolsPresent(WHAT);

const GUIDE = readFileSync(new URL('../../deploy/helm/longbow/README.md', import.meta.url), 'utf8');
const STEPS_TO_NULL = /```sh\n([^`]*keep-replicas[^`]*)```/.exec(GUIDE)![1]!;
const STATE_ON_CLAIM = /```yaml\n(volumeClaimTemplates[^`]*)```/.exec(GUIDE)![1]!;
const READ_KEY = blockOf('docs/kubernetes.md', 'kubectl get secret');
const GENERATED = 'longbow-generated-key';
const KEY = Buffer.alloc(32, 'key').toString('base64');
const MODES = ['--server-side=false', '--server-side=true'];
const OVERRIDE = `--set-json 'extraEnv=[{"name":"LONGBOW_NODE_ID","value":"east-$(POD_NAME)"}]'`;
const STATEFUL = {
	embedded: true,
	command: ['tini', '--'],
	args: ['node', 'service.mts', '--name=$(POD_NAME)', '10', 'on'],
	extraEnvFrom: [{ secretRef: { name: 'store' } }, { prefix: 'STORE_', configMapRef: { name: 'store' } }],
	extraVolumeMounts: [{ name: 'data', mountPath: '/data' }],
	volumeClaimTemplates: [
		{
			metadata: { name: 'data' },
			spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
		},
	],
};
const SET_STATEFUL = `--set-json '${JSON.stringify(STATEFUL)}'`;

let network: Network;
let server: KubeServer;

/** Installs or upgrades the release, and returns the spec of its StatefulSet. */
async function apply(chart: string, ...flags: string[]): Promise<KubeObject> {
	const image = '--set image.repository=registry.example/longbow,image.tag=pinned';
	await server.sh(`helm upgrade --install longbow '${chart}' ${image} ${flags.join(' ')}`);
	return (await server.get('statefulset/longbow')).spec;
}

function firstName({ template }: KubeObject): string | undefined {
	return environmentOf(template.spec.containers[0], 'longbow-0', { address: '' }).LONGBOW_NODE_ID;
}

/** The keys that a new pod of the release would get. */
async function keysNow(): Promise<string | undefined> {
	return server.keysOf((await server.get('statefulset/longbow')).spec.template);
}

async function keysAfter(chart: string, ...flags: string[]): Promise<string | undefined> {
	return server.keysOf((await apply(chart, ...flags)).template);
}

function testUpgrades(): void {
	it.each(MODES)('%s keeps the size with replicas: null, and applies an override', async (mode) => {
		await apply(CHART, mode, '--set replicas=null');
		await server.sh('kubectl scale statefulset longbow --replicas=10');
		const upgraded = await apply(CHART, mode, '--set replicas=null', OVERRIDE);
		expect([upgraded.replicas, firstName(upgraded)]).toEqual([10, 'east-longbow-0']);
		expect(await apply(CHART, mode, '--reuse-values')).toEqual(upgraded);
	});

	it.each(MODES)('%s keeps the size after the steps of the guide from a number to none', async (mode) => {
		await apply(RELEASED_CHART, mode, '--set replicas=5');
		await server.sh(STEPS_TO_NULL);
		expect((await server.get('statefulset/longbow')).spec.replicas).toBe(5);
		await server.sh('kubectl scale statefulset longbow --replicas=10');
		expect((await apply(CHART, mode, '--reuse-values')).replicas).toBe(10);
	});

	it.each(MODES)('%s installs and keeps the values of a stateful service', async (mode) => {
		const { command, args, extraEnvFrom: envFrom, extraVolumeMounts: volumeMounts, volumeClaimTemplates } = STATEFUL;
		const installed = await apply(CHART, mode, SET_STATEFUL);
		expect(installed.template.spec.containers).toMatchObject([{ command, args, envFrom, volumeMounts }]);
		expect(installed.volumeClaimTemplates).toMatchObject(volumeClaimTemplates);
		expect(await apply(CHART, mode, '--reuse-values')).toEqual(installed);
	});

	it('cannot add a claim template', async () => {
		await apply(CHART);
		await expect(apply(CHART, SET_STATEFUL)).rejects.toThrow('updates to statefulset spec for fields other than');
	});

	it("puts the state directory on the guide's claim template, and cannot enlarge that", async () => {
		const applyWith = (size: string): Promise<KubeObject> => {
			writeFileSync(join(server.directory, 'state.yaml'), STATE_ON_CLAIM.replace('1Gi', size));
			return apply(CHART, '--values state.yaml');
		};
		const { template, volumeClaimTemplates } = await applyWith('1Gi');
		const [{ env, volumeMounts }] = template.spec.containers;
		expect(volumeMounts).toContainEqual({ name: volumeClaimTemplates[0].metadata.name, mountPath: '/data' });
		expect(env).toContainEqual({ name: 'LONGBOW_STATE_DIR', value: '/data/mesh' });
		await expect(applyWith('2Gi')).rejects.toThrow('updates to statefulset spec for fields other than');
	});

	it('keeps the names that a duplicate variable gives the members', async () => {
		const installed = await apply(RELEASED_CHART, '--server-side=false', OVERRIDE);
		expect(await apply(CHART, '--reuse-values')).toEqual(installed);
		expect(firstName(await apply(CHART, OVERRIDE))).toBe('east-longbow-0');
	});
}

function testNewReleases(): void {
	it('has a key of its own, which its notes and the manual show how to read', async () => {
		const key = await keysAfter(CHART, `--set-json 'args=["agent","--gossip-label-selector=a"]'`);
		expect(Buffer.from(key!, 'base64')).toHaveLength(32);
		expect(await server.sh(/kubectl .* get secret .*/.exec(await server.sh('helm get notes longbow'))![0])).toBe(key);
		expect(await server.sh(`${READ_KEY}cat gossip.keys`)).toBe(key);
		await server.sh(`helm uninstall longbow; kubectl delete secret ${GENERATED}`);
		expect(await keysAfter(CHART)).not.toBe(key);
	});

	it.each([
		'gossip.label=shared',
		'gossip.compat=serf',
		'extraEnv[0].name=LONGBOW_GOSSIP_KEYS,extraEnv[0].value=key',
		'extraEnvFrom[0].secretRef.name=mine',
		'args={agent,--config,mesh.yaml}',
	])('gets no key with %s, and its notes say how to set one', async (value) => {
		expect(await keysAfter(CHART, `--set '${value}'`)).toBeUndefined();
		expect(await server.sh('helm get notes longbow')).toMatch(/NOT encrypted.*gossip\.keysSecret\.name/s);
	});

	it('keeps a rotated key through upgrades, a rollback, a new StatefulSet and a new installation', async () => {
		const key = await keysAfter(CHART);
		expect(await keysAfter(CHART, '--set gossip.label=shared')).toBe(key);
		await server.sh(`kubectl patch secret ${GENERATED} --patch='{"stringData":{"keys":"${KEY}"}}'`);
		await server.sh('helm rollback longbow');
		expect(await keysNow()).toBe(KEY);
		await server.sh('kubectl delete statefulset longbow');
		expect(await keysAfter(CHART, '--reuse-values')).toBe(KEY);
		await server.sh('helm uninstall longbow');
		expect(await keysAfter(CHART)).toBe(KEY);
	});

	it('does not give a left-over key to pods that have outlived their StatefulSet', async () => {
		await server.sh(`kubectl create secret generic ${GENERATED} --from-literal=keys=${KEY}`);
		const { template } = await apply(CHART, '--set gossip.label=shared');
		const spec = {
			containers: [{ name: 'agent', image: 'pinned' }],
			serviceAccountName: template.spec.serviceAccountName,
		};
		server.write('pod.json', JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'longbow-0' }, spec }));
		await server.sh('kubectl create --filename=pod.json && kubectl delete statefulset longbow');
		const keys = await keysAfter(CHART, '--reuse-values');
		await server.sh('kubectl delete pod longbow-0 --force');
		expect(keys).toBeUndefined();
	});

	it('does not drop the encryption when its Secret is deleted', async () => {
		const installed = await apply(CHART);
		await server.sh(`kubectl delete secret ${GENERATED}`);
		expect(await apply(CHART)).toEqual(installed);
	});

	it("changes to the user's keys only if they begin with the generated one", async () => {
		const key = await keysAfter(CHART);
		await server.sh(`kubectl create secret generic other --from-literal=keys=${KEY},${key}`);
		for (const value of [`gossip.keys={${KEY}}`, 'gossip.keysSecret.name=other', 'gossip.keysSecret.name=missing'])
			await expect(apply(CHART, `--set '${value}'`)).rejects.toThrow(`with the key in the Secret ${GENERATED}`);
		const mine = `# ${KEY} is next\n${key}\n${KEY}\n`;
		server.write('ring', mine);
		await server.sh('kubectl create secret generic mine --from-file=ring');
		expect(await keysAfter(CHART, '--set gossip.keysSecret.name=mine,gossip.keysSecret.key=ring')).toBe(mine);
		expect(await keysAfter(CHART, `--set 'gossip.keys={${KEY}}'`)).toBe(KEY);
	});
}

function testInstalledReleases(): void {
	it.each([undefined, KEY])('keeps the keys %s, also beside the Secret of an uninstalled release', async (key) => {
		await server.sh(`kubectl create secret generic ${GENERATED} --from-literal=keys=left-over`);
		const values = key === undefined ? '' : `--set 'gossip.keys={${key}}'`;
		const installed = await apply(RELEASED_CHART, values);
		expect(await apply(CHART, '--reuse-values')).toEqual(installed);
		expect(await apply(CHART, values)).toEqual(installed);
		expect(await keysNow()).toBe(key);
		await server.sh('helm rollback longbow 1');
		expect(await keysNow()).toBe(key);
	});
}

describeInNamespaces('a real API server', () => {
	describe.runIf(present)('with the chart', { timeout: TEST_MS }, () => {
		beforeAll(async () => {
			network = await Network.create({ hosts: 1 });
			server = new KubeServer(network.hosts[0]!);
			symlinkSync(join(CHART, '../..'), join(server.directory, 'deploy'));
			await server.start();
		}, TEST_MS);

		afterEach(() => server.sh('helm uninstall longbow; kubectl delete secrets --all'), TEST_MS);

		afterAll(() => {
			network.close();
			server[Symbol.dispose]();
		});

		describe('helm upgrade', testUpgrades);
		describe('a new release', testNewReleases);
		describe('an installed release', testInstalledReleases);
	});
});
