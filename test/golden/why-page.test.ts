// Every conclusion code of `why` is documented in the manual and triggered by a test.

import { expect, it } from 'vitest';
import { LIKELY_CODES, SELF_CODES } from '../../src/status/index.ts';
import { read, rowsUnder } from '../support/manual.ts';

const rows = rowsUnder(read('docs/reference.md'), 'Conclusions of why');
const codes = [...LIKELY_CODES, ...SELF_CODES];

it('the manual lists exactly the codes of why', () => {
	expect(rows.map(([code]) => code).sort()).toEqual([...codes, 'health-check'].sort());
});

it('has a test for every code', () => {
	const simulated = ['why.mixed', 'why-name.mixed', 'why-network.slow'].map(
		(name) => `test/simulation/${name}.test.ts`,
	);
	const text = [...simulated, 'src/status/why/evidence.test.ts'].map(read).join('');
	expect(codes.filter((code) => !text.includes(`'${code}'`))).toEqual([]);
});
