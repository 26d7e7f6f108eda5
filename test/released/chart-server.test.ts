// What `helm upgrade` does to a StatefulSet on a real API server, where rendering alone does not show it.

import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { CHART, type KubeObject } from '../interop/support/helm.ts';
import { environmentOf } from '../interop/support/image-pod.ts';
import { KubeServer } from '../interop/support/kube-server.ts';
import { describeInNamespaces } from '../netns/support/describe.ts';
import { Network } from '../netns/support/namespaces.ts';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { hasTools } from '../support/tools.ts';
import { release } from './release-build.ts';

const RELEASED_CHART = join(release, 'deploy/helm/longbow');
const TEST_MS = 120_000;
const WHAT = 'upgrades of the chart on a real API server';
const present = hasTools(WHAT, 'kube-apiserver', 'etcd', 'openssl') && kubeToolsPresent(WHAT);

const GUIDE = readFileSync(new URL('../../deploy/helm/longbow/README.md', import.meta.url), 'utf8');
const STEPS_TO_NULL = /```sh\n([^`]*keep-replicas[^`]*)```/.exec(GUIDE)![1]!;
const STATE_ON_CLAIM = /```yaml\n(volumeClaimTemplates[^`]*)```/.exec(GUIDE)![1]!;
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

function testUpgrades(): void {
	beforeAll(async () => {
		network = await Network.create({ hosts: 1 });
		server = new KubeServer(network.hosts[0]!);
		symlinkSync(join(CHART, '../..'), join(server.directory, 'deploy'));
		await server.start();
	}, TEST_MS);

	afterEach(() => server.sh('helm uninstall longbow'), TEST_MS);

	afterAll(() => {
		network.close();
		server[Symbol.dispose]();
	});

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
		expect(volumeMounts).toEqual([{ name: volumeClaimTemplates[0].metadata.name, mountPath: '/data' }]);
		expect(env).toContainEqual({ name: 'LONGBOW_STATE_DIR', value: '/data/mesh' });
		await expect(applyWith('2Gi')).rejects.toThrow('updates to statefulset spec for fields other than');
	});

	it('keeps the names that a duplicate variable gives the members', async () => {
		const installed = await apply(RELEASED_CHART, '--server-side=false', OVERRIDE);
		expect(await apply(CHART, '--reuse-values')).toEqual(installed);
		expect(firstName(await apply(CHART, OVERRIDE))).toBe('east-longbow-0');
	});
}

describeInNamespaces('a real API server', () => {
	describe.runIf(present)('helm upgrade', { timeout: TEST_MS }, testUpgrades);
});
