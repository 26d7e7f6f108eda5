// Tests the tombstones of removed members.
import { describe, expect, it } from 'vitest';
import { utf8 } from '../../base/bytes.ts';
import { State } from '../member.ts';
import { Tombstones } from './tombstones.ts';

const DAY_MS = 86_400_000;
const a = utf8('a');

describe('silent tombstones', () => {
	it.each([State.dead, State.left])('in state %i reject alive messages up to their incarnation', (state) => {
		const tombstones = new Tombstones(10, DAY_MS);
		tombstones.add(a, 5, state, 0);
		expect(tombstones.refusing(a, 4, 1)).toBe(5);
		expect(tombstones.refusing(a, 5, 1)).toBe(5);
		expect(tombstones.refusing(a, 6, 1)).toBeUndefined();
		expect(tombstones.refusing(utf8('b'), 4, 1)).toBeUndefined();
	});

	it('expire on time even if the same update is received again', () => {
		const tombstones = new Tombstones(10, DAY_MS);
		tombstones.add(a, 5, State.dead, 0);
		tombstones.add(a, 5, State.dead, DAY_MS / 2);
		tombstones.add(a, 4, State.left, DAY_MS / 2);
		expect(tombstones.refusing(a, 5, DAY_MS - 1)).toBe(5);
		expect(tombstones.refusing(a, 5, DAY_MS)).toBeUndefined();
	});

	it('are replaced by newer updates only', () => {
		const tombstones = new Tombstones(10, DAY_MS);
		tombstones.add(a, 5, State.dead, 0);
		tombstones.add(a, 5, State.left, 0);
		tombstones.add(a, 7, State.dead, 100);
		tombstones.add(a, 6, State.left, 200);
		expect(tombstones.refusing(a, 7, DAY_MS + 50)).toBe(7);
		expect(tombstones.size).toBe(1);
	});

	it('are removed when the member is alive again', () => {
		const tombstones = new Tombstones(10, DAY_MS);
		tombstones.add(a, 5, State.dead, 0);
		tombstones.remove(a);
		expect(tombstones.refusing(a, 1, 1)).toBeUndefined();
		expect(tombstones.size).toBe(0);
	});

	it('are bounded: the oldest is evicted first', () => {
		const tombstones = new Tombstones(100, DAY_MS);
		for (let i = 0; i < 1_000; i++) tombstones.add(utf8(`m${i}`), 1, State.dead, i);
		expect(tombstones.size).toBe(100);
		expect(tombstones.refusing(utf8('m899'), 1, 1_000)).toBeUndefined();
		expect(tombstones.refusing(utf8('m900'), 1, 1_000)).toBe(1);
	});

	it('are purged after expiry when a new one is added', () => {
		const tombstones = new Tombstones(100, 1_000);
		for (let i = 0; i < 50; i++) tombstones.add(utf8(`m${i}`), 1, State.dead, 0);
		tombstones.add(a, 1, State.dead, 1_000);
		expect(tombstones.size).toBe(1);
	});

	it('are not stored when the limit is 0', () => {
		const tombstones = new Tombstones(0, DAY_MS);
		tombstones.add(a, 5, State.dead, 0);
		expect(tombstones.size).toBe(0);
	});
});
