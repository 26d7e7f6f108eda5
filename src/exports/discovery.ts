// Entry point `longbow-mesh/discovery`: peer discovery providers.

export {
	createDnsDiscovery,
	createKubernetesDiscovery,
	createStaticDiscovery,
	type Discovery,
	type DiscoveryHealth,
	type DiscoveryProblem,
	type DiscoveryProblemCode,
	type DnsDiscoveryOptions,
	type KubernetesDiscoveryOptions,
	type Peer,
	parsePeer,
	type Resolve,
	type StaticDiscoveryOptions,
} from '../discovery/index.ts';

// Internal helpers that earlier releases exported. They remain so that existing programs keep working.

export {
	/** @deprecated Internal helper, kept for compatibility. */
	labelSelectorProblem,
} from '../discovery/index.ts';

// Results contain types of these entry points, which a user's compiler can name only if it has loaded them.
export type {} from './swim.ts';
