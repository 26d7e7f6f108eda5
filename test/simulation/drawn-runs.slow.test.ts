// Simulations with random fault profiles from fixed seeds violate no invariant.

import { expect, it } from 'vitest';
import { simulate } from '../../src/sim/index.ts';
import { drawn } from '../support/drawn.ts';
import { caseLine } from '../support/hunt.ts';

const RUNS = 100;

it(`${RUNS} runs with random fault profiles violate no invariant`, () => {
	for (let seed = 1; seed <= RUNS; seed++) {
		const options = drawn(seed);
		expect(simulate(options).violations, caseLine(options)).toEqual([]);
	}
});
