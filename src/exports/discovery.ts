// Entry point `longbow-mesh/discovery`: peer discovery providers.

export type {
	Discovery,
	DiscoveryHealth,
	DiscoveryProblem,
	DiscoveryProblemCode,
	DnsDiscoveryOptions,
	KubernetesDiscoveryOptions,
	Peer,
	StaticDiscoveryOptions,
} from '../discovery/index.ts';
export { createDnsDiscovery, createKubernetesDiscovery, createStaticDiscovery, parsePeer } from '../discovery/index.ts';

// Results contain types of these entry points, which a user's compiler can name only if it has loaded them.
export type {} from './swim.ts';
