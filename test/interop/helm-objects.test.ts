// Consistency of the chart's objects: selectors, names, network policy and permissions.

import { describe, expect, it } from 'vitest';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { type KubeObject, only, type Release, render } from './support/helm.ts';
import { labelSelector } from './support/kube-selectors.ts';

const present = kubeToolsPresent('how the objects of the Helm chart fit together');
const BLUE: Release = { name: 'blue', namespace: 'prod' };
const RELEASES: readonly Release[] = [
	{},
	BLUE,
	{ ...BLUE, values: { fullnameOverride: 'mesh', commonLabels: { a: 'b' } } },
];
const POD_LABELS = { 'app.kubernetes.io/name': 'longbow' };

/** Whether a selector's labels are all among those of a pod. */
function selects(selector: Record<string, string>, { metadata }: KubeObject): boolean {
	return Object.entries(selector).every(([name, value]) => metadata.labels[name] === value);
}

function podOf(objects: readonly KubeObject[]): KubeObject {
	return only(objects, 'StatefulSet').spec.template;
}

/** The SRV names that cluster DNS creates for a headless Service. */
function srvNames({ metadata, spec }: KubeObject, domain = 'cluster.local'): string[] {
	return spec.ports.map(
		({ name, protocol }: KubeObject) =>
			`_${name}._${protocol.toLowerCase()}.${metadata.name}.${metadata.namespace}.svc.${domain}`,
	);
}

function variable(objects: readonly KubeObject[], name: string): string {
	return podOf(objects).spec.containers[0].env.find((each: KubeObject) => each.name === name)?.value;
}

describe.runIf(present).each(RELEASES)('the objects of %j', (release) => {
	it('every Service, policy and budget selects the pods of the StatefulSet, and not the pod of helm test', async () => {
		const objects = await render(release);
		const pod = podOf(objects);
		const testPod = only(objects, 'Pod');
		const policy = only(objects, 'NetworkPolicy').spec;
		const selectors = [
			...objects.filter(({ kind }) => kind === 'Service').map(({ spec }) => spec.selector),
			only(objects, 'StatefulSet').spec.selector.matchLabels,
			only(objects, 'PodDisruptionBudget').spec.selector.matchLabels,
			policy.podSelector.matchLabels,
			policy.ingress[0].from[0].podSelector.matchLabels,
			...pod.spec.topologySpreadConstraints.map(({ labelSelector }: KubeObject) => labelSelector.matchLabels),
		];
		expect(selectors).toHaveLength(9);
		for (const selector of selectors) {
			expect(selects(selector, pod)).toBe(true);
			expect(selects(selector, testPod)).toBe(false);
		}
	});

	it('the StatefulSet uses the headless Service, which publishes pods before they are ready', async () => {
		const objects = await render(release);
		const { spec, metadata } = only(objects, 'StatefulSet');
		const headless = only(objects, 'Service', spec.serviceName).spec;
		expect(metadata.name).toBe(spec.serviceName);
		expect(headless).toMatchObject({ clusterIP: 'None', publishNotReadyAddresses: true });
		expect(spec.podManagementPolicy).toBe('Parallel');
	});

	it('the default dnsRecord is an SRV name of the headless Service', async () => {
		const objects = await render(release);
		const headless = only(objects, 'Service', only(objects, 'StatefulSet').spec.serviceName);
		expect(srvNames(headless)[0]).toBe(variable(objects, 'LONGBOW_GOSSIP_DNS_RECORD'));
	});

	it('the default selector of provider k8s finds the pods of this release only', async () => {
		const objects = await render(release);
		const isPeer = labelSelector(variable(objects, 'LONGBOW_GOSSIP_LABEL_SELECTOR')!);
		expect(isPeer(podOf(objects))).toBe(true);
		expect(isPeer(podOf(await render({ name: 'other' })))).toBe(false);
		expect(selects(POD_LABELS, podOf(objects))).toBe(true);
	});

	it('every Service and probe refers to a named container port', async () => {
		const objects = await render(release);
		const [container] = podOf(objects).spec.containers;
		const ports = new Map(container.ports.map((port: KubeObject) => [port.name, port]));
		for (const { spec } of objects.filter(({ kind }) => kind === 'Service')) {
			for (const { name, port, protocol, targetPort = name } of spec.ports) {
				expect(ports.get(targetPort)).toEqual({ name: targetPort, containerPort: port, protocol });
			}
		}
		for (const probe of ['livenessProbe', 'readinessProbe', 'startupProbe']) {
			expect(ports.has(container[probe].httpGet.port)).toBe(true);
		}
	});

	it('the helm test pod queries the metrics Service', async () => {
		const objects = await render(release);
		const { args } = only(objects, 'Pod').spec.containers[0];
		const { hostname, port } = new URL(args[0]);
		expect(only(objects, 'Service', hostname).spec.ports).toMatchObject([{ name: 'metrics', port: Number(port) }]);
	});

	it('names and labels are valid in Kubernetes', async () => {
		for (const { metadata } of await render(release)) {
			expect(metadata.name).toMatch(/^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$/);
			expect(metadata.namespace).toBe(release.namespace ?? 'default');
			for (const value of Object.values(metadata.labels))
				expect(value).toMatch(/^[A-Za-z0-9]([-\w.]{0,61}[A-Za-z0-9])?$/);
		}
	});
});

