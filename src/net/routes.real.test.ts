// The choice of the default advertised address and bind address.

import type { NetworkInterfaceInfo } from 'node:os';
import { describe, expect, it } from 'vitest';
import { firstExternalHost, isLoopback, isOwnHost, isWildcard } from './interfaces.ts';
import { defaultAdvertiseHost, defaultBindHost, type HostRoutes } from './routes.ts';

function address(cidr: string): NetworkInterfaceInfo {
	const host = cidr.replace(/\/.*/, '');
	const common = { address: host, netmask: '', mac: '', cidr, internal: isLoopback(host) };
	return host.includes(':') ? { ...common, family: 'IPv6', scopeid: 0 } : { ...common, family: 'IPv4' };
}

const lo = ['127.0.0.1/8', '::1/128'].map(address);

/** A host whose default route leads through `eth0` to a NAT network; `routes` are prefixes and source addresses. */
function host(routes: Record<string, string>, eth0: readonly string[], eth1: readonly string[]): HostRoutes {
	return {
		interfaces: () => ({ lo, eth0: eth0.map(address), eth1: eth1.map(address) }),
		sourceOf: async (to) => Object.entries(routes).find(([prefix]) => to.startsWith(prefix))?.[1],
	};
}

const twoNetworks = host(
	{ '192.168.33.': '192.168.33.11', 'fdaa:': 'fdaa::1', '10.0.2.': '10.0.2.15', '192.0.2.': '10.0.2.15' },
	['10.0.2.15/24'],
	['192.168.33.11/24', 'fdaa::1/64'],
);

describe('defaultAdvertiseHost', () => {
	it.each(['0.0.0.0', '::'])('returns an external address of this host, if any, when bound to %s', async (bindHost) => {
		const found = await defaultAdvertiseHost(bindHost);
		if (found === undefined) expect(firstExternalHost('IPv4')).toBeUndefined();
		else expect([isOwnHost(found), isLoopback(found), isWildcard(found)]).toEqual([true, false, false]);
		if (bindHost === '0.0.0.0') expect(found ?? '').not.toContain(':');
	});

	it.each([
		['nobody', '::', [], '10.0.2.15'],
		['peers of the second network', '::', ['192.168.33.12'], '192.168.33.11'],
		['itself, as the first of a list', '0.0.0.0', ['192.168.33.11'], '192.168.33.11'],
		['peers with IPv6', '::', ['fdaa::2'], 'fdaa::1'],
		['peers with IPv6, which it cannot reach', '0.0.0.0', ['fdaa::2'], '10.0.2.15'],
		['peers on this host', '::', ['127.0.0.1', '::1'], '10.0.2.15'],
		['most of them', '::', ['10.0.2.3', 'fdaa::2', 'fdaa::3'], 'fdaa::1'],
		['as many here as there: the default route', '::', ['fdaa::2', '10.0.2.3'], '10.0.2.15'],
		['peers without a route', '::', ['172.16.0.1'], '10.0.2.15'],
	])('is the source address of packets to its peers: %s', async (_, bindHost, peers, expected) => {
		expect(await defaultAdvertiseHost(bindHost, peers, undefined, twoNetworks)).toBe(expected);
	});

	it('returns the first external address if there is no default route', async () => {
		const routes = host({ '10.9.': '10.9.0.1' }, ['10.9.0.1/24'], ['172.17.0.1/16']);
		expect(await defaultAdvertiseHost('0.0.0.0', [], undefined, routes)).toBe('10.9.0.1');
	});

	it('changes when the host has lost the address, or its peers are in another network', async () => {
		expect(await defaultAdvertiseHost('::', [], '10.0.2.99', twoNetworks)).toBe('10.0.2.15');
		expect(await defaultAdvertiseHost('::', ['192.168.33.12'], '10.0.2.15', twoNetworks)).toBe('192.168.33.11');
		expect(await defaultAdvertiseHost('::', ['10.0.2.3'], '127.0.0.1', twoNetworks)).toBe('10.0.2.15');
	});

	it('keeps a usable address, even after IPv6 has chosen another temporary one', async () => {
		expect(await defaultAdvertiseHost('::', [], '192.168.33.11', twoNetworks)).toBe('192.168.33.11');
		expect(await defaultAdvertiseHost('::', ['10.0.2.3', 'fdaa::2'], 'fdaa::1', twoNetworks)).toBe('fdaa::1');
		const temporary = host({ 'fdaa:': 'fdaa::2222' }, [], ['fdaa::1111/64', 'fdaa::2222/64']);
		expect(await defaultAdvertiseHost('::', ['fdaa::5'], 'fdaa::1111', temporary)).toBe('fdaa::1111');
	});
});

describe('a routable address on the loopback interface', () => {
	it.each([
		[['10.0.0.1/32'], ['169.254.0.1/16'], '0.0.0.0', '10.0.0.1'],
		[['fd00::1/128'], ['fe80::1/64'], '::', 'fd00::1'],
		[['10.0.0.1/32', 'fd00::1/128'], [], '0.0.0.0', '10.0.0.1'],
		[['10.9.9.9/32'], ['10.0.1.1/24'], '0.0.0.0', '10.0.1.1'],
		[['10.9.9.9/32'], ['fd00::2/64'], '::', 'fd00::2'],
		[['fd09::9/128'], ['10.0.1.1/24'], '0.0.0.0', '10.0.1.1'],
	])('counts last: with %j beside %j, the node binds %s and advertises %s', async (onLo, eth0, bound, advertised) => {
		const added = onLo.map((cidr) => ({ ...address(cidr), internal: true }));
		const interfaces = { lo: [...lo, ...added], eth0: eth0.map(address) };
		expect(defaultBindHost([], interfaces)).toBe(bound);
		const routes: HostRoutes = { interfaces: () => interfaces, sourceOf: async () => undefined };
		expect(await defaultAdvertiseHost(bound, [], undefined, routes)).toBe(advertised);
	});
});

describe('defaultBindHost', () => {
	it('follows the IP family of the peers if the interfaces cannot be listed', () => {
		expect(defaultBindHost(['fd00::2'], {})).toBe('::');
		expect(defaultBindHost(['10.0.0.2'], {})).toBe('0.0.0.0');
	});

	const [v4, v6] = [address('10.0.0.5/24'), address('fdaa::1/64')];
	it.each([
		['IPv4 alone', [v4], [], '0.0.0.0'],
		['IPv4 alone, and a peer with IPv6', [v4], ['fdaa::2'], '0.0.0.0'],
		['both', [v4, v6], ['10.0.0.6', '::1'], '0.0.0.0'],
		['both, and a peer with IPv6', [v4, v6], ['10.0.0.6', 'fdaa::2'], '::'],
		['IPv6 alone', [v6, address('169.254.1.1/16')], [], '::'],
		['no address yet', [], [], '0.0.0.0'],
	])('%s', (_, eth0, peers, expected) => {
		expect(defaultBindHost(peers, { lo, eth0 })).toBe(expected);
	});
});
