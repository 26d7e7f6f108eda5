// Tests the public API of the ring: lookups, balance, key types and weights.

import { describe, expect, it } from 'vitest';
import { utf8 } from '../base/index.ts';
import { createHashRing, type HashRing } from './hash-ring.ts';

const KEYS = Array.from({ length: 2_000 }, (_, i) => `key-${i}`);

function ringOf(...members: (string | [name: string, weight: number])[]): HashRing {
	const ring = createHashRing();
	for (const member of members) typeof member === 'string' ? ring.add(member) : ring.add(...member);
	return ring;
}

function ownersOf(ring: HashRing): (string | undefined)[] {
	return KEYS.map((key) => ring.owner(key));
}

describe('an empty ring', () => {
	it('has no owner for any key', () => {
		const ring = createHashRing();
		expect(ring.owner('key')).toBeUndefined();
		expect(ring.owners('key', 3)).toEqual([]);
		expect(ring.shares()).toEqual([]);
		expect(ring.size).toBe(0);
		expect(ring.fingerprint).toBe('0000000000000000');
	});

	it('results from removing the last member', () => {
		const ring = ringOf('a');
		expect(ring.owner('key')).toBe('a');
		ring.remove('a');
		expect(ring.owner('key')).toBeUndefined();
		expect(ring.fingerprint).toBe('0000000000000000');
	});
});

describe('membership changes and balance', () => {
	it('add is idempotent, so one remove after repeated adds leaves no orphan points', () => {
		const ring = ringOf('a', 'b', 'b');
		ring.add('b');
		ring.remove('b');
		expect(ownersOf(ring)).toEqual(KEYS.map(() => 'a'));
		expect(KEYS.flatMap((key) => ring.owners(key, 5))).toEqual(KEYS.map(() => 'a'));
		expect(ring.fingerprint).toBe(ringOf('a').fingerprint);
	});

	it('every key has an owner after a member flaps three times and is removed', () => {
		const ring = ringOf('a', 'b', 'c');
		for (let flap = 0; flap < 3; flap++) {
			ring.remove('c');
			ring.add('c');
			ring.add('c');
			ring.owner('key');
		}
		ring.remove('c');
		expect(ownersOf(ring)).toEqual(ownersOf(ringOf('a', 'b')));
	});

	it('lookups have no side effects and return no stale owner', () => {
		const ring = ringOf('a', 'b', 'c');
		const [before, print] = [ownersOf(ring), ring.fingerprint];
		for (const key of KEYS) ring.owners(key, 2);
		expect([ownersOf(ring), ring.fingerprint]).toEqual([before, print]);
		const key = KEYS.find((each) => ring.owner(each) === 'c') as string;
		ring.remove('c');
		expect(ring.owner(key)).not.toBe('c');
	});

	it('each of ten members owns within 15 % of its fair share', () => {
		for (let cluster = 0; cluster < 50; cluster++) {
			const ring = ringOf(...Array.from({ length: 10 }, (_, i) => `cluster${cluster}-longbow-${i}`));
			const shares = ring.shares().map((each) => each.share * 10);
			expect(Math.max(...shares)).toBeLessThan(1.15);
			expect(Math.min(...shares)).toBeGreaterThan(0.85);
		}
	});

	it('none of 100 members owns more than 1.1 times the mean of a million keys', () => {
		const ring = ringOf(...Array.from({ length: 100 }, (_, i) => `longbow-${i}`));
		const keys = new Map<string | undefined, number>();
		for (let i = 0; i < 1_000_000; i++) {
			const owner = ring.owner(`user:${i}`);
			keys.set(owner, (keys.get(owner) ?? 0) + 1);
		}
		expect(Math.max(...keys.values()) / 10_000).toBeLessThanOrEqual(1.1);
	});

	it('a change moves on average at most 1.05 times the minimum number of keys', () => {
		const ring = ringOf(...Array.from({ length: 100 }, (_, i) => `longbow-${i}`));
		const keys = Array.from({ length: 20_000 }, (_, i) => `user:${i}`);
		let owners = keys.map((key) => ring.owner(key));
		let ratios = 0;
		for (let change = 0; change < 20; change++) {
			// Alternate additions and removals; each should move 1/101 of the keys.
			if (change % 2 === 0) ring.add(`longbow-${100 + change}`);
			else ring.remove(`longbow-${change}`);
			const now = keys.map((key) => ring.owner(key));
			const moved = now.filter((owner, i) => owner !== owners[i]).length;
			ratios += moved / (keys.length / 101);
			owners = now;
		}
		expect(ratios / 20).toBeLessThanOrEqual(1.05);
	});
});

describe('owners', () => {
	it('returns the owner first, then distinct members up to the ring size', () => {
		const ring = ringOf('a', 'b', 'c', ['nothing', 0]);
		for (const key of KEYS.slice(0, 100)) {
			const owners = ring.owners(key, 10);
			expect(owners[0]).toBe(ring.owner(key));
			expect(owners.toSorted()).toEqual(['a', 'b', 'c']);
			expect(ring.owners(key, 2)).toEqual(owners.slice(0, 2));
		}
		expect(ring.owners('key', 0)).toEqual([]);
		expect(ring.owners('key', -1)).toEqual([]);
		expect(ring.owners('key', Number.NaN)).toEqual([]);
	});

	it('takes a string as its UTF-8 bytes', () => {
		const ring = ringOf('a', 'b', 'c', 'd');
		for (const key of ['', 'plain', 'grüße', '日本語', '🏹', 'x'.repeat(256), 'x'.repeat(257), `${'x'.repeat(200)}é`]) {
			expect(ring.owners(utf8(key), 4)).toEqual(ring.owners(key, 4));
		}
	});
});

