// Every conclusion code of `why` is documented in the manual and triggered by a test.

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { LIKELY_CODES, SELF_CODES } from '../../src/status/index.ts';

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

const page = read('docs/operating.md');
const section = page.slice(page.indexOf('### What why concludes'), page.indexOf('## Resources'));
const rows = [...section.matchAll(/^\| `([a-z-]+)` \| .* \| (.*) \|$/gm)];
const codes = [...LIKELY_CODES, ...SELF_CODES];

it('the manual lists exactly the codes of why', () => {
	expect(rows.map(([, code]) => code).sort()).toEqual([...codes].sort());
});

it('marks guesses as likely, and facts not', () => {
	const facts = rows.filter(([, , sentence]) => !/likely/i.test(sentence as string)).map(([, code]) => code);
	expect(facts.sort()).toEqual(
		[
			...['address-taken', 'forgotten', 'healthy', 'label', 'left', 'name-conflict', 'restarted'],
			...['self', 'self-name-lost', 'self-name-shared', 'self-overloaded', 'slow-acks', 'udp-blocked', 'unknown'],
			...['unreachable-for-a-while', 'version'],
		].sort(),
	);
});

it('has a test for every code', () => {
	const simulated = ['why', 'why-name', 'why-network'].map((name) => `test/simulation/${name}.test.ts`);
	const text = [...simulated, 'src/status/why/evidence.test.ts'].map(read).join('');
	expect(codes.filter((code) => !text.includes(`'${code}'`))).toEqual([]);
});
