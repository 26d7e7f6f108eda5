// The chart as a dependency of another chart, and with the labels that such a chart passes down.

import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { CHART, helm, objectsOf, only, render } from './support/helm.ts';

describe.runIf(kubeToolsPresent('the Helm chart as a dependency'))('a parent chart', () => {
	it.for([true, false])('can set the condition longbow.enabled to %s', async (enabled, { onTestFinished }) => {
		const parent = mkdtempSync(join(tmpdir(), 'longbow-parent-'));
		onTestFinished(() => rmSync(parent, { recursive: true }));
		cpSync(CHART, join(parent, 'charts/longbow'), { recursive: true });
		const dependencies = [{ name: 'longbow', version: '*', condition: 'longbow.enabled' }];
		writeFileSync(
			join(parent, 'Chart.yaml'),
			JSON.stringify({ apiVersion: 'v2', name: 'app', version: '1.0.0', dependencies }),
		);
		const text = await helm(['template', 'app', parent], { longbow: { enabled, image: { repository: 'image' } } });
		expect(objectsOf(text).some(({ kind }) => kind === 'StatefulSet')).toBe(enabled);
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
