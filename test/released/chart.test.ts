// Upgrades a released Helm chart to the current one, as `helm upgrade --reuse-values` does.

import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { CHART, helm, type KubeObject, objectsOf, only } from '../interop/support/helm.ts';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { describeReleases } from './release-build.ts';

const present = kubeToolsPresent('upgrades of the Helm chart');

/** The default tag is the chart's version, so without a pinned tag every upgrade restarts the pods. */
const VALUES = { image: { repository: 'registry.example/longbow', tag: 'pinned' } };

async function objects(chart: string): Promise<readonly KubeObject[]> {
	return objectsOf(await helm(['template', 'longbow', chart], VALUES));
}

await describeReleases(({ directory }) => {
	describe.runIf(present)('helm upgrade --reuse-values', () => {
		it('restarts no pod and changes no immutable field when the image is pinned', async () => {
			const installed = join(directory, 'deploy/helm/longbow');
			const upgraded = mkdtempSync(join(tmpdir(), 'longbow-chart-'));
			try {
				// With --reuse-values the defaults of the installed chart take the place of the new ones.
				cpSync(CHART, upgraded, { recursive: true, dereference: true });
				cpSync(join(installed, 'values.yaml'), join(upgraded, 'values.yaml'));
				const [before, after] = [await objects(installed), await objects(upgraded)];
				expect(only(after, 'StatefulSet').spec).toEqual(only(before, 'StatefulSet').spec);
				const services = (all: readonly KubeObject[]): unknown[] =>
					all.flatMap(({ kind, metadata, spec }) => (kind === 'Service' ? [[metadata.name, spec]] : []));
				expect(services(after)).toEqual(services(before));
			} finally {
				rmSync(upgraded, { recursive: true, force: true });
			}
		});
	});
});
