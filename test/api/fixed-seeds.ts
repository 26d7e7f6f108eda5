// The seeds of `npm run search -- --fixed`, which is part of the release check.

/** Each kind of search runs the seeds from 1 to this number, which takes one or two minutes. */
const LAST_SEED = {
	general: 200,
	protocol: 400,
	busy: 50,
	detection: 120,
	drain: 300,
	heavy: 60,
	hosts: 500,
	jobs: 600,
	listeners: 220,
	'mass-loss': 300,
	missed: 800,
	paths: 250,
	'rate-limits': 150,
	registries: 300,
	scaling: 130,
	schedules: 250,
	'set-tags': 900,
};

export type Kind = keyof typeof LAST_SEED;

/** Fresh seeds that have failed once. Add a seed when its fault is corrected. */
const REGRESSIONS: Partial<Record<Kind, readonly number[]>> = {
	drain: [15_169_517, 15_169_573],
	missed: [47_672_085, 47_672_318],
	'rate-limits': [82_518_712],
	schedules: [54_902_812],
	'set-tags': [67_143_488],
};

/**
 * Fixed seeds whose fault is not corrected yet, such as `jobs: { 17: 'One sentence about the fault.' }`. The check
 * prints the sentence, and fails only if such a seed passes.
 */
export const KNOWN_FAILURES: Partial<Record<Kind, Readonly<Record<number, string>>>> = {};

export function fixedSeeds(kind: Kind): number[] {
	const range = Array.from({ length: LAST_SEED[kind] }, (_, i) => i + 1);
	return [...range, ...(REGRESSIONS[kind] ?? [])];
}