describe.runIf(present)('the NetworkPolicy', () => {
	const ports = (rule: KubeObject): string[] =>
		rule.ports.map(({ protocol, port }: KubeObject) => `${protocol} ${port}`);

	it('lets the members reach each other on 7946/UDP', async () => {
		const { ingress, policyTypes } = only(await render(BLUE), 'NetworkPolicy').spec;
		expect(ingress[0]).toEqual({
			from: [{ podSelector: { matchLabels: POD_LABELS } }],
			ports: [{ protocol: 'UDP', port: 7946 }],
		});
		expect(policyTypes).toEqual(['Ingress']);
	});

	it('opens TCP 7946 to the same pods only when streams are on, and follows the port', async () => {
		const opened = async (gossip: object): Promise<string[]> =>
			only(await render({ values: { gossip } }), 'NetworkPolicy').spec.ingress.flatMap(ports);
		expect(await opened({})).toEqual(['UDP 7946', 'TCP 7946', 'TCP 3001', 'TCP 9090', 'TCP 3000']);
		expect(await opened({ streams: false, port: 8000 })).toEqual(['UDP 8000', 'TCP 3001', 'TCP 9090', 'TCP 3000']);
		expect(await opened({ enabled: false })).toEqual(['TCP 3001', 'TCP 9090', 'TCP 3000']);
	});

	it('opens other ports to the configured peers, and the status API always to members', async () => {
		const operators = [{ podSelector: { matchLabels: { role: 'operator' } } }];
		const portRules = { meta: { from: operators }, metrics: { from: operators }, data: { enabled: false } };
		const objects = await render({ ...BLUE, values: { networkPolicy: portRules } });
		const [, , meta, metrics, ...more] = only(objects, 'NetworkPolicy').spec.ingress;
		expect(more).toEqual([]);
		expect(metrics.from.slice(1)).toEqual(operators);
		const [own, ...others] = meta.from.map(({ podSelector }: KubeObject) => podSelector.matchLabels);
		expect(selects(own, podOf(objects))).toBe(true);
		expect(others).toEqual([{ role: 'operator' }]);
	});

	it.each([
		[{ from: [{ podSelector: { matchLabels: { role: 'operator' } } }] }, 2],
		[{ enabled: false }, 1],
	])('opens the metrics to the pod of helm test with %j', async (metrics, peers) => {
		const objects = await render({ values: { networkPolicy: { metrics } } });
		const { ingress } = only(objects, 'NetworkPolicy').spec;
		const { from } = ingress.find((rule: KubeObject) => ports(rule).includes('TCP 9090'));
		expect(from).toHaveLength(peers);
		expect(selects(from[0].podSelector.matchLabels, only(objects, 'Pod'))).toBe(true);
	});

	it('restricts egress to peers, DNS and, with the k8s provider, the API server', async () => {
		const networkPolicy = { egress: { enabled: true } };
		const egress = async (provider: string): Promise<KubeObject> =>
			only(await render({ values: { networkPolicy, gossip: { discovery: { provider } } } }), 'NetworkPolicy').spec;
		const { policyTypes, egress: rules } = await egress('static,k8s');
		expect(policyTypes).toEqual(['Ingress', 'Egress']);
		expect(rules.map(ports)).toEqual([
			['UDP 7946', 'TCP 7946', 'TCP 3001'],
			['UDP 53', 'TCP 53'],
			['TCP 443', 'TCP 6443'],
		]);
		expect(rules[0].to).toEqual([{ podSelector: { matchLabels: POD_LABELS } }]);
		expect((await egress('dns')).egress).toHaveLength(2);
	});

	it('admits peers of another namespace when discovery looks there', async () => {
		const values = { gossip: { discovery: { namespace: 'elsewhere' } }, networkPolicy: { egress: { enabled: true } } };
		const { ingress, egress } = only(await render({ ...BLUE, values }), 'NetworkPolicy').spec;
		const theirs = {
			namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'elsewhere' } },
			podSelector: { matchLabels: POD_LABELS },
		};
		expect(ingress[2]).toMatchObject({ from: [theirs] });
		expect(egress[0].to).toContainEqual(theirs);
	});
});

