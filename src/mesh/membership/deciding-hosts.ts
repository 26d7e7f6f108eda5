// Selects the hosts whose routes decide which address a node advertises.

import type { Member } from '../../swim/index.ts';

/** What a node knows about its peers. */
export interface PeerEvidence {
	/** The live members, without this node. */
	readonly others: readonly Member[];
	/** The hosts that the seeds and the discovery list. */
	readonly seeds: readonly string[];
	/** The hosts that have pinged or answered this node. */
	readonly heard: ReadonlySet<string>;
	/** Whether an address is not one of this node's host. */
	readonly isRemote: (host: string) => boolean;
}

/**
 * Hosts that the node has heard from decide. A listed address proves nothing: a seed can be stale, and a member can
 * advertise a network that carries no traffic. With an empty result, the node keeps its address.
 */
export function decidingHosts({ others, seeds, heard, isRemote }: PeerEvidence): readonly string[] {
	const memberHosts = others.map(({ address }) => address.host).filter(isRemote);
	const heardMembers = memberHosts.filter((host) => heard.has(host));
	if (heardMembers.length > 0) return heardMembers;

	// If every advertised address has failed, the sources of the traffic show a network that works.
	const unheard = others.filter(({ address }) => !heard.has(address.host));
	const haveAllFailed = unheard.length > 0 && unheard.every(({ state }) => state === 'suspect');
	if (haveAllFailed) return [...heard].filter(isRemote);

	// No member has been tested yet, so the remaining choices are provisional.
	if (memberHosts.length === 0) return seeds;
	// Seeds that omit this node can be a load balancer, or be in a network that only some members have.
	const isOmitted = seeds.length > 0 && seeds.every(isRemote);
	return isOmitted ? memberHosts : seeds.filter((host) => heard.has(host) && isRemote(host));
}