describe('keys', () => {
	const ring = ringOf('red', 'green', 'blue');

	it('a number or bigint has the same owner as its decimal string', () => {
		const ids = Array.from({ length: 200 }, (_, id) => id * 7_919);
		expect(ids.map((id) => ring.owner(id))).toEqual(ids.map((id) => ring.owner(String(id))));
		expect(ids.map((id) => ring.owner(BigInt(id)))).toEqual(ids.map((id) => ring.owner(String(id))));
		expect(new Set(ids.map((id) => ring.owner(id))).size).toBe(3);
		expect([ring.owner(-1.5), ring.owner(-0)]).toEqual([ring.owner('-1.5'), ring.owner('0')]);
		expect(ring.owners(9_007_199_254_740_993n, 2)).toEqual(ring.owners('9007199254740993', 2));
	});

	it.each([
		[undefined, 'key: undefined is not a string, number, bigint or Uint8Array'],
		[null, 'key: null is not a string, number, bigint or Uint8Array'],
		[{ id: 1 }, 'key: an object (Object) is not a string, number, bigint or Uint8Array'],
		[['a'], 'key: an object (Array) is not a string, number, bigint or Uint8Array'],
		[true, 'key: true is not a string, number, bigint or Uint8Array'],
		[Number.NaN, 'key: NaN is not a finite number'],
		[2 ** 53, 'key: 9007199254740992 is too large to be exact as a number; pass it as a bigint or a string'],
	])('rejects the key %s with a TypeError, even on an empty ring', (key: unknown, message: string) => {
		for (const each of [ring, createHashRing()]) {
			expect(() => each.owner(key as string)).toThrow(new TypeError(message));
			expect(() => each.owners(key as string, 2)).toThrow(new TypeError(message));
		}
	});

	it('clone returns an independent ring', () => {
		const [before, keys] = [createHashRing(), ['a', 'b', 'c', 'd', 'e']];
		for (const name of ['x', 'y']) before.add(name);
		const owners = (each: HashRing): unknown => keys.map((key) => each.owner(key));
		const [copy, expected] = [before.clone(), owners(before)];
		expect([copy.fingerprint, owners(copy)]).toEqual([before.fingerprint, expected]);
		before.remove('x');
		expect([copy.size, owners(copy), owners(before)]).toEqual([2, expected, keys.map(() => 'y')]);
		copy.remove('y');
		expect([owners(copy), owners(before)]).toEqual([keys.map(() => 'x'), keys.map(() => 'y')]);
	});

	it('rejects a member name that is not a string', () => {
		expect(() => createHashRing().add(7 as unknown as string)).toThrow(new TypeError('member: 7 is not a string'));
	});
});

describe('weights', () => {
	it('shares follow the weights', () => {
		const ring = ringOf(['a', 1], ['b', 2], ['c', 5], ['d', 0]);
		expect(ring.shares().map((each) => [each.member, each.weight])).toEqual([
			['a', 1],
			['b', 2],
			['c', 5],
			['d', 0],
		]);
		const [a, b, c, d] = ring.shares().map((each) => each.share) as [number, number, number, number];
		expect(a).toBeCloseTo(1 / 8, 1);
		expect(b).toBeCloseTo(2 / 8, 1);
		expect(c).toBeCloseTo(5 / 8, 1);
		expect(d).toBe(0);
		expect(a + b + c).toBeCloseTo(1, 12);
	});

	it('weight 0 is in the ring and owns nothing', () => {
		const ring = ringOf(['idle', 0]);
		expect(ring.has('idle')).toBe(true);
		expect(ring.size).toBe(1);
		expect(ring.owner('key')).toBeUndefined();
		ring.add('idle', 1);
		expect(ring.owner('key')).toBe('idle');
	});

	it('the fingerprint changes with a weight, and is restored with it', () => {
		const ring = ringOf('a', 'b');
		const before = ring.fingerprint;
		ring.add('b', 3);
		expect(ring.fingerprint).not.toBe(before);
		ring.add('b');
		expect(ring.fingerprint).toBe(before);
	});

	it.each([-1, 1_001, 1.5, Number.NaN, Number.POSITIVE_INFINITY])('rejects the weight %s', (weight) => {
		expect(() => createHashRing().add('a', weight)).toThrow(RangeError);
	});
});

it('owners and fingerprint of a fixed ring stay the same across releases', () => {
	const ring = ringOf('longbow-0', 'longbow-1', ['longbow-2', 3]);
	expect(ring.fingerprint).toBe('0d8045b1879c2253');
	expect(['', 'a', 'customer/42', '🏹'].map((key) => ring.owners(key, 2).join(' '))).toEqual([
		'longbow-2 longbow-1',
		'longbow-2 longbow-0',
		'longbow-2 longbow-0',
		'longbow-1 longbow-2',
	]);
});
