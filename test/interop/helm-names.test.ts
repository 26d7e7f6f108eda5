// Names of releases, namespaces and objects that YAML would not parse as strings.

import { describe, expect, it } from 'vitest';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { type KubeObject, type Release, render } from './support/helm.ts';

const present = kubeToolsPresent('names in the Helm chart');

/** Valid names that unquoted YAML parses as a boolean, a number, a date or null. */
const NAMES = ['on', 'y', 'no', 'null', 'true', '42', '1e3', '0x1f', '0o17', '1.5', '2026-12-18'];

/** Values that set every name-like field to `name`. */
function everywhere(name: string): object {
	return {
		gossip: { discovery: { namespace: name }, keysSecret: { name, key: name } },
		adminToken: { secretName: name, secretKey: name },
		serviceAccount: { name, annotations: { [name]: name } },
		image: { repository: name, tag: name },
		imagePullSecrets: [{ name }],
		commonLabels: { common: name },
		podLabels: { pod: name },
		podAnnotations: { [name]: name },
		priorityClassName: name,
		nodeSelector: { [name]: name },
		clusterDomain: name,
		serviceMonitor: { enabled: true, labels: { release: name } },
		prometheusRule: { enabled: true, labels: { release: name } },
		dashboard: { enabled: true, labels: { [name]: name }, annotations: { folder: name }, json: '{}' },
		networkPolicy: { egress: { enabled: true } },
	};
}

describe.runIf(present)('names', () => {
	const WORD = 'placeholder';
	const renderWith = (name: string, values?: object): Promise<readonly KubeObject[]> => {
		const release: Release = { name, namespace: name, ...(values && { values }) };
		return render(release);
	};

	it.each(NAMES)('%s is rendered as a string everywhere', async (name) => {
		for (const values of [() => undefined, everywhere]) {
			const usual = JSON.stringify(await renderWith(WORD, values(WORD)));
			expect(usual).toContain(WORD);
			expect(await renderWith(name, values(name))).toEqual(JSON.parse(usual.replaceAll(WORD, name)));
		}
	});
});
