// Upgrades the released Helm chart to the current one, as `helm upgrade` does with and without `--reuse-values`.

import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { loadConfig } from '../../agent/config/index.ts';
import { CHART, helm, type KubeObject, objectsOf, only } from '../interop/support/helm.ts';
import { environmentOf } from '../interop/support/image-pod.ts';
import { labelSelector } from '../interop/support/kube-selectors.ts';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { release } from './release-build.ts';
import { storedPath } from './stored-files.ts';

const present = kubeToolsPresent('upgrades of the Helm chart');
const RELEASED_CHART = join(release, 'deploy/helm/longbow');
/** The default tag is the chart's version, so it is pinned. */
const IMAGE = { tag: 'pinned', repository: 'registry.example/longbow' };
const EXTRA_ENV = [{ name: 'PEER', value: '$(POD_IP):$(LONGBOW_GOSSIP_PORT)' }];

async function objects(chart: string, gossip: object = {}): Promise<readonly KubeObject[]> {
	return objectsOf(await helm(['template', 'longbow', chart], { image: IMAGE, gossip, extraEnv: EXTRA_ENV }));
}

/** The configuration has the name and the weight, which decide the member's keys on the ring. */
function firstMember(all: readonly KubeObject[], address: string): object {
	const { metadata, spec } = only(all, 'StatefulSet');
	const { LONGBOW_GOSSIP_LABEL_SELECTOR: peers, ...env } = environmentOf(
		spec.template.spec.containers[0],
		`${metadata.name}-0`,
		{ address },
	);
	const { config } = loadConfig({ env, hostName: 'host' });
	// With equal labels before and after, old and new pods find each other.
	expect(labelSelector(peers!)(spec.template)).toBe(true);
	return {
		config,
		labels: spec.template.metadata.labels,
		selector: spec.selector,
		service: spec.serviceName,
		secret: only(all, 'Secret').stringData,
	};
}

/** The paths of all values that a chart's schema names, including those without a default. */
function valuesOf(chart: string): string[] {
	const paths = ({ properties = {} }: KubeObject): string[] =>
		Object.keys(properties).flatMap((name) => [name, ...paths(properties[name]).map((path) => `${name}.${path}`)]);
	return paths(JSON.parse(readFileSync(join(chart, 'values.schema.json'), 'utf8')));
}

it('the chart keeps every value', () => {
	expect(valuesOf(RELEASED_CHART)).toContain('gossip.discovery.provider');
	expect(valuesOf(CHART)).toEqual(expect.arrayContaining(valuesOf(RELEASED_CHART)));
});

describe.runIf(present)('helm upgrade with the new defaults', () => {
	it.each([undefined, '0.0.0.0', '::'])('keeps names, keys and addresses with the bindAddr %s', async (bindAddr) => {
		const gossip = { bindAddr, keys: [Buffer.alloc(32).toString('base64')] };
		// An address that was set also keeps its meaning in a pod with IPv6.
		const podIp = bindAddr === undefined ? '10.0.0.5' : 'fd00::5';
		const [before, after] = await Promise.all(
			[RELEASED_CHART, CHART].map(async (chart) => firstMember(await objects(chart, gossip), podIp)),
		);
		expect(after).toEqual(before);
	});
});

describe.runIf(present)('helm upgrade --reuse-values', () => {
	/** With --reuse-values, the defaults of the chart that was installed first take the place of the chart's own. */
	function objectsWith(defaults: string, chart: string): Promise<readonly KubeObject[]> {
		const copy = mkdtempSync(join(tmpdir(), 'longbow-chart-'));
		onTestFinished(() => rmSync(copy, { recursive: true, force: true }));
		cpSync(chart, copy, { recursive: true, dereference: true });
		cpSync(defaults, join(copy, 'values.yaml'));
		return objects(copy);
	}

	it.each([
		['the release', join(RELEASED_CHART, 'values.yaml')],
		['the first chart', storedPath('a5ab40d/values.yaml')],
	])('restarts no pod and changes no immutable field with the values of %s', async (_, defaults) => {
		const [before, after] = [await objectsWith(defaults, RELEASED_CHART), await objectsWith(defaults, CHART)];
		expect(only(after, 'StatefulSet').spec).toEqual(only(before, 'StatefulSet').spec);
		const services = (all: readonly KubeObject[]): unknown[] =>
			all.flatMap(({ kind, metadata, spec }) => (kind === 'Service' ? [[metadata.name, spec]] : []));
		expect(services(after)).toEqual(services(before));
	});
});
