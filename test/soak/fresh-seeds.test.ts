// A time-limited search with new random seeds. Prints how to reproduce any invariant violation.
import { randomInt } from 'node:crypto';
import { expect, it } from 'vitest';
import { type Failure, shrink } from '../../src/sim/index.ts';
import { caseLine, hunt, reproduction } from '../support/hunt.ts';

const HUNT_MS = 20_000;
const SHRINK_MS = 60_000;
/** Allows for shrinking a late failure on a busy machine. */
const TIMEOUT_MS = 5 * (HUNT_MS + SHRINK_MS);
const SEEDS = 0x1_0000_0000;

it(
	`soak: ${HUNT_MS / 1000} s of fresh seeds break no invariant`,
	() => {
		const report = hunt({
			seed: randomInt(SEEDS / 2),
			durationMs: 15_000,
			shrink: false,
			isOver: isOverAfter(HUNT_MS),
		});
		expect(report.failures.map(howToRepeat)).toEqual([]);
		expect(report.runs).toBeGreaterThan(0);
	},
	TIMEOUT_MS,
);

function howToRepeat({ report }: Failure): object {
	const { seed, durationMs, violations } = report;
	const shrunk = shrink({ seed, durationMs }, { isOver: isOverAfter(SHRINK_MS) });
	return { again: reproduction({ seed, durationMs }), violation: violations[0], regression: caseLine(shrunk.options) };
}

function isOverAfter(ms: number): () => boolean {
	const startedAt = performance.now();
	return () => performance.now() - startedAt > ms;
}
