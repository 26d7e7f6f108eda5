// Upgrades a released Helm chart to the current one, as `helm upgrade --reuse-values` does.

import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { CHART, helm, type KubeObject, objectsOf, only } from '../interop/support/helm.ts';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { describeReleases } from './release-build.ts';
import { FIRST_RELEASE } from './releases.ts';

const present = kubeToolsPresent('upgrades of the Helm chart');

async function objects(chart: string, image: object): Promise<readonly KubeObject[]> {
	return objectsOf(await helm(['template', 'longbow', chart], { image }));
}

await describeReleases(({ commit, directory }) => {
	// The default tag is the chart's version, so it is pinned. Only the first release has a default repository.
	const image = { tag: 'pinned', repository: commit === FIRST_RELEASE.commit ? undefined : 'registry.example/longbow' };

	describe.runIf(present)('helm upgrade --reuse-values', () => {
		it('restarts no pod and changes no immutable field when the image is pinned', async () => {
			const installed = join(directory, 'deploy/helm/longbow');
			const upgraded = mkdtempSync(join(tmpdir(), 'longbow-chart-'));
			try {
				// With --reuse-values the defaults of the installed chart take the place of the new ones.
				cpSync(CHART, upgraded, { recursive: true, dereference: true });
				cpSync(join(installed, 'values.yaml'), join(upgraded, 'values.yaml'));
				const [before, after] = [await objects(installed, image), await objects(upgraded, image)];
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
