// The oldest versions that docs/stability.md promises are those that the package declares and the tests use.

import { expect, it } from 'vitest';
import { read } from '../support/manual.ts';

const page = read('docs/stability.md');

it('the package accepts Node.js 26', () => {
	expect(page).toContain('Node.js 26 or newer');
	expect(JSON.parse(read('package.json')).engines.node).toBe('>=26');
});

it('the declarations are tested with TypeScript 5.6', () => {
	expect(page).toContain('TypeScript 5.6 or newer');
	expect(read('test/tools/package.json')).toContain('"typescript-5.6": "npm:typescript@5.6.');
});