describe.runIf(present)('access to the API server', () => {
	it('is limited to reading pods, and granted only with the k8s provider', async () => {
		const objects = await render(BLUE);
		const account = only(objects, 'ServiceAccount').metadata;
		const binding = only(objects, 'RoleBinding');
		expect(only(objects, 'Role').rules).toEqual([
			{ apiGroups: [''], resources: ['pods'], verbs: ['get', 'list', 'watch'] },
		]);
		expect(binding.subjects).toEqual([{ kind: 'ServiceAccount', name: account.name, namespace: account.namespace }]);
		expect(binding.roleRef.name).toBe(only(objects, 'Role').metadata.name);
		expect(podOf(objects).spec).toMatchObject({ serviceAccountName: account.name, automountServiceAccountToken: true });
		for (const gossip of [
			{ discovery: { provider: 'dns' } },
			{ discovery: { provider: 'static' } },
			{ enabled: false },
		]) {
			const without = await render({ values: { gossip } });
			expect(without.filter(({ kind }) => /^(ServiceAccount|Role|RoleBinding)$/.test(kind))).toEqual([]);
			expect(podOf(without).spec).toMatchObject({ serviceAccountName: 'default', automountServiceAccountToken: false });
		}
	});

	it('uses the configured or annotated service account with any provider', async () => {
		const annotations = { 'eks.amazonaws.com/role-arn': 'arn:aws:iam::1:role/mesh' };
		for (const gossip of [{ discovery: { provider: 'dns' } }, { discovery: { provider: 'k8s' } }, { enabled: false }]) {
			const named = await render({ values: { gossip, serviceAccount: { name: 'app' } } });
			expect(only(named, 'ServiceAccount').metadata.name).toBe('app');
			expect(podOf(named).spec.serviceAccountName).toBe('app');
			const annotated = await render({ values: { gossip, serviceAccount: { annotations } } });
			expect(only(annotated, 'ServiceAccount').metadata).toMatchObject({ name: 'longbow', annotations });
			expect(podOf(annotated).spec.serviceAccountName).toBe('longbow');
			const given = await render({ values: { gossip, serviceAccount: { create: false, name: 'app' } } });
			expect(given.filter(({ kind }) => kind === 'ServiceAccount')).toEqual([]);
			expect(podOf(given).spec.serviceAccountName).toBe('app');
		}
	});

	it('is granted in the discovery namespace, under a name that identifies the release', async () => {
		const objects = await render({ ...BLUE, values: { gossip: { discovery: { namespace: 'elsewhere' } } } });
		for (const kind of ['Role', 'RoleBinding']) {
			expect(only(objects, kind).metadata).toMatchObject({ namespace: 'elsewhere', name: 'prod-blue-longbow' });
		}
		expect(only(objects, 'RoleBinding').subjects[0].namespace).toBe('prod');
	});
});

describe.runIf(present)('the pod', () => {
	it('leaves in its preStop hook, within the grace period', async () => {
		const { spec } = podOf(await render());
		expect(spec.containers[0].lifecycle.preStop.exec.command.slice(0, 3)).toEqual(['longbow-mesh', 'leave', '--yes']);
		expect(spec.terminationGracePeriodSeconds).toBeGreaterThan(5); // leaving takes 3 s at most, the command a second
	});

	it('runs as non-root, read-only and without capabilities', async () => {
		for (const { spec } of [podOf(await render()), only(await render(), 'Pod')]) {
			expect(spec.securityContext).toMatchObject({ runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } });
			expect(spec.containers[0].securityContext).toEqual({
				allowPrivilegeEscalation: false,
				readOnlyRootFilesystem: true,
				capabilities: { drop: ['ALL'] },
			});
		}
	});

	it('disables service links, whose variables could collide with ours', async () => {
		expect(podOf(await render()).spec.enableServiceLinks).toBe(false);
	});

	it('follows replicas and podManagementPolicy', async () => {
		const single = only(await render({ values: { replicas: 1 } }), 'StatefulSet').spec;
		expect(single).toMatchObject({ replicas: 1, podManagementPolicy: 'Parallel' });
		const ordered = only(await render({ values: { podManagementPolicy: 'OrderedReady' } }), 'StatefulSet').spec;
		expect(ordered).toMatchObject({ replicas: 3, podManagementPolicy: 'OrderedReady' });
	});

	it('keeps an explicit selector in a spread constraint', async () => {
		const own = {
			maxSkew: 1,
			topologyKey: 'rack',
			whenUnsatisfiable: 'DoNotSchedule',
			labelSelector: { matchLabels: { a: 'b' } },
		};
		const { spec } = podOf(await render({ values: { topologySpreadConstraints: [own] } }));
		expect(spec.topologySpreadConstraints).toEqual([own]);
	});
});
