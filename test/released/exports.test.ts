// The package exports each name that the manual and the examples of the release show.
//
// A line of documented-names.txt has the entry point, the name, and `value` or `type`.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { repository } from '../package/installed.ts';
import { moduleExports } from '../support/module-exports.ts';
import { entryPointsOf, importEntryPoint } from './entry-points.ts';
import { release } from './release-build.ts';

const DOCUMENTED = readFileSync(join(import.meta.dirname, 'documented-names.txt'), 'utf8')
	.trim()
	.split('\n');

/** The documented values of a built package, each with `class` or its `typeof`. */
function kindsIn(directory: string): Promise<string[]> {
	const values = DOCUMENTED.map((line) => line.split(' ')).filter(([, , kind]) => kind === 'value');
	return Promise.all(
		values.map(async ([entryPoint, name]) => {
			const value = (await importEntryPoint(directory, entryPoint!.slice(1)))[name!];
			return `${entryPoint} ${name} ${/^class\b/.test(String(value)) ? 'class' : typeof value}`;
		}),
	);
}

it('each documented name is declared', () => {
	const entryPoints = [...entryPointsOf(repository)];
	const exports = moduleExports(entryPoints.map(([, { types }]) => join(repository, types)));
	const declared = entryPoints.flatMap(([subpath], i) =>
		exports[i]!.map(({ name, isValue }) => `.${subpath} ${name} ${isValue ? 'value' : 'type'}`),
	);
	expect(DOCUMENTED.filter((line) => !declared.includes(line))).toEqual([]);
});

it('each documented value has the same runtime type as in the release', async () => {
	expect(await kindsIn(repository)).toEqual(await kindsIn(release));
});
