// Tests how many missing members indicate a partition at each cluster size.
import { describe, expect, it } from 'vitest';
import { utf8 } from '../bytes.ts';
import { resolveConfig } from '../config.ts';
import { State } from '../member.ts';
import type { Context } from '../state/context.ts';
import { IdentityPool } from '../state/identity.ts';
import { MemberTable } from '../state/member-table.ts';
import { looksLikePartition } from './partition.ts';

const NOW = 60_000;
const VICTIM = 0;
const pool = new IdentityPool(() => ({}));
const address = { addr: Uint8Array.of(10, 0, 0, 1), port: 7946, meta: new Uint8Array(0) };

/** Creates a cluster in which `missing` members are in the given state. */
function cluster(size: number, missing: number, state: State, changedAt = NOW - 1_000): Context {
	const table = new MemberTable();
	for (let i = 0; i < size; i++) {
		const identity = pool.identity({ ...address, name: utf8(`n${i}`), vsn: Uint8Array.of(1, 5, 2, 0, 0, 0) });
		const slot = table.insert(identity, 1, State.alive, 0);
		if (slot > 0 && slot <= missing) table.setState(slot, state, changedAt);
	}
	return { table, now: NOW, config: resolveConfig({ name: 'n1' }) } as Partial<Context> as Context;
}

describe('partition detection', () => {
	it.each([
		[5, 0],
		[16, 2],
		[64, 8],
		[1_000, 8],
	])('assumes a partition among %i members when more than %i others are suspect', (size, max) => {
		expect(looksLikePartition(cluster(size, max, State.suspect), VICTIM)).toBe(false);
		expect(looksLikePartition(cluster(size, max + 1, State.suspect), VICTIM)).toBe(true);
	});

	it('counts deaths within the suspicion timeout, but not earlier deaths or leaves', () => {
		expect(looksLikePartition(cluster(7, 1, State.dead), VICTIM)).toBe(true);
		expect(looksLikePartition(cluster(7, 1, State.dead, NOW - 5_000), VICTIM)).toBe(false);
		expect(looksLikePartition(cluster(7, 1, State.left), VICTIM)).toBe(false);
	});
});
