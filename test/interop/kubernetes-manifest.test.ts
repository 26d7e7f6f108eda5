// The manifest of docs/containers.md is valid, and agrees with its commands and the program of docs/deploying.md.

import { describe, expect, it } from 'vitest';
import { DEFAULT_PORT } from '../../src/mesh/arguments/options.ts';
import { CONTAINERS_PAGE, MANIFEST, PAGE, PROGRAM } from '../support/deploying.ts';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { namesIn } from '../support/manual.ts';
import { type KubeObject, objectsOf, only } from './support/helm.ts';
import { typeProblems } from './support/helm-types.ts';

const objects = objectsOf(MANIFEST);
const { spec: deployment } = only(objects, 'Deployment');
const { metadata, spec: pod } = deployment.template;
const [container] = pod.containers;
const named = (list: readonly KubeObject[], name: string): KubeObject => list.find((each) => each.name === name);

describe('the manifest for a service that embeds the library', () => {
	it.runIf(kubeToolsPresent('the manifest of docs/containers.md'))('contains valid Kubernetes objects', () => {
		expect(objects.map((each) => typeProblems(each))).toEqual([[], [], []]);
	});

	it('has a headless Service as the seed, which also lists pods that are not ready', () => {
		expect(only(objects, 'Service', named(container.env, 'MESH_SEEDS').value).spec).toEqual({
			clusterIP: 'None',
			publishNotReadyAddresses: true,
			selector: metadata.labels,
			ports: [{ name: 'gossip', port: DEFAULT_PORT, protocol: 'UDP' }],
		});
		expect(named(container.ports, 'gossip').containerPort).toBe(DEFAULT_PORT);
		expect(deployment.selector.matchLabels).toEqual(metadata.labels);
	});

	it('sends clients only to ready pods, at the port of the program', () => {
		const { ports, ...others } = only(objects, 'Service', 'shop').spec;
		expect(others).toEqual({ selector: metadata.labels });
		expect(PROGRAM).toContain(` PORT = ${named(container.ports, ports[0].targetPort).containerPort} `);
	});

	it('sets every variable that the program requires, and none that it ignores', () => {
		const set = container.env.map(({ name }: KubeObject) => name);
		const required = namesIn(PROGRAM, /'(\w+) is not set'/g);
		expect(required).toHaveLength(3);
		expect(set).toEqual(expect.arrayContaining(required));
		expect(namesIn(PROGRAM, /\b(MESH_\w+)/g)).toEqual(expect.arrayContaining(set));
	});

	it('takes the key from the Secret that the page creates, and starts the file that docs/deploying.md names', () => {
		const { name, key } = named(container.env, 'MESH_KEYS').valueFrom.secretKeyRef;
		expect(CONTAINERS_PAGE).toContain(`kubectl create secret generic ${name} --from-file=${key}=mesh.key\n`);
		expect(PAGE).toContain(`$(cat mesh.key) ${container.args.join(' ')}\n`);
	});

	it('keeps the init process of the image', () => {
		expect(container.command).toBeUndefined();
	});

	it.each([
		['startupProbe', 'response.end()'],
		['livenessProbe', 'response.end()'],
		['readinessProbe', 'response.writeHead(mesh.readiness.ready'],
	])('has a %s that the program answers with %s', (probe, answer) => {
		const { path, port } = container[probe].httpGet;
		expect(port).toBe('http');
		expect(PROGRAM).toContain(`if (url === '${path}') return ${answer}`);
	});

	it('allows for the longest shutdown, and stops an old pod only after its replacement is ready', () => {
		const shutdownS = 20 + 3 + 7;
		expect(pod.terminationGracePeriodSeconds).toBeGreaterThanOrEqual(shutdownS);
		expect(deployment.minReadySeconds).toBeGreaterThanOrEqual(shutdownS);
		expect(deployment.strategy.rollingUpdate).toEqual({ maxSurge: 1, maxUnavailable: 0 });
	});
});
