// Simulation options with a random cluster size and fault profile, derived from a seed.

import { seededRandom } from '../../src/base/index.ts';
import { drawWeather, type SimulateOptions } from '../../src/sim/index.ts';

/** Small enough for hundreds of runs; `npm run bench -- hunt` draws up to 64 hosts. */
const MAX_NODES = 24;
const DURATION_MS = 12_000;

export function drawn(seed: number): SimulateOptions {
	return { seed, durationMs: DURATION_MS, weather: drawWeather(seededRandom(seed), MAX_NODES) };
}
