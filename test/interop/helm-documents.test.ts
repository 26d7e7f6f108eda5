// The files that accompany the chart: its README, the plain manifests, alerts and dashboards.

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { kubeToolsPresent, toolPath } from '../support/kube-tools.ts';
import { CHART, helm, type KubeObject, objectsOf, only, render } from './support/helm.ts';
import { typeProblems } from './support/helm-types.ts';
import { restrictedProblems } from './support/pod-security.ts';

const DEPLOY = fileURLToPath(new URL('../../deploy', import.meta.url));
const POD_LABELS = { 'app.kubernetes.io/name': 'longbow' };
const present = kubeToolsPresent('the plain manifests');
const read = (...path: readonly string[]): string => readFileSync(join(...path), 'utf8');

/** The leaf values. Free-form maps and lists count as leaves. */
function leaves(values: object, prefix = ''): readonly (readonly [path: string, value: unknown])[] {
	return Object.entries(values).flatMap(([key, value]) => {
		const path = `${prefix}${key}`;
		return GROUPS.has(path) ? leaves(value, `${path}.`) : [[path, value] as const];
	});
}

/** Paths of the schema objects that allow no additional properties. */
const GROUPS = closedObjects(JSON.parse(read(CHART, 'values.schema.json')), '');

// biome-ignore lint/suspicious/noExplicitAny: a JSON schema
function closedObjects(schema: any, path: string, root = schema): Set<string> {
	const { $ref } = schema;
	const target = $ref ? root.definitions[$ref.split('/').at(-1)] : schema;
	if (!target.properties || target.additionalProperties !== false) return new Set();
	const inner = Object.entries(target.properties).flatMap(([key, each]) => [
		...closedObjects(each, path === '' ? key : `${path}.${key}`, root),
	]);
	return new Set([...(path === '' ? [] : [path]), ...inner]);
}

describe('the documentation of the chart', () => {
	it('lists every value with its default, and no other', () => {
		const rows = [
			...read(CHART, 'README.md').matchAll(/^\| `([\w.]+)` \| (?:`(.+?)`|\[values\.yaml\]\(values\.yaml\)) \|/gm),
		];
		const inFull = (value: unknown): boolean => JSON.stringify(value).length <= 70;
		const listed = rows.map(([, path, value]) => [path, value === undefined ? 'see values.yaml' : parse(value)]);
		const values = leaves(parse(read(CHART, 'values.yaml')));
		expect(listed).toEqual(values.map(([path, value]) => [path, inFull(value) ? value : 'see values.yaml']));
	});

	it('has a schema that covers every value', () => {
		const schema = JSON.parse(read(CHART, 'values.schema.json'));
		const others = ['global', 'enabled', 'replicaCount']; // those of a parent chart, and the original Longbow's name of `replicas`
		expect(Object.keys(schema.properties).filter((key) => !others.includes(key))).toEqual(
			Object.keys(parse(read(CHART, 'values.yaml'))),
		);
	});

	it('names the version of the package', () => {
		const { version } = JSON.parse(read(DEPLOY, '../package.json'));
		expect(parse(read(CHART, 'Chart.yaml')).appVersion).toBe(version);
	});
});

