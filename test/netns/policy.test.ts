// The chart's network policies, enforced between the pods of two releases.

import { afterEach, expect, it } from 'vitest';
import { parse } from 'yaml';
import { type KubeObject, type Release, render, renderNotes } from '../interop/support/helm.ts';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { until } from '../support/until.ts';
import { Agent } from './support/agent.ts';
import { describeInNamespaces } from './support/describe.ts';
import { Network } from './support/namespaces.ts';
import { enforce, type Pod } from './support/network-policy.ts';

/** Longer than the interval between reconnection attempts. */
const MEET_MS = 60_000;

const present = kubeToolsPresent('the network policies of the Helm chart, in force');

describeInNamespaces('network policies', () => {
	let network: Network | undefined;
	afterEach(() => network?.close());

	it.runIf(present)(
		"isolate two releases until the values from the chart's notes are applied",
		async () => {
			network = await Network.create({ hosts: 4 });
			const pods = network.hosts.map((host, i): Pod => {
				const labels = { 'app.kubernetes.io/name': 'longbow', 'app.kubernetes.io/instance': 'mesh' };
				return { host, namespace: i % 2 === 0 ? 'blue' : 'green', labels };
			});
			// Blue discovers green. Its egress is restricted too, so that both directions are covered.
			const discovery = { provider: 'k8s,dns', namespace: 'green' };
			const blue = {
				namespace: 'blue',
				values: { gossip: { discovery }, networkPolicy: { egress: { enabled: true } } },
			};
			await enforce([...(await policiesOf(blue)), ...(await policiesOf({ namespace: 'green' }))], pods);

			// Blue finds the pods of both namespaces, green those of its own.
			const seedsOf = (namespace: string): string[] =>
				pods.filter((pod) => [namespace, 'green'].includes(pod.namespace)).map(({ host }) => host.address);
			const agents = await Promise.all(
				pods.map(({ host, namespace }, i) =>
					Agent.start(host, {
						name: `${namespace}-${i}`,
						seeds: seedsOf(namespace),
						env: { LONGBOW_GOSSIP_LABEL: 'one' },
					}),
				),
			);
			const views = (): string => agents.map((agent) => agent.those('alive').join()).join(' ');
			await until('each release is a mesh', () => views() === 'blue-2 green-3 blue-0 green-1');

			const green = { namespace: 'green', values: valuesIn(await renderNotes(blue)) };
			await enforce([...(await policiesOf(blue)), ...(await policiesOf(green))], pods);
			const met = (): boolean => agents.every((agent) => agent.those('alive').length === 3);
			await until('all are one mesh', () => met(), MEET_MS);
		},
		120_000,
	);
});

async function policiesOf(release: Release): Promise<readonly KubeObject[]> {
	return (await render({ name: 'mesh', ...release })).filter(({ kind }) => kind === 'NetworkPolicy');
}

/** The values that the notes tell the other release to set. */
function valuesIn(notes: string): object {
	const [, text = ''] = /and these values:\n\n(.*?)\n\n/s.exec(notes) ?? [];
	expect(text).toContain('networkPolicy');
	return parse(text);
}
