// Filtering of discovered addresses by IP family.

import { describe, expect, it } from 'vitest';
import { testScope } from '../../../test/support/scope.ts';
import { type Address, formatAddress } from '../../base/index.ts';
import { createStaticDiscovery } from '../../discovery/index.ts';
import { nullTransport } from '../null-transport.ts';
import { Binding } from './binding.ts';
import { reachableOnly } from './discovery.ts';

function boundTo(host: string): Binding {
	const address = { host, port: 1 };
	return new Binding(address, nullTransport(address), { bindHost: host }, testScope());
}

describe('reachableOnly', () => {
	it.each([
		['0.0.0.0', '10.0.0.1:1'],
		['::', '10.0.0.1:1 [fd00::1]:1'],
		['fd00::9', '[fd00::1]:1'],
	])('a node bound to %s receives %s', async (boundHost, expected) => {
		const provider = createStaticDiscovery({ peers: ['10.0.0.1', '[fd00::1]'], defaultPort: 1 });
		const reachable = reachableOnly(provider, boundTo(boundHost), () => 1);
		for await (const list of reachable.watch(new AbortController().signal)) {
			expect(list.map(formatAddress).join(' ')).toBe(expected);
			break;
		}
		expect(reachable.health).toEqual(provider.health);
		expect(reachable.health.addresses).toHaveLength(2);
	});

	it.each([
		['0.0.0.0', 4],
		['10.0.0.9', 4],
		['fd00::9', 6],
		['::', undefined],
	])('a node bound to %s passes the family %s to the provider', async (boundHost, expected) => {
		const families: unknown[] = [];
		const { health } = createStaticDiscovery({ peers: [], defaultPort: 1 });
		const watch = async function* (_: AbortSignal, family?: 4 | 6): AsyncGenerator<readonly Address[]> {
			families.push(family);
			yield [];
		};
		const reachable = reachableOnly({ name: 'own', health, watch }, boundTo(boundHost), () => 1);
		for await (const _ of reachable.watch(new AbortController().signal));
		expect(families).toEqual([expected]);
	});
});
