// Which IPv6 address of an interface stands in for one that floats between hosts.

import type { NetworkInterfaceInfo } from 'node:os';
import { expect, it } from 'vitest';
import { steadyHost } from './floating.ts';

const FLAGS = { leased: 0x00, temporary: 0x01, expired: 0x20, static: 0x80, deprecated: 0xa0 };

type Addresses = Record<string, keyof typeof FLAGS>;

/** The system has chosen the first address. */
function chosen(addresses: Addresses, hasFlags = true): string {
	const entries = Object.entries(addresses).map(([cidr, kind]) => ({ address: cidr.split('/')[0]!, cidr, kind }));
	const flags = new Map(entries.map(({ address, kind }) => [address, FLAGS[kind]]));
	const eth0 = [...entries, { address: '10.0.0.1', cidr: '10.0.0.1/24' }] as NetworkInterfaceInfo[];
	return steadyHost(entries[0]!.address, { eth0 }, hasFlags ? flags : new Map());
}

it.each<Addresses>([
	{ 'fd00::100/128': 'static', 'fd00::2/64': 'static' },
	{ 'fd00::100/128': 'static', 'fd00::2/128': 'leased' },
	{ 'fd00:0:0:1::100/128': 'static', 'fd00::2/48': 'static' },
	{ 'fd00::100/128': 'static', 'fd00::2/64': 'leased', 'fd00::abcd/64': 'temporary' },
	{ 'fd00::100/128': 'static', 'fd00::101/64': 'static', 'fd00::2/64': 'static' },
	{ 'fd00::100/64': 'deprecated', 'fd00::2/128': 'static' },
])('replaces the floating address of %j', (addresses) => expect(chosen(addresses)).toBe('fd00::2'));

it.each<Addresses>([
	{ 'fd00::2/128': 'leased', 'fd00::abcd/64': 'leased' },
	{ 'fd00::2/128': 'static', 'fd00::100/64': 'deprecated' },
	{ 'fd00::2/128': 'static', 'fd00::abcd/64': 'expired' },
	{ 'fd00::2/128': 'static', 'fd01::2/64': 'static', 'fe80::1/64': 'static' },
	{ 'fd00::2/64': 'static', 'fd00::3/64': 'static' },
])('keeps the first address of %j', (addresses) => expect(chosen(addresses)).toBe('fd00::2'));

it('keeps the choice of a system that shows no flags', () =>
	expect(chosen({ 'fd00::100/128': 'static', 'fd00::2/64': 'static' }, false)).toBe('fd00::100'));
