// Compares the public API with a committed list, so that no name is published or removed by accident.

import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { sourcesIn } from '../../scripts/paths.mjs';
import { manifest, repository } from '../package/installed.ts';
import { moduleExports } from '../support/module-exports.ts';

const directory = join(repository, 'src/exports');
const names = sourcesIn(directory)
	.map((file) => basename(file, '.ts'))
	.sort();
const subpathOf = (name: string): string => (name === 'mesh' ? '' : `/${name}`);

it('the entry points export exactly the names in public-api.txt', async () => {
	const lines = moduleExports(names.map((name) => join(directory, `${name}.ts`))).flatMap((exports, i) =>
		exports.map(
			({ name, isValue, isDeprecated }) =>
				`longbow-mesh${subpathOf(names[i]!)} ${isValue ? 'value' : 'type'} ${name}${isDeprecated ? ' deprecated' : ''}\n`,
		),
	);
	await expect(lines.join('')).toMatchFileSnapshot('public-api.txt');
});

it('package.json publishes every file of src/exports and no other module', () => {
	const exports: Record<string, unknown> = { './package.json': './package.json' };
	const legacyTypes: Record<string, string[]> = {};
	for (const name of names) {
		const [esm, cjsTypes] = [`./dist/esm/${name}.js`, `./dist/cjs/exports/${name}.d.ts`];
		exports[`.${subpathOf(name)}`] = {
			import: { types: `./dist/exports/${name}.d.ts`, default: esm },
			'module-sync': esm,
			require: { types: cjsTypes, default: `./dist/cjs/${name}.js` },
			default: esm,
		};
		if (subpathOf(name) !== '') legacyTypes[name] = [cjsTypes];
	}
	expect(manifest.exports).toEqual(exports);
	expect(manifest).toHaveProperty('typesVersions', { '*': legacyTypes });
});
