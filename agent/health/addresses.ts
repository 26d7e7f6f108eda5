// Resolves the host of the health check, so that the check does not depend on DNS once the name is known.

import type { LookupAddress } from 'node:dns';
import { type Addresses, addressesOf, isLocalhost } from '../../src/serve/flight/index.ts';

/**
 * Returns the last answer at once, and refreshes it in the background. Node.js runs two lookups at a time, so during a
 * DNS outage even a name in the hosts file waits behind the seeds.
 */
export function rememberedAddresses(resolve: Addresses = addressesOf): Addresses {
	const known = new Map<string, readonly LookupAddress[]>();
	const running = new Map<string, ReturnType<Addresses>>();
	const refresh = (host: string): ReturnType<Addresses> => {
		const answer = resolve(host).finally(() => running.delete(host));
		running.set(host, answer);
		answer.then(
			(addresses) => known.set(host, addresses),
			// The address of a name that no longer exists may belong to another service.
			({ code }: NodeJS.ErrnoException) => code === 'ENOTFOUND' && known.delete(host),
		);
		return answer;
	};
	return async (host) => {
		if (isLocalhost(host)) return addressesOf(host);
		const answer = running.get(host) ?? refresh(host);
		return known.get(host) ?? answer;
	};
}
