// Logs the results and problems of discovery whenever they change.

import { type Address, formatAddress, plural } from '../../src/base/index.ts';
import type { DiscoveryHealth, Mesh } from '../../src/mesh/index.ts';
import { canReach, isLoopback, isOwnHost } from '../../src/net/index.ts';
import type { Log } from './log.ts';

const POLL_MS = 1_000;

/**
 * Checks the health of each provider once a second; the returned function stops it. Also logs if peers cannot reach
 * the advertised address or are not reachable from the bind address: at the start, the peers were not known yet.
 */
export function followDiscovery(mesh: Pick<Mesh, 'discovery' | 'address'>, bindHost: string, log: Log): () => void {
	const logged = new Map<string, string>();
	const poll = (): void => {
		for (const health of mesh.discovery) {
			const { provider, answeredAtMs, problem } = health;
			if (answeredAtMs === undefined && problem === undefined) continue;
			// A node that has added IPv6 to its default binding advertises an IPv6 address.
			const bound = canReach(bindHost, mesh.address.host) || bindHost !== '0.0.0.0' ? bindHost : '::';
			const unreachable = cannotReachUs(mesh.address, health.addresses) ?? outOfReach(bound, health.addresses);
			const reason = [`${provider}: ${healthText(health)}`, ...(unreachable === undefined ? [] : [unreachable])].join(
				'; ',
			);
			if (logged.get(provider) === reason) continue;
			logged.set(provider, reason);
			const level = unreachable !== undefined ? 'error' : problem !== undefined ? 'warn' : 'info';
			log.write({ level, event: 'discovery', component: 'discovery', reason });
		}
	};
	const timer = setInterval(poll, POLL_MS);
	timer.unref();
	return () => clearInterval(timer);
}

function healthText({ addresses, answeredAtMs, problem }: DiscoveryHealth): string {
	const found = plural(addresses.length, 'address', 'addresses');
	if (problem === undefined) return found;
	return answeredAtMs === undefined ? problem.text : `${problem.text}; last successful answer: ${found}`;
}

function cannotReachUs(own: Address, addresses: readonly Address[]): string | undefined {
	if (!isLoopback(own.host)) return undefined;
	const remote = addresses.find(({ host }) => !isOwnHost(host));
	if (remote === undefined) return undefined;
	const why = `${formatAddress(remote)} is on another host and cannot reach this node, which advertises ${formatAddress(own)}`;
	return `${why}; set LONGBOW_GOSSIP_ADVERTISE_ADDR`;
}

function outOfReach(bindHost: string, addresses: readonly Address[]): string | undefined {
	const [first] = addresses;
	if (first === undefined || addresses.some(({ host }) => canReach(bindHost, host))) return undefined;
	return `gossip is bound to ${bindHost}, which cannot reach ${formatAddress(first)}; set LONGBOW_GOSSIP_BIND_ADDR=::`;
}
