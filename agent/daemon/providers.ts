// Creates the discovery providers from the configuration.

import { listText } from '../../src/base/index.ts';
import {
	createDnsDiscovery,
	createKubernetesDiscovery,
	createStaticDiscovery,
	type Discovery,
} from '../../src/discovery/index.ts';
import type { AgentConfig, ProviderName } from '../config/index.ts';

type GossipConfig = AgentConfig['gossip'];

/** Default port of peers: the port of this node, because members usually have the same configuration. */
const DEFAULT_PORT = 7946;

/** All providers of an agent with this configuration, static peers first. */
export function discoveryProviders({ gossip }: AgentConfig): readonly Discovery[] {
	const { port, discovery } = gossip;
	const { staticPeers: peers } = discovery;
	const named = namedProviders(gossip);
	return peers.length === 0 ? named : [createStaticDiscovery({ peers, defaultPort: port || DEFAULT_PORT }), ...named];
}

/** The providers without the static peers, which the mesh gets as seeds. */
export function namedProviders(gossip: GossipConfig): readonly Discovery[] {
	return gossip.discovery.provider.flatMap((name) => provider(name, gossip) ?? []);
}

function provider(name: ProviderName, { port, discovery }: GossipConfig): Discovery | undefined {
	const defaultPort = port || DEFAULT_PORT;
	const { dnsRecord: record, dnsServers: servers, namespace, labelSelector } = discovery;
	switch (name) {
		case 'static':
			return undefined;
		case 'dns':
			return record === undefined ? undefined : createDnsDiscovery({ record, defaultPort, servers });
		case 'k8s': {
			const where = namespace === undefined ? {} : { namespace };
			return createKubernetesDiscovery({ ...where, labelSelector, portName: 'gossip', defaultPort });
		}
	}
	return name satisfies never;
}

/** The providers, and where they look for peers. */
export function discoverySummary({ enabled, discovery }: GossipConfig): [providers: string, sources: string] {
	if (!enabled) return ['none', 'gossip is disabled'];
	const { provider: names, staticPeers, dnsRecord, namespace, labelSelector } = discovery;
	const sources: Record<ProviderName, string | undefined> = {
		// Static peers are contacted with every provider.
		static: undefined,
		dns: dnsRecord,
		k8s: `pods with ${labelSelector} in ${namespace === undefined ? 'the namespace of this pod' : `namespace ${namespace}`}`,
	};
	const parts = names.flatMap((name) => sources[name] ?? []);
	if (staticPeers.length > 0) parts.push(listText(staticPeers, 3));
	if (parts.length === 0) return ['none', 'no provider or peers are set, so this node waits for others to join'];
	return [names.join(','), parts.join('; ')];
}
