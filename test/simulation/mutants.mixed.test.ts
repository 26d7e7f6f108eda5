// Mutation tests of the checkers: every deliberate bug in src/swim is caught within a few seeds, and every checker
// catches one.
import { readFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { CHECKERS } from '../../src/sim/index.ts';
import { casesOfSuite, IS_SLOW_SUITE } from '../support/slow.ts';
import { MUTANTS, type Mutant } from './mutant-list.ts';
import { catchMutant, mutantRun, mutatedSimulate } from './mutated.ts';

describe('mutants', () => {
	it.each(casesOfSuite(MUTANTS, 0))('caught by $by within $seeds seeds: $name', async (mutant) => {
		expect(await catchMutant(mutant), `${mutant.by} reports no violation`).toBeDefined();
	});

	it('cover every checker', () => {
		// These two invariants apply to a whole run and have no checker file.
		const checkers = [...CHECKERS.map(({ name }) => name), 'throws', 'convergence'];
		expect([...new Set(MUTANTS.map(({ by }) => by))].sort()).toEqual(checkers.sort());
	});

	if (IS_SLOW_SUITE) {
		it('use runs that pass on the unmodified source', async () => {
			const nothing: Mutant = { name: 'nothing', by: 'none', edits: [], seeds: 60 };
			const simulate = await mutatedSimulate(nothing);
			for (let seed = 1; seed <= nothing.seeds; seed++) {
				expect(simulate(mutantRun(nothing, seed)).violations, `seed ${seed}`).toEqual([]);
			}
			for (const mutant of MUTANTS.filter(({ run }) => run)) {
				expect(simulate(mutantRun(mutant, 1)).violations, mutant.name).toEqual([]);
			}
		});
	}

	it('throw if their search text is no longer in the source', async () => {
		const gone: Mutant = { name: 'gone', by: 'none', edits: [['no such text', '']], seeds: 1 };
		await expect(mutatedSimulate(gone)).rejects.toThrow('src has 0 times: no such text');
	});

	it('every checker is documented with its invariant number', async () => {
		const text = await readFile('docs/simulation.md', 'utf8');
		for (const { name, invariant } of CHECKERS) expect(text).toContain(`| \`${name}\` | ${invariant} |`);
	});
});
