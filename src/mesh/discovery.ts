// Connects discovery providers to a node: creates the provider for `seeds`, filters addresses, and restarts failed providers.

import { type Discovery, StaticDiscovery } from '../discovery/index.ts';
import { canReach } from '../net/index.ts';
import type { Address } from '../swim/index.ts';
import type { MeshOptions } from './mesh.ts';
import { DEFAULT_PORT } from './options.ts';
import type { Scope } from './scope.ts';

/** Delay before a failed provider is restarted. It doubles with each failure. */
const RESTART_MS = { first: 1_000, max: 30_000 } as const;

export function providersOf({ seeds = [], discovery = [], port }: MeshOptions, scope: Scope): readonly Discovery[] {
	if (seeds.length === 0) return discovery;
	const { clock, random, resolve } = scope.runtime;
	const time = { wallMs: () => clock.wallMs(clock.now()), pause: (ms: number) => scope.sleep(ms) };
	return [
		new StaticDiscovery({ peers: seeds, defaultPort: port || DEFAULT_PORT, random, resolve }, time),
		...discovery,
	];
}

/** Passes on each address list until the node closes. Never rejects: a provider that throws is reported once, and restarted. */
export async function follow(
	provider: Discovery,
	scope: Scope,
	found: (addresses: readonly Address[]) => void,
): Promise<void> {
	for (let failures = 0; !scope.closing.aborted; failures++) {
		try {
			for await (const addresses of provider.watch(scope.closing)) found(addresses);
			return;
		} catch (error) {
			if (scope.closing.aborted) return;
			if (failures === 0)
				scope.warn('MESH_DISCOVERY_FAILED', `discovery by ${provider.name} has failed; retrying`, error);
			await scope.sleep(Math.min(RESTART_MS.first * 2 ** failures, RESTART_MS.max));
		}
	}
}

/**
 * The same provider without addresses of the IP family that a socket bound to `boundHost` cannot send to. They would
 * only delay attempts to reachable peers. `health` still contains all addresses. `watch` receives them first. The
 * provider can query the number of `members`.
 */
export function reachableOnly(
	provider: Discovery,
	boundHost: string,
	members: () => number,
	watch?: { discovered(hosts: readonly string[]): Promise<void> },
): Discovery {
	const [uses4, uses6] = [canReach(boundHost, '0.0.0.0'), canReach(boundHost, '::')];
	const family = uses4 === uses6 ? undefined : uses4 ? 4 : 6;
	return {
		name: provider.name,
		get health() {
			return provider.health;
		},
		async *watch(signal: AbortSignal): AsyncGenerator<readonly Address[], void, undefined> {
			for await (const list of provider.watch(signal, family, members)) {
				const reachable = list.filter(({ host }) => canReach(boundHost, host));
				await watch?.discovered(reachable.map(({ host }) => host));
				yield reachable;
			}
		},
	};
}
