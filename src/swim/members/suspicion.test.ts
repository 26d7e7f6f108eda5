// Tests the suspicion timeout (Lifeguard §IV-B) against values computed by memberlist.
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { type Config, resolveConfig } from '../config.ts';
import { confirmationsNeeded, Suspicion, suspicionMinMs, suspicionTimeoutMs } from './suspicion.ts';

interface Formulas {
	readonly suspicion: readonly {
		confirmations: number;
		k: number;
		max_ms: number;
		min_ms: number;
		timeout_ms: number;
	}[];
	readonly scaling: readonly { n: number; suspicionMin_ms_mult4_1s: number }[];
}
const formulas: Formulas = JSON.parse(
	readFileSync(new URL('../../../test/golden/vectors/formulas.json', import.meta.url), 'utf8'),
);

const config: Config = resolveConfig({ name: 'a' });

describe('Lifeguard §IV-B: the timeout decreases logarithmically with confirmations', () => {
	it.each(formulas.suspicion)(
		'$confirmations of $k confirmations between $min_ms and $max_ms ms: $timeout_ms ms',
		({ confirmations, k, min_ms, max_ms, timeout_ms }) => {
			expect(suspicionTimeoutMs(confirmations, k, min_ms, max_ms)).toBe(timeout_ms);
		},
	);

	it('starts at the minimum when no member can confirm', () => {
		expect(suspicionTimeoutMs(0, 0, 5_000, 30_000)).toBe(5_000);
	});

	it('never falls below the minimum', () => {
		expect(suspicionTimeoutMs(9, 2, 5_000, 30_000)).toBe(5_000);
	});
});

describe('suspicionTimeout auto is the formula of memberlist with multiplier 4', () => {
	it.each(formulas.scaling)(
		'at $n members and 1 s: $suspicionMin_ms_mult4_1s ms',
		({ n, suspicionMin_ms_mult4_1s }) => {
			const auto = resolveConfig({ name: 'a', protocolPeriodMs: 1_000, suspicionTimeoutMs: 'auto' });
			expect(suspicionMinMs(auto, n)).toBeCloseTo(suspicionMin_ms_mult4_1s, 6);
		},
	);

	it('uses a numeric timeout unchanged at any cluster size', () => {
		for (const n of [1, 10, 10_000]) expect(suspicionMinMs(config, n)).toBe(5_000);
	});

	it.each(formulas.scaling)(
		'a foreign member among $n has at least the $suspicionMin_ms_mult4_1s ms that memberlist gives it',
		({ n, suspicionMin_ms_mult4_1s }) => {
			const quick = resolveConfig({ name: 'a', suspicionTimeoutMs: 'auto' });
			expect(suspicionMinMs(quick, n, true)).toBeCloseTo(suspicionMin_ms_mult4_1s, 6);
			expect(suspicionMinMs(config, n, true)).toBeCloseTo(Math.max(5_000, suspicionMin_ms_mult4_1s), 6);
			const slow = resolveConfig({ name: 'a', suspicionTimeoutMs: 'auto', protocolPeriodMs: 5_000 });
			expect(suspicionMinMs(slow, n, true)).toBe(suspicionMinMs(slow, n));
		},
	);
});

describe('an unconfirmed suspicion lasts longer when enough members could confirm it', () => {
	it.each([
		{ n: 2, needed: 0, timeouts: [5_000] },
		{ n: 3, needed: 0, timeouts: [5_000] },
		{ n: 4, needed: 2, timeouts: [30_000, 14_226, 5_000] },
		{ n: 5, needed: 2, timeouts: [30_000, 14_226, 5_000] },
		{ n: 10, needed: 2, timeouts: [30_000, 14_226, 5_000] },
		{ n: 100, needed: 2, timeouts: [30_000, 14_226, 5_000] },
	])('$n members need $needed confirmations: $timeouts ms', ({ n, needed, timeouts }) => {
		expect(confirmationsNeeded(n)).toBe(needed);
		const suspicion = new Suspicion(7, 'first', 1_000, n, config);
		const deadlines = [suspicion.deadAt];
		for (let i = 0; i < needed; i++) {
			expect(suspicion.confirm(`other-${i}`)).toBe(true);
			deadlines.push(suspicion.deadAt);
		}
		expect(deadlines).toEqual(timeouts.map((ms) => 1_000 + ms));
	});
});

