// The first seeds of the mass loss search.

import { expect, it } from 'vitest';
import { seedsOfSuite } from '../support/slow.ts';
import { runMassLoss, runReturningMinority } from './mass-loss-seed.ts';

const SEEDS = seedsOfSuite(20, 2);
/** One of six survives, which is no small minority. */
const LONE_SURVIVOR_SEED = 1005;

it.each([...SEEDS, LONE_SURVIVOR_SEED])(
	'seed %i: the survivors of a mass loss correct their routes and views in time',
	(seed) => {
		expect(runMassLoss(seed)).toEqual([]);
	},
);

it.each(SEEDS)('seed %i: a minority that returns causes no death in the majority', (seed) => {
	expect(runReturningMinority(seed)).toEqual([]);
});
