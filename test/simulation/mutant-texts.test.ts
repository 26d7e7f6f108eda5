// Most mutants are built only by `npm run test:slow`. This notices at once when one no longer fits the source.

import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { checkEdits } from '../support/without.ts';
import { editsOf, LATE_GOSSIP, VARIANTS } from '../support/without-list.ts';
import { MUTANTS } from './mutant-list.ts';

it('the source has the text of each mutant and ablation of the state machine', () => {
	const mutants = MUTANTS.map(({ edits }) => edits.map(([find, replace]) => ({ find, replace })));
	expect(() => checkEdits([...mutants, ...VARIANTS.map(editsOf), [LATE_GOSSIP]])).not.toThrow();
});

it('every seed search with mutants checks their texts too', () => {
	const unchecked = readdirSync('test/api')
		.filter((name) => name.endsWith('.test.ts'))
		.filter((name) => {
			const code = readFileSync(`test/api/${name}`, 'utf8');
			return code.includes('importEdited') && !code.includes('checkEdits(');
		});
	expect(unchecked).toEqual([]);
});

it('a text that is missing or ambiguous is an error', () => {
	expect(() => checkEdits([[{ find: 'no such text', replace: '' }]])).toThrow('src has 0 times: no such text');
	expect(() => checkEdits([[{ find: 'const NEVER =', replace: '' }]])).toThrow(/src has \d+ times/);
});
