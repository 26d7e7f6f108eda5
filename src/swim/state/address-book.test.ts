// Tests the address book: selection, size limit and eviction.
import { describe, expect, it } from 'vitest';
import type { Address } from '../../base/address.ts';
import { utf8 } from '../../base/bytes.ts';
import { seededRandom } from '../../base/random.ts';
import { AddressBook, type Target, targetAt } from './address-book.ts';

const at = (port: number): Address => ({ host: '10.0.0.1', port });
const member = (port: number): Target => targetAt(at(port), utf8(`n${port}`));
const ports = (targets: readonly Target[]): number[] => targets.map(({ address }) => address.port);
const range = (length: number): number[] => Array.from({ length }, (_, i) => i + 1);
const all = (): boolean => true;

describe('AddressBook', () => {
	it('replaces the seeds of one source, and reports whether one is new', () => {
		const book = new AddressBook(10);
		book.setSeeds('static', [at(1)]);
		const lists = [[2, 3], [3], [3, 4]];
		expect(lists.map((list) => book.setSeeds('dns', list.map(at)))).toEqual([true, false, true]);
		expect(ports(book.nextSeeds(9, all))).toEqual([1, 3, 4]);
	});

	it('keeps the latest of the added seeds, each once', () => {
		const book = new AddressBook(6);
		for (const port of [1, 2, 3, 4, 4]) book.addSeeds('join', [at(port)]);
		expect(ports(book.nextSeeds(9, all))).toEqual([4, 3, 2]);
	});

	it('iterates round-robin over wanted seeds', () => {
		const book = new AddressBook(10);
		expect(book.nextSeeds(3, all)).toEqual([]);
		book.setSeeds('static', range(4).map(at));
		expect(ports(book.nextSeeds(3, all))).toEqual([1, 2, 3]);
		expect(ports(book.nextSeeds(2, ({ address }) => address.port !== 1))).toEqual([4, 2]);
	});

	it('picks the seed of a short list beside a long one', () => {
		const book = new AddressBook(1_000);
		book.setSeeds('dns', range(300).map(at));
		book.setSeeds('static', [at(999)]);
		for (const seed of range(10)) expect(ports(book.pickSeeds(2, seededRandom(seed), all))).toContain(999);
	});

	it('always picks a recent former member, and eventually every one', () => {
		const book = new AddressBook(1_000);
		for (const port of range(100)) book.addFormer(member(port));
		const random = seededRandom(1);
		const turns = range(1_000).map(() => ports(book.pickFormer(4, random, all)));
		expect(turns.every((turn) => new Set(turn).size === 4 && Math.max(...turn) >= 99)).toBe(true);
		expect(new Set(turns.flat()).size).toBe(100);
	});

	it('keeps two former members of one address apart', () => {
		const book = new AddressBook(10);
		book.addFormer(member(1));
		book.addFormer(targetAt(at(1), utf8('successor')));
		book.forget('successor');
		expect(book.pickFormer(9, seededRandom(1), all)).toEqual([member(1)]);
	});

	it('evicts the members that were former first, and never exceeds its limit', () => {
		const book = new AddressBook(4);
		for (const port of [1, 2, 3, 4, 1]) book.addFormer(member(port));
		book.setSeeds('a', range(9).map(at));
		expect(ports(book.pickFormer(9, seededRandom(1), all)).sort()).toEqual([1, 4]);
		for (const source of ['b', 'c']) book.setSeeds(source, range(9).map(at));
		expect(book.size).toBe(4);
	});
});