describe('a running suspicion', () => {
	it('counts each suspecting member once, up to the required number of confirmations', () => {
		const suspicion = new Suspicion(7, 'first', 0, 10, config);
		expect(suspicion.confirm('first')).toBe(false);
		expect(suspicion.confirm('second')).toBe(true);
		expect(suspicion.confirm('second')).toBe(false);
		expect(suspicion.confirm('third')).toBe(true);
		expect(suspicion.confirm('fourth')).toBe(false);
		expect(suspicion.accusers).toEqual(['first', 'second', 'third']);
		expect(suspicion.deadAt).toBe(5_000);
	});

	it('reminds the suspect at intervals of the minimum timeout while confirmations are missing', () => {
		const suspicion = new Suspicion(7, 'first', 1_000, 10, config);
		expect(suspicion.nextAt).toBe(6_000);
		suspicion.reminded(6_000);
		expect(suspicion.nextAt).toBe(11_000);
		suspicion.confirm('second');
		suspicion.confirm('third');
		expect(suspicion.nextAt).toBe(suspicion.deadAt - 2 * config.ackTimeoutMs);
	});

	it('sends two final pings, one ack timeout apart, before declaring the member dead', () => {
		const suspicion = new Suspicion(7, 'first', 1_000, 2, config);
		expect(suspicion.isFinalPingDue(5_799)).toBe(false);
		expect(suspicion.nextAt).toBe(5_800);
		suspicion.finalPingSent(5_800);
		expect(suspicion.isFinalPingDue(5_800)).toBe(false);
		expect([suspicion.nextAt, suspicion.deadAt]).toEqual([5_900, 6_000]);
		suspicion.finalPingSent(5_900);
		expect([suspicion.nextAt, suspicion.deadAt]).toEqual([6_000, 6_000]);
	});

	it('waits for the final pings even when confirmations shorten the timeout', () => {
		const suspicion = new Suspicion(7, 'first', 0, 10, config);
		suspicion.confirm('second');
		suspicion.confirm('third');
		expect(suspicion.isFinalPingDue(20_000)).toBe(true);
		suspicion.finalPingSent(20_000);
		expect(suspicion.deadAt).toBe(20_000 + 2 * config.ackTimeoutMs);
	});

	it('restarts its timeout and keeps its accusers when renewed', () => {
		const suspicion = new Suspicion(7, 'first', 1_000, 10, config);
		suspicion.renew(4_000);
		expect(suspicion.accusers).toEqual(['first']);
		expect([suspicion.nextAt, suspicion.deadAt]).toEqual([9_000, 34_000]);
	});

	it('ignores confirmations when none are needed', () => {
		const suspicion = new Suspicion(7, 'first', 0, 2, config);
		expect(suspicion.confirm('second')).toBe(false);
		expect(suspicion.deadAt).toBe(5_000);
	});

	it('is extended by the duration of a local stall', () => {
		const suspicion = new Suspicion(7, 'first', 0, 2, config);
		suspicion.delay(300);
		expect(suspicion.deadAt).toBe(5_300);
	});

	const REFUSED_BY = ['first', 'second'];

	it('expires at the earliest deadline set by refused connections', () => {
		const suspicion = new Suspicion(7, 'first', 1_000, 10, config);
		suspicion.hasten(1_200, 100, REFUSED_BY);
		suspicion.hasten(1_250, 100, ['first', 'third']);
		expect([suspicion.deadAt, suspicion.refusedBy]).toEqual([1_300, REFUSED_BY]);
	});

	it('has seven pings before a hastened death', () => {
		const suspicion = new Suspicion(7, 'first', 0, 10, config);
		suspicion.hasten(0, 80, REFUSED_BY);
		const pings: number[] = [];
		for (let at = suspicion.nextAt; suspicion.takeHastenedPing(at); at = suspicion.nextAt) pings.push(at);
		expect([pings, suspicion.nextAt]).toEqual([[10, 20, 30, 40, 50, 60, 70], suspicion.deadAt]);
	});

	it.each<[string, (suspicion: Suspicion) => void, number]>([
		['a cut', (suspicion) => suspicion.unhasten(), 31_000],
		['a renewal', (suspicion) => suspicion.renew(1_050), 31_050],
	])('returns to its normal timeout after %s', (_, change, deadAt) => {
		const suspicion = new Suspicion(7, 'first', 1_000, 10, config);
		suspicion.hasten(1_000, 100, REFUSED_BY);
		change(suspicion);
		expect([suspicion.deadAt, suspicion.refusedBy]).toEqual([deadAt, undefined]);
	});

	it('is delayed by a stall of its node, with its hastened death and the pings before that', () => {
		const suspicion = new Suspicion(7, 'first', 1_000, 10, config);
		suspicion.hasten(1_000, 100, REFUSED_BY);
		const pingAt = suspicion.nextAt;
		suspicion.delay(200);
		expect([suspicion.nextAt, suspicion.deadAt]).toEqual([pingAt + 200, 1_300]);
		suspicion.unhasten();
		expect(suspicion.deadAt).toBe(31_200);
	});
});