describe.runIf(present)('the plain manifests', () => {
	const built = (): readonly KubeObject[] => {
		const { status, stdout, stderr } = spawnSync(toolPath('kubectl'), ['kustomize', join(DEPLOY, 'kubernetes')], {
			encoding: 'utf8',
		});
		expect(status, stderr).toBe(0);
		return objectsOf(stdout);
	};

	it('build with kustomize and are valid Kubernetes objects', () => {
		const objects = built();
		expect(objects.map(({ kind }) => kind).sort()).toEqual(
			['NetworkPolicy', 'Role', 'RoleBinding', 'Service', 'ServiceAccount', 'StatefulSet'].sort(),
		);
		for (const object of objects) expect(typeProblems(object)).toEqual([]);
	});

	it('define a minimal StatefulSet of three pods and its headless Service', () => {
		const objects = built();
		const { spec } = only(objects, 'StatefulSet');
		expect(spec).toMatchObject({ serviceName: 'longbow', replicas: 3, selector: { matchLabels: POD_LABELS } });
		expect(spec.template.metadata.labels).toEqual(POD_LABELS);
		expect(spec.template.spec.containers).toEqual([
			{
				name: 'longbow',
				// No registry can have that name (RFC 2606), so nothing is pulled by accident.
				image: 'registry.invalid/longbow-mesh',
				env: [
					{ name: 'LONGBOW_GOSSIP_ENABLED', value: 'true' },
					{ name: 'LONGBOW_GOSSIP_PORT', value: '7946' },
					{ name: 'LONGBOW_GOSSIP_DISCOVERY_PROVIDER', value: 'k8s' },
				],
				ports: [{ name: 'gossip', containerPort: 7946, protocol: 'UDP' }],
				securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
			},
		]);
		expect(only(objects, 'Service').spec).toEqual({
			clusterIP: 'None',
			selector: POD_LABELS,
			ports: [{ name: 'gossip', port: 7946, protocol: 'UDP' }],
		});
	});

	it('are accepted in a namespace with the security profile "restricted"', () => {
		expect(restrictedProblems(only(built(), 'StatefulSet').spec.template.spec)).toEqual([]);
	});

	it('allow port 7946 over UDP and TCP only between the pods', () => {
		expect(only(built(), 'NetworkPolicy').spec).toEqual({
			podSelector: { matchLabels: POD_LABELS },
			ingress: [
				{
					from: [{ podSelector: { matchLabels: POD_LABELS } }],
					ports: [
						{ protocol: 'UDP', port: 7946 },
						{ protocol: 'TCP', port: 7946 },
					],
				},
			],
		});
	});

	it('let only their own pods read the pods of the namespace, as the k8s provider requires', () => {
		const objects = built();
		expect(only(objects, 'Role').rules[0]).toEqual({
			apiGroups: [''],
			resources: ['pods'],
			verbs: ['get', 'list', 'watch'],
		});
		expect(only(objects, 'ServiceAccount').metadata.name).toBe('longbow');
		expect(only(objects, 'RoleBinding').subjects).toEqual([{ kind: 'ServiceAccount', name: 'longbow' }]);
		expect(only(objects, 'StatefulSet').spec.template.spec.serviceAccountName).toBe('longbow');
	});
});

describe('monitoring', () => {
	const originals = {
		'rules.yml': join(DEPLOY, 'prometheus/rules.yml'),
		'longbow-mesh.json': join(DEPLOY, 'grafana/longbow-mesh.json'),
	};

	it.runIf(present)('the packaged chart contains the alerts and the dashboard', async () => {
		const directory = mkdtempSync(join(tmpdir(), 'longbow-chart-'));
		try {
			await helm(['package', CHART, '--destination', directory]);
			const [archive = ''] = readdirSync(directory);
			expect(spawnSync('tar', ['xzf', archive], { cwd: directory }).status).toBe(0);
			const files = join(directory, 'longbow/files');
			expect(readdirSync(files).sort()).toEqual(Object.keys(originals).sort());
			for (const [name, original] of Object.entries(originals)) expect(read(files, name)).toBe(read(original));
		} finally {
			rmSync(directory, { recursive: true, force: true });
		}
	});

	it.runIf(present)('the PrometheusRule contains the built-in alerts and the configured groups', async () => {
		const groups = [{ name: 'ours', rules: [] }];
		const objects = await render({ values: { prometheusRule: { enabled: true, groups } } });
		expect(only(objects, 'PrometheusRule').spec.groups).toEqual([
			...parse(read(originals['rules.yml'])).groups,
			...groups,
		]);
	});

	it.runIf(present)('the ServiceMonitor selects only the metrics Service', async () => {
		const objects = await render({ values: { serviceMonitor: { enabled: true } } });
		const { selector, endpoints } = only(objects, 'ServiceMonitor').spec;
		const selected = objects.filter(
			({ kind, metadata }) =>
				kind === 'Service' &&
				Object.entries(selector.matchLabels).every(([name, value]) => metadata.labels[name] === value),
		);
		expect(selected.map(({ metadata }) => metadata.name)).toEqual(['longbow-metrics']);
		expect(selected[0].spec.ports[0].name).toBe(endpoints[0].port);
	});

	it.runIf(present)('the dashboard ConfigMap contains the JSON unchanged', async () => {
		const json = '{"title":"{{instance}}"}';
		const objects = await render({ values: { dashboard: { enabled: true, json } } });
		expect(only(objects, 'ConfigMap').data).toEqual({ 'longbow-mesh.json': json });
		expect(only(objects, 'ConfigMap').metadata.labels).toMatchObject({ grafana_dashboard: '1' });
	});
});
