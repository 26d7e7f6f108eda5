// A few runs with random fault profiles; drawn-runs.slow.test.ts has more. Each run is determined by its seed.
import { describe, expect, it } from 'vitest';
import { type Observer, shrink, simulate, WEATHERS } from '../../src/sim/index.ts';
import { drawn } from '../support/drawn.ts';
import { caseLine, hunt } from '../support/hunt.ts';
import { casesOfSuite, IS_SLOW_SUITE, slowIt } from '../support/slow.ts';
import { mutatedSimulate } from './mutated.ts';

describe('seed search', () => {
	if (IS_SLOW_SUITE) {
		it('finds no false death with 5 % loss and stalls under 5 s', () => {
			const weather = { ...WEATHERS.lan, link: { ...WEATHERS.lan.link, loss: 0.05 }, stalls: 10, stallMs: 4_900 };
			const report = hunt({ runs: 10, durationMs: 20_000, weather });
			expect(report).toMatchObject({ runs: 10, failures: [], classes: { mild: { runs: 10, falseDeaths: 0 } } });
			expect(report.classes.mild.falseSuspicions).toBeGreaterThan(0);
		});
	}

	it.each(casesOfSuite(['calm', 'lan', 'cloud', 'storm']))('the %s fault profile violates no invariant', (name) => {
		const report = simulate({ seed: 7, weather: WEATHERS[name] });
		expect(report.violations).toEqual([]);
		expect(report.convergedMs).toBeLessThanOrEqual(report.boundMs);
	});

	slowIt('stops when isOver returns true', () => {
		let looks = 0;
		const report = hunt({ isOver: () => ++looks > 40, durationMs: 5_000, weather: WEATHERS.calm });
		expect(report.runs).toBeGreaterThan(0);
		expect(looks).toBeGreaterThan(40);
	});
});

describe('a run', () => {
	slowIt('is identical for the same seed and differs for another', () => {
		const [first, second, other] = [11, 11, 12].map((seed) => simulate(drawn(seed)));
		expect(second).toEqual(first);
		expect(other?.stateHash).not.toBe(first?.stateHash);
	});

	if (IS_SLOW_SUITE) {
		it('violates no invariant and sends no packet over 1,400 bytes, for 20 random profiles', () => {
			let [count, largest] = [0, 0];
			const observe = () => ({
				packet: (...[, , bytes]: Parameters<NonNullable<Observer['packet']>>) => {
					count++;
					largest = Math.max(largest, bytes.length);
				},
			});
			for (let seed = 1; seed <= 20; seed++) {
				expect(simulate({ ...drawn(seed), observe }).violations, `seed ${seed}`).toEqual([]);
			}
			expect(count).toBeGreaterThan(10_000);
			expect(largest).toBeGreaterThan(1_000);
			expect(largest).toBeLessThanOrEqual(1_400);
		});
	}

	it('is not affected by the checkers', () => {
		const watched = simulate(drawn(5));
		const unwatched = simulate({ ...drawn(5), checks: [] });
		expect(unwatched.stateHash).toBe(watched.stateHash);
	});

	slowIt('can be reproduced from its caseLine', () => {
		const options = drawn(9);
		const again = simulate(JSON.parse(caseLine(options)));
		expect(again.stateHash).toBe(simulate(options).stateHash);
	});
});

if (IS_SLOW_SUITE) {
	describe('shrinking', () => {
		it('reduces hosts, faults and duration while the same checker still fails', async () => {
			const broken = await mutatedSimulate({
				name: 'a leave is treated as a death',
				by: 'goodbyes',
				edits: [['const state = sameBytes(name, from) ? State.left : State.dead;', 'const state = State.dead;']],
				seeds: 1,
			});
			const options = { seed: 3, durationMs: 20_000, weather: { ...WEATHERS.storm, nodes: 12, leaves: 12 } };
			const before = broken(options);
			expect(before.violations.length).toBeGreaterThan(0);
			const { report, tries } = shrink(options, { mostTries: 100 }, broken);
			expect(report.violations.map(({ checker }) => checker)).toContain(before.violations[0]!.checker);
			expect(report.weather.nodes).toBeLessThan(12);
			expect(report.history.length).toBeLessThanOrEqual(2);
			expect(report.durationMs).toBeLessThan(20_000);
			expect(tries).toBeLessThanOrEqual(100);
		});
	});
}
