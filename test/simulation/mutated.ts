// Builds a simulator with a deliberate bug, and counts the seeds until the expected checker catches it.

import { seededRandom } from '../../src/base/index.ts';
import { drawWeather, type SimulateOptions, type simulate } from '../../src/sim/index.ts';
import { importEdited } from '../support/without.ts';
import type { Mutant } from './mutant-list.ts';

/** Small clusters and short runs: most bugs need no more. */
export function mutantRun({ run }: Pick<Mutant, 'run'>, seed: number): SimulateOptions {
	if (run) return { ...run, seed };
	return { seed, durationMs: 12_000, weather: drawWeather(seededRandom(seed), 12) };
}

export interface Caught {
	/** Number of seeds run until the expected checker reported a violation. */
	readonly seeds: number;
	/** Other checkers that reported violations by then, sorted. */
	readonly also: readonly string[];
}

/** Tries consecutive seeds. Returns undefined if the mutant is not caught within `mutant.seeds`. */
export async function catchMutant(mutant: Mutant): Promise<Caught | undefined> {
	const simulate = await mutatedSimulate(mutant);
	const objected = new Set<string>();
	const { firstSeed = 1 } = mutant;
	for (let seeds = 1; seeds <= mutant.seeds; seeds++) {
		const run = mutantRun(mutant, firstSeed + seeds - 1);
		for (const { checker } of simulate(run).violations) objected.add(checker);
		if (objected.delete(mutant.by)) return { seeds, also: [...objected].sort() };
	}
	return undefined;
}

/** @throws {Error} if a search text does not occur exactly once; update the mutant to match the source. */
export async function mutatedSimulate({ edits }: Mutant): Promise<typeof simulate> {
	const module = await importEdited<{ simulate: typeof simulate }>(
		'sim/simulate.ts',
		edits.map(([find, replace]) => ({ find, replace })),
	);
	return module.simulate;
}
