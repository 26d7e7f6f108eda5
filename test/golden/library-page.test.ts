// Checks the options, defaults and error codes in the library manual against the code.

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { OPTION_NAMES } from '../../src/mesh/options.ts';
import { DEFAULTS } from '../../src/swim/index.ts';

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
const page = read('docs/library.md');

/** The cells of the rows whose first cell is code: `| \`port\` | \`7946\` | … |`. */
function rows(section: string): (readonly string[])[] {
	const [, after = ''] = page.split(`\n## ${section}\n`);
	const [text = ''] = after.split('\n## ');
	return [...text.matchAll(/^\| `([^`]+)` \| (.*) \|$/gm)].map(([, name, rest]) => [name!, ...rest!.split(' | ')]);
}

it('docs/library.md lists every option of createMesh, in order', () => {
	expect(rows('Options').map(([name]) => name)).toEqual(OPTION_NAMES);
});

it('docs/library.md lists the actual protocol defaults', () => {
	const fixed = Object.entries(DEFAULTS).filter(
		([name, value]) => OPTION_NAMES.includes(name) && typeof value !== 'object',
	);
	const documented = Object.fromEntries(rows('Options').map(([name, value]) => [name, value]));
	expect(fixed.length).toBeGreaterThan(15);
	for (const [name, value] of fixed) expect([name, documented[name]]).toEqual([name, `\`${value}\``]);
});

it('docs/library.md lists every MeshError code', () => {
	const [, union = ''] = read('src/mesh/errors.ts').split('export type MeshErrorCode =');
	const codes = union.split(';')[0]!.match(/MESH_[A-Z_]+/g) ?? [];
	const documented = rows('Errors').map(([code]) => code);
	expect(codes.length).toBeGreaterThan(5);
	expect(documented.toSorted()).toEqual(codes.toSorted());
});
