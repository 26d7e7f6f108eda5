// Tests the address book: selection, size limit and eviction.
import { describe, expect, it } from 'vitest';
import type { Address } from '../address.ts';
import { utf8 } from '../bytes.ts';
import { seededRandom } from '../random.ts';
import { AddressBook } from './address-book.ts';

function at(n: number): Address {
	return { host: `10.0.0.${n}`, port: 7946 };
}

const all = (): boolean => true;

describe('AddressBook', () => {
	it('reports whether a configured address is new', () => {
		const book = new AddressBook(10);
		expect(book.addConfigured(at(1))).toBe(true);
		expect(book.addConfigured({ ...at(1) })).toBe(false);
		book.addVerified(at(2));
		expect(book.addConfigured(at(2))).toBe(false);
		expect(book.size).toBe(2);
		expect(book.addresses).toEqual([at(1), at(2)]);
	});

	it('expects the previous member name at a remembered address until it is verified or configured', () => {
		const book = new AddressBook(10);
		const name = utf8('b');
		for (const n of [1, 2, 3]) book.addRemembered(at(n), name);
		expect(book.nameAt(at(1))).toBe(name);
		book.addVerified(at(1));
		expect([book.addConfigured(at(2)), book.addConfigured(at(2))]).toEqual([true, false]);
		expect([1, 2, 3, 4].map((n) => book.nameAt(at(n)).length)).toEqual([0, 0, 1, 0]);
		book.addRemembered(at(1), name);
		expect(book.nameAt(at(1))).toHaveLength(0);
	});

	it('iterates round-robin over matching addresses', () => {
		const book = new AddressBook(10);
		for (const n of [1, 2, 3, 4]) book.addConfigured(at(n));
		const hosts = Array.from({ length: 5 }, () => book.next(all)!.host.slice(-1));
		expect(hosts.join('')).toBe('12341');
		expect(book.next((address) => address.host === '10.0.0.4')).toEqual(at(4));
		expect(book.next(all)).toEqual(at(1));
		expect(book.next(() => false)).toBeUndefined();
		expect(new AddressBook(1).next(all)).toBeUndefined();
	});

	it('picks random matching addresses', () => {
		const book = new AddressBook(10);
		for (const n of [1, 2, 3, 4]) book.addConfigured(at(n));
		const notTwo = (address: Address): boolean => address.host !== '10.0.0.2';
		const random = seededRandom(1);
		const seen = new Set<string>();
		for (let i = 0; i < 50; i++) {
			const picked = book.pick(2, random, notTwo).map(({ host }) => host);
			expect(new Set(picked).size).toBe(2);
			for (const host of picked) seen.add(host);
		}
		expect([...seen].sort()).toEqual(['10.0.0.1', '10.0.0.3', '10.0.0.4']);
		expect(book.pick(9, random, notTwo)).toHaveLength(3);
		expect(book.pick(2, random, () => false)).toEqual([]);
	});

	it('evicts verified addresses before seeds, oldest first', () => {
		const book = new AddressBook(3);
		book.addVerified(at(1));
		book.addConfigured(at(2));
		book.addVerified(at(3));
		book.addVerified(at(4));
		expect(book.addresses).toEqual([at(2), at(3), at(4)]);
		book.addConfigured(at(5));
		book.addConfigured(at(6));
		expect(book.addresses).toEqual([at(2), at(5), at(6)]);
		book.addConfigured(at(7));
		expect(book.addresses).toEqual([at(5), at(6), at(7)]);
	});

	it('treats a verified address as a seed once it is discovered', () => {
		const book = new AddressBook(2);
		book.addVerified(at(1));
		book.addVerified(at(2));
		book.addConfigured(at(1));
		book.addVerified(at(3));
		expect(book.addresses).toEqual([at(1), at(3)]);
	});

	it('never exceeds its size limit', () => {
		const book = new AddressBook(5);
		for (let n = 0; n < 100; n++) {
			if (n % 2) book.addConfigured(at(n));
			else book.addVerified(at(n));
		}
		expect(book.size).toBe(5);
	});

	it('forgets an address that turned out to be our own', () => {
		const book = new AddressBook(5);
		book.addConfigured(at(1));
		book.remove(at(1));
		expect(book.size).toBe(0);
		expect(book.next(all)).toBeUndefined();
	});
});
