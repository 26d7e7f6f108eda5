// The chart with `embedded: true`, and the values of deploy/embedded.

import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { read } from '../support/manual.ts';
import { CHART, helm, type KubeObject, objectsOf, only, render, renderText } from './support/helm.ts';
import { typeProblems } from './support/helm-types.ts';
import { restrictedProblems } from './support/pod-security.ts';

const file = join(CHART, '../../embedded/values.yaml');

describe.runIf(kubeToolsPresent('the chart of an embedded service'))('with embedded', () => {
	it("runs the user's image behind a Service for its port, without a hook", async () => {
		const objects = await render({ file, values: { ports: { data: 8080 } } });
		const { metadata, spec } = only(objects, 'StatefulSet').spec.template;
		const [container] = spec.containers;
		expect(container.image).toBe('registry.example/store:1');
		expect(container.env).toContainEqual({ name: 'PORT', value: '8080' });
		expect(container.ports).toContainEqual({ name: 'data', containerPort: 8080, protocol: 'TCP' });
		expect(container.lifecycle).toBeUndefined();
		const { selector, ...service } = only(objects, 'Service', 'longbow-data').spec;
		expect(metadata.labels).toMatchObject(selector);
		expect(service).toEqual({ ports: [{ name: 'data', port: 8080, targetPort: 'data', protocol: 'TCP' }] });
		expect(only(objects, 'Pod').spec.containers[0].command[0]).toBe('node');
		expect([...restrictedProblems(spec), ...objects.flatMap((each) => typeProblems(each) ?? [])]).toEqual([]);
	});

	it.each([
		[{}, 30],
		[{ terminationGracePeriodSeconds: 120 }, 120],
	])('and %o, a pod has %i s to stop', async (values, seconds) => {
		const { spec } = only(await render({ values: { embedded: true, ...values } }), 'StatefulSet').spec.template;
		expect(spec.terminationGracePeriodSeconds).toBe(seconds);
	});

	it('the example store has the grace period that its closeMs needs', async () => {
		const closeSeconds = Number(/closeMs: (\d+)_000/.exec(read('examples/longbow-store.ts'))![1]);
		const { spec } = only(await render({ file }), 'StatefulSet').spec.template;
		expect(spec.terminationGracePeriodSeconds).toBe(30 + (closeSeconds - 3));
	});

	it('the example store runs under the init process of its image', async () => {
		const { spec } = only(await render({ file }), 'StatefulSet').spec.template;
		expect(spec.containers[0].command).toBeUndefined();
		expect(read('deploy/embedded/Dockerfile')).toContain('\nENTRYPOINT ["tini", "--"]\n');
	});

	it('the example store keeps its minimum beside a variable that is added as its README advises', async () => {
		const extraEnv = [
			{ name: 'MESH_MIN_MEMBERS', value: '2' },
			{ name: 'REGION', value: 'east' },
		];
		const flags = ['--values', file, '--set', 'extraEnv[1].name=REGION,extraEnv[1].value=east'];
		const fromFlags = objectsOf(await helm(['template', 'longbow', CHART, ...flags]));
		const fromValues = await render({ file, values: { extraEnv } });
		for (const objects of [fromFlags, fromValues])
			expect(only(objects, 'StatefulSet').spec.template.spec.containers[0].env).toEqual(
				expect.arrayContaining(extraEnv),
			);
	});

	it('rejects a health check, with which no pod would start', async () => {
		await expect(render({ file, values: { healthCheck: { tcp: '3000' } } })).rejects.toThrow('mesh.setWeight(0)');
	});

	it('does not give the command of the service to the pod of `helm test`', async () => {
		const values = { command: ['tini', '--'], args: ['node', 'other.mts'] };
		expect(only(await render({ file, values }), 'Pod')).toEqual(only(await render({ file }), 'Pod'));
	});

	it('absent, as after an upgrade with --reuse-values, renders the defaults', async () => {
		const values = { embedded: null, command: null, args: null, extraEnvFrom: null, volumeClaimTemplates: null };
		expect(await renderText({ values })).toBe(await renderText());
	});
});

describe.runIf(kubeToolsPresent('the policy of an embedded service'))('a restricted data port', () => {
	const gateway = { podSelector: { matchLabels: { role: 'gateway' } } };
	const members = { podSelector: { matchLabels: { 'app.kubernetes.io/name': 'longbow' } } };
	const elsewhere = { ...members, namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'old' } } };
	const network = { ipBlock: { cidr: '10.0.0.0/8' } };
	const networkPolicy = { data: { from: [gateway] }, egress: { enabled: true } };
	const hasDataPort = ({ ports }: KubeObject): boolean => ports.some(({ port }: KubeObject) => port === 8080);

	it.each([
		['is open between members', {}, [members, gateway], [members]],
		[
			'is open to the members in the namespace of the discovery',
			{ gossip: { discovery: { namespace: 'old' } } },
			[members, elsewhere, gateway],
			[members, elsewhere],
		],
		[
			'does not admit further gossip peers',
			{ networkPolicy: { ...networkPolicy, gossip: { from: [network] } } },
			[members, gateway],
			[members, network],
		],
		['stays closed if it is disabled', { networkPolicy: { ...networkPolicy, data: { enabled: false } } }, [], []],
		['admits only its clients without gossip', { gossip: { enabled: false } }, [gateway], []],
		['admits only its clients without embedded', { embedded: false }, [gateway], []],
	])('%s', async (_, overrides, sources, destinations) => {
		const values = { ports: { data: 8080 }, networkPolicy, ...overrides };
		const { ingress, egress } = only(await render({ file, values }), 'NetworkPolicy').spec;
		expect(ingress.filter(hasDataPort).flatMap(({ from }: KubeObject) => from)).toEqual(sources);
		expect(egress.filter(hasDataPort).flatMap(({ to }: KubeObject) => to)).toEqual(destinations);
	});
});
