// Which addresses are public, and which of those a node ignores.

import { expect, it } from 'vitest';
import { AddressBook, targetAt } from './address-book.ts';
import type { Identity } from './identity.ts';
import { MemberTable } from './member-table.ts';
import { isPublicIPv4, PublicHosts } from './public-hosts.ts';

it.each(['1.1.1.1', '100.128.0.1', '172.32.0.1', '198.20.0.1', '203.0.113.9', '::ffff:203.0.113.9'])(
	'counts %s as a public IPv4 address',
	(host) => expect(isPublicIPv4(host)).toBe(true),
);

it.each([
	'0.0.0.0',
	'10.1.2.3',
	'100.127.0.1',
	'127.0.0.6',
	'169.254.1.1',
	'172.31.0.1',
	'192.0.0.2',
	'192.168.0.1',
	'198.19.0.1',
	'240.0.0.1',
	'::ffff:10.0.0.1',
	'2001:db8::1',
	'example.org',
])('does not count %s as one', (host) => expect(isPublicIPv4(host)).toBe(false));

it('accepts a former member that is no longer in the table, as after a restart or a long partition', () => {
	const book = new AddressBook(8);
	book.addFormer(targetAt({ host: '203.0.113.2', port: 7946 }));
	const selfIdentity = { address: { host: '10.0.0.1', port: 7946 } } as Identity;
	const hosts = new PublicHosts({ table: new MemberTable(), book, sums: { version: 1 }, selfIdentity });
	hosts.ignoreAllBut = [];
	expect(['203.0.113.2', '203.0.113.3'].map((host) => hosts.ignores(host))).toEqual([false, true]);
});
