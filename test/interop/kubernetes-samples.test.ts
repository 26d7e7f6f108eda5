// Runs the blocks of docs/kubernetes.md and the kubectl lines of docs/troubleshooting.md against a real API server.

import { randomBytes } from 'node:crypto';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { describeInNamespaces } from '../netns/support/describe.ts';
import { Network } from '../netns/support/namespaces.ts';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { blockOf } from '../support/samples.ts';
import { hasTools } from '../support/tools.ts';
import { CHART, type KubeObject } from './support/helm.ts';
import { KubeServer } from './support/kube-server.ts';

const WHAT = 'the commands of docs/kubernetes.md';
const present = hasTools(WHAT, 'kube-apiserver', 'etcd') && kubeToolsPresent(WHAT);
const NEEDS_DOCKER_OR_KUBELET = /^(docker build|helm test|kubectl exec|kubectl logs) .*\n/gm;
const INSTALL = blockOf('docs/kubernetes.md', 'docker build');

let network: Network;
let server: KubeServer;

const sh = (block: string): Promise<string> => server.sh(block.replace(NEEDS_DOCKER_OR_KUBELET, ''));
const template = async (): Promise<KubeObject> => (await server.get('statefulset/longbow')).spec.template;

/** Registers a kind of the Prometheus Operator, without its schema. */
async function define(kind: string): Promise<void> {
	const [group, plural] = ['monitoring.coreos.com', `${kind.toLowerCase()}s`];
	const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
	const versions = [{ name: 'v1', served: true, storage: true, schema }];
	const definition = {
		apiVersion: 'apiextensions.k8s.io/v1',
		kind: 'CustomResourceDefinition',
		metadata: { name: `${plural}.${group}` },
		spec: { group, scope: 'Namespaced', names: { kind, plural }, versions },
	};
	await server.sh('kubectl create --filename=-', JSON.stringify(definition));
	await expect.poll(() => server.sh(`kubectl get ${plural}`), { timeout: 20_000 }).toBe('');
}

function testInstallations(): void {
	it('install the image that they build, with an account that may list pods', async () => {
		await sh(INSTALL);
		expect(INSTALL).toContain(`docker build -t ${(await template()).spec.containers[0].image} `);
		await expect.poll(() => sh(blockOf('docs/troubleshooting.md', 'can-i')), { timeout: 20_000 }).toBe('yes\n');
	});

	it("install the user's key", async () => {
		const keys = `${randomBytes(32).toString('base64')}\n`;
		server.write('gossip.keys', keys);
		await sh(blockOf('docs/kubernetes.md', 'mesh-keys'));
		expect(await server.keysOf(await template())).toBe(keys);
	});

	it('leave the number of pods to an autoscaler', async () => {
		await sh(blockOf('docs/kubernetes.md', 'kubectl autoscale'));
		const scaleTargetRef = { kind: 'StatefulSet', name: 'longbow' };
		expect((await server.get('hpa/longbow')).spec).toMatchObject({ minReplicas: 3, maxReplicas: 24, scaleTargetRef });
		expect((await server.get('statefulset/longbow')).spec.replicas).toBe(1);
	});

	it('put a service beside the agent', async () => {
		await sh(blockOf('docs/kubernetes.md', 'service.values.yaml'));
		expect((await template()).spec.containers[1]).toMatchObject({
			image: 'registry.example/service',
			readinessProbe: { httpGet: { path: '/readyz?owner=true' } },
		});
	});
}

function testUpgrades(): void {
	it('admit a network to the status', async () => {
		await sh(INSTALL + blockOf('docs/kubernetes.md', 'statusCidrs'));
		expect((await template()).spec.containers[0].env).toContainEqual({
			name: 'LONGBOW_STATUS_CIDRS',
			value: '10.42.0.0/16',
		});
	});

	it('restrict the three ports and egress', async () => {
		server.write('policy.yaml', blockOf('docs/kubernetes.md', 'networkPolicy:'));
		await sh(`${INSTALL}helm upgrade longbow deploy/helm/longbow --reuse-values --values policy.yaml`);
		const { policyTypes, ingress } = (await server.get('networkpolicy/longbow-gossip')).spec;
		const ruleFor = (port: number) => ingress.find(({ ports }: KubeObject) => ports[0].port === port);
		expect(JSON.stringify(ruleFor(3001).from)).toContain('"role":"operator"');
		expect(JSON.stringify(ruleFor(9090).from)).toContain('"kubernetes.io/metadata.name":"monitoring"');
		expect([ruleFor(3000), policyTypes]).toEqual([undefined, ['Ingress', 'Egress']]);
	});

	it('create a ServiceMonitor and the alerts', async () => {
		await Promise.all(['ServiceMonitor', 'PrometheusRule'].map(define));
		await sh(INSTALL + blockOf('docs/kubernetes.md', 'serviceMonitor'));
		const { items } = await server.get('servicemonitors,prometheusrules --selector=release=prometheus');
		expect(items).toMatchObject([{ kind: 'ServiceMonitor' }, { kind: 'PrometheusRule' }]);
	});
}

describeInNamespaces('a real API server', () => {
	describe.runIf(present)('with the commands of the manual', () => {
		beforeAll(async () => {
			network = await Network.create({ hosts: 1 });
			server = new KubeServer(network.hosts[0]!);
			symlinkSync(join(CHART, '../..'), join(server.directory, 'deploy'));
			await server.start();
		});

		afterEach(() => server.sh('helm uninstall longbow; kubectl delete secrets,hpa --all'));

		afterAll(() => {
			network.close();
			server[Symbol.dispose]();
		});

		describe('installations', testInstallations);
		describe('upgrades', testUpgrades);
	});
});
