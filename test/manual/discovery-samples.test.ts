// Runs the providers of docs/guide/discovery.md against a name server and an API server on loopback.

import { expect, it, onTestFinished } from 'vitest';
import * as providers from '../../src/discovery/index.ts';
import type { MeshOptions } from '../../src/mesh/index.ts';
import { KubeCluster } from '../interop/support/kube-cluster.ts';
import { startNameServer } from '../support/name-server.ts';
import { runSample } from '../support/samples.ts';

/** Stands in for `createMesh`, and resolves to the first peers that the provider finds, without contacting them. */
async function createMesh({ discovery = [] }: MeshOptions): Promise<string[]> {
	const abort = new AbortController();
	onTestFinished(() => abort.abort());
	for await (const peers of discovery[0]!.watch(abort.signal)) {
		if (peers.length > 0) return peers.map(({ host, port }) => `${host}:${port}`).sort();
	}
	return [];
}

it('the DNS provider takes the ports from the SRV record', async () => {
	const server = await startNameServer();
	onTestFinished(() => server.close());
	server.zone.set('_gossip._udp.example.org', [{ type: 'SRV', target: 'a.example.org', port: 7950 }]);
	server.zone.set('a.example.org', [{ type: 'A', address: '127.0.0.2' }]);
	const createDnsDiscovery = (options: providers.DnsDiscoveryOptions) =>
		providers.createDnsDiscovery({ ...options, servers: [server.address] });
	const scope = { createMesh, createDnsDiscovery };
	expect(await runSample('docs/guide/discovery.md', 'createDnsDiscovery(', scope, 'mesh')).toEqual(['127.0.0.2:7950']);
});

it('the Kubernetes provider finds the matching pods, at their port named gossip or the default port', async () => {
	const cluster = await KubeCluster.start();
	onTestFinished(() => cluster.close());
	const { user, kubeconfig } = cluster.serviceAccount('longbow');
	cluster.allow(user, ['list', 'watch']);
	cluster.run({ name: 'named', ip: '127.0.0.2', labels: { app: 'shop' }, port: 7950 });
	cluster.run({ name: 'plain', ip: '127.0.0.3', labels: { app: 'shop' } });
	cluster.run({ name: 'other', ip: '127.0.0.4', labels: { app: 'blog' } });
	const createKubernetesDiscovery = (options: providers.KubernetesDiscoveryOptions) =>
		providers.createKubernetesDiscovery({ ...options, kubeconfig });
	const scope = { createMesh, createKubernetesDiscovery };
	const peers = await runSample('docs/guide/discovery.md', 'createKubernetesDiscovery(', scope, 'mesh');
	expect(peers).toEqual(['127.0.0.2:7950', '127.0.0.3:7946']);
});
