// Agents with the environment of the chart's pods, on IPv6 and dual stack.

import { describe, expect, it, onTestFinished } from 'vitest';
import { only, render } from '../interop/support/helm.ts';
import { environmentOf } from '../interop/support/image-pod.ts';
import { checkOf } from '../support/doctor.ts';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { until } from '../support/until.ts';
import { Agent } from './support/agent.ts';
import { describeInNamespaces } from './support/describe.ts';
import { examine } from './support/doctor.ts';
import { Network, run } from './support/namespaces.ts';
import { Observer } from './support/observer.ts';

const present = kubeToolsPresent('the addresses of the Helm chart');
const ports = { meta: 4_001, metrics: 4_090 };
/** As in the `preStop` hook. */
const LOCAL = ['--addr', `localhost:${ports.meta}`];

/** Starts two pods. Their IP has the given family, and `prefix` begins a second address. */
async function startPods(family: 'IPv4' | 'IPv6', prefix: string, gossip: object = {}) {
	const network = await Network.create({ hosts: 2, family });
	onTestFinished(() => network.close());
	const ips = network.hosts.map(({ address }) => (family === 'IPv6' ? `[${address}]` : address));
	const discovery = { provider: 'static', staticPeers: ips.map((ip) => `${ip}:7946`).join() };
	const { template } = only(await render({ values: { ports, gossip: { ...gossip, discovery } } }), 'StatefulSet').spec;
	const agents = await Promise.all(
		network.hosts.map(async (host, i) => {
			if (prefix) await run('ip', ['-n', host.namespace, 'address', 'add', `${prefix}${i + 1}`, 'dev', 'eth0']);
			const name = `longbow-${i}`;
			return Agent.start(host, { name, env: environmentOf(template.spec.containers[0], name, host) });
		}),
	);
	return { network, agents, host: network.hosts[0]!, ip: ips[0]! };
}

describeInNamespaces('the Helm chart', () => {
	describe.runIf(present)('with other ports', () => {
		it.each([
			['IPv6', ''],
			['IPv6', '172.19.0.'],
			['IPv4', 'fd19::'],
		] as const)('forms a cluster and answers probes on %s, with the second network "%s"', async (family, prefix) => {
			const { network, agents, host, ip } = await startPods(family, prefix);
			await new Observer(network).page(`http://${ip}:${ports.metrics}/healthz`);
			await until('the pods have joined', () => agents.every((agent) => agent.those('alive').length === 1));
			const report = await examine(host, ...LOCAL, '--only', 'addr');
			expect(checkOf(report, 'addr').text).toContain('confirmed by 1 member');
		});

		it('keeps the bind address 0.0.0.0 on IPv6, which the doctor reports', async () => {
			const { host } = await startPods('IPv6', '', { bindAddr: '0.0.0.0' });
			const report = await examine(host, ...LOCAL);
			const text = expect.stringContaining(`${host.address}, but listens only on 0.0.0.0`);
			expect(checkOf(report, 'addr')).toMatchObject({ result: 'fail', text });
			expect(checkOf(report, 'ports')).toMatchObject({ result: 'warn', text });
			expect(checkOf(report, 'udp-out').why).toContain('This node is bound to 0.0.0.0');
		});
	});
});
