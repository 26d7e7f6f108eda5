// The chart as a dependency of another chart, and with the labels that such a chart passes down.

import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { CHART, helm, objectsOf, only, render } from './support/helm.ts';

/** Renders a parent chart whose own values.yaml has these values for the dependency. */
async function renderParent(values: object) {
	const parent = mkdtempSync(join(tmpdir(), 'longbow-parent-'));
	try {
		cpSync(CHART, join(parent, 'charts/longbow'), { recursive: true });
		const dependencies = [{ name: 'longbow', version: '*', condition: 'longbow.enabled' }];
		writeFileSync(
			join(parent, 'Chart.yaml'),
			JSON.stringify({ apiVersion: 'v2', name: 'app', version: '1.0.0', dependencies }),
		);
		writeFileSync(join(parent, 'values.yaml'), JSON.stringify({ longbow: values }));
		return objectsOf(await helm(['template', 'app', parent], { longbow: { image: { repository: 'image' } } }));
	} finally {
		rmSync(parent, { recursive: true });
	}
}

describe.runIf(kubeToolsPresent('the Helm chart as a dependency'))('a parent chart', () => {
	it.for([true, false])('can set the condition longbow.enabled to %s', async (enabled) => {
		expect((await renderParent({ enabled })).some(({ kind }) => kind === 'StatefulSet')).toBe(enabled);
	});

	it('can leave the size to an autoscaler with an empty string', async () => {
		expect(only(await renderParent({ replicas: '' }), 'StatefulSet').spec).not.toHaveProperty('replicas');
	});

	it('can set standard labels without duplicate keys or broken selectors', async () => {
		const keys = ['component', 'name', 'instance', 'version', 'managed-by'];
		const labels = Object.fromEntries(keys.map((key) => [`app.kubernetes.io/${key}`, 'app']));
		// `render` rejects duplicate keys.
		const objects = await render({
			values: { commonLabels: labels, podLabels: labels, serviceMonitor: { enabled: true, labels } },
		});
		const { selector, template } = only(objects, 'StatefulSet').spec;
		expect(template.metadata.labels).toEqual({ ...labels, ...selector.matchLabels });
		const monitor = only(objects, 'ServiceMonitor');
		expect(monitor.metadata.labels).toMatchObject(labels);
		const service = only(objects, 'Service', 'longbow-metrics');
		expect(service.metadata.labels).toMatchObject({ ...labels, ...monitor.spec.selector.matchLabels });
	});
});
