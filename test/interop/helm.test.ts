// Lints the chart and compares its output with golden files (`npx vitest run … -u` updates them).

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { CHART, helm, only, type Release, render, renderNotes, renderText } from './support/helm.ts';
import { typeProblems } from './support/helm-types.ts';
import { restrictedProblems } from './support/pod-security.ts';

const DIRECTORY = fileURLToPath(new URL('../golden/helm', import.meta.url));
const SETS = readdirSync(DIRECTORY).flatMap((file) => /^(.+)\.values\.yaml$/.exec(file)?.[1] ?? []);
/** These sets use the default release name and namespace; all others use custom ones. */
const PLAIN_RELEASE = ['defaults', 'single', 'ordered'];
const present = kubeToolsPresent('the Helm chart');

function release(set: string): Release {
	const place = PLAIN_RELEASE.includes(set) ? {} : { name: 'blue', namespace: 'prod' };
	return { ...place, file: join(DIRECTORY, `${set}.values.yaml`) };
}

describe.runIf(present)('the chart', () => {
	it('passes helm lint --strict with every set of values', async () => {
		expect(SETS.length).toBeGreaterThanOrEqual(8);
		const files = SETS.map((set) => join(DIRECTORY, `${set}.values.yaml`));
		await Promise.all(files.map((file) => helm(['lint', '--strict', '--quiet', CHART, '--values', file])));
	});

	it('fails `helm lint` for a probe with a handler', async () => {
		await expect(helm(['lint', CHART, '--set', 'readinessProbe.httpGet.path=/'])).rejects.toThrow('1 chart(s) failed');
	});

	it.each(SETS)('renders %s to match its golden file', async (set) => {
		const { version } = parse(readFileSync(join(CHART, 'Chart.yaml'), 'utf8'));
		const withoutVersion = (await renderText(release(set))).replaceAll(version, '<version>');
		await expect(withoutVersion).toMatchFileSnapshot(join(DIRECTORY, `${set}.golden.txt`));
	});

	it.each(SETS)('renders %s as valid Kubernetes objects without unknown fields', async (set) => {
		const problems = (await render(release(set))).flatMap((object) =>
			(typeProblems(object) ?? []).map((problem) => `${object.kind} ${object.metadata.name}: ${problem}`),
		);
		expect(problems).toEqual([]);
	});

	it.each(SETS)('renders %s as pods that a namespace with the security profile "restricted" accepts', async (set) => {
		const objects = await render(release(set));
		for (const spec of [only(objects, 'StatefulSet').spec.template.spec, only(objects, 'Pod').spec]) {
			// Further containers are user-supplied.
			const [container] = spec.containers;
			expect(restrictedProblems({ ...spec, initContainers: [], containers: [container] })).toEqual([]);
		}
	});

	it('fails validation with a misspelt field or a wrong type', async () => {
		const statefulSet = only(await render({ values: { livenessProbe: { perodSeconds: 3 } } }), 'StatefulSet');
		const path = '/spec/template/spec/containers/0/livenessProbe/perodSeconds';
		expect(typeProblems(statefulSet)).toEqual([`unknown field ${path}`]);
		const wrong = only(await render({ values: { affinity: { nodeAffinity: 'near' } } }), 'StatefulSet');
		expect(typeProblems(wrong)?.join()).toContain('nodeAffinity');
	});

	it('omits newer fields on Kubernetes 1.25, and rejects older versions', async () => {
		const old = await render({ kubeVersion: '1.25.0' });
		expect(only(old, 'PodDisruptionBudget').spec.unhealthyPodEvictionPolicy).toBeUndefined();
		await expect(renderText({ kubeVersion: '1.24.0' })).rejects.toThrow('kubeVersion');
	});
});

describe.runIf(present)('the notes', () => {
	it('list commands to run, and warn that gossip is unencrypted', async () => {
		const notes = await renderNotes({ name: 'blue', namespace: 'prod' });
		expect(notes).toContain('kubectl -n prod exec blue-longbow-0 -- longbow-mesh members');
		expect(notes).toContain('label      prod/blue');
		expect(notes).toContain('NOT encrypted');
	});

	it('show no label for Serf, and no encryption warning when keys are set', async () => {
		const notes = await renderNotes(release('serf'));
		expect(notes).toContain('label      none');
		expect(notes).toContain('Serf has no labels');
		expect(notes).not.toContain('NOT encrypted');
	});

	it('give values that make a release in another namespace admit these pods', async () => {
		const values = { gossip: { discovery: { namespace: 'theirs' } } };
		const notes = await renderNotes({ name: 'blue', namespace: 'prod', values });
		const [snippet] = /^ {2}gossip:\n.*?(?=\n\n)/ms.exec(notes) ?? [];
		const other = await render({ namespace: 'theirs', values: parse(snippet as string) });
		expect(only(other, 'NetworkPolicy').spec.ingress[2]).toEqual({
			from: [
				{
					namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'prod' } },
					podSelector: { matchLabels: { 'app.kubernetes.io/name': 'longbow' } },
				},
			],
			ports: [
				{ protocol: 'UDP', port: 7946 },
				{ protocol: 'TCP', port: 7946 },
			],
		});
		const { env } = only(other, 'StatefulSet').spec.template.spec.containers[0];
		expect(env).toContainEqual({ name: 'LONGBOW_GOSSIP_LABEL', value: 'prod/blue' });
	});

	it.each([
		[{ namespace: 'east' }, true],
		[{ provider: 'static', staticPeers: 'longbow-0.longbow.east' }, true],
		[{ provider: 'dns', dnsRecord: '_gossip._udp.longbow.east.svc.cluster.local' }, true],
		[{ provider: 'k8s,dns' }, false],
	])('for the discovery %j say what joining another release needs: %s', async (discovery, isSaid) => {
		const notes = await renderNotes({ values: { gossip: { discovery } } });
		expect(/release names must differ.*label:.*networkPolicy:/s.test(notes)).toBe(isSaid);
	});

	it('name the Role that is missing when rbac.create is false', async () => {
		expect(await renderNotes(release('ipv6'))).toContain('get, list and watch pods in prod');
	});
});
