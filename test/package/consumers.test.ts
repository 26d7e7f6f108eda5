// The installed package works with older TypeScript versions and CommonJS.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { read } from '../support/manual.ts';
import { entryPoints, type InstalledPackage, installPackage, manifest } from './installed.ts';

let installed: InstalledPackage;

beforeAll(() => {
	installed = installPackage();
});

afterAll(() => installed?.[Symbol.dispose]());

describe('the types', () => {
	const USE = `import { createMesh, type MeshOptions } from 'longbow-mesh';
import { createHashRing } from 'longbow-mesh/ring';
import { createHandler } from 'longbow-mesh/http';
const options: MeshOptions = { label: process.env.CLUSTER, seeds: undefined };
export const owner = async (): Promise<string | undefined> => (await createMesh(options)).ring.owner(42);
export const ring: string | undefined = createHashRing().owner('a');
export const handler: typeof createHandler = createHandler;
`;
	const OLDEST = 'test/tools/node_modules/typescript-5.6/bin/tsc';

	it.each([
		['5.6', 'an ES module', 'use.mts', 'nodenext', 'nodenext', OLDEST],
		['5.6', 'CommonJS', 'use.cts', 'node16', 'node16', OLDEST],
		['5.6', 'CommonJS with node10 resolution', 'use.cts', 'commonjs', 'node10', OLDEST],
		['5.6', 'a bundler', 'use.mts', 'esnext', 'bundler', OLDEST],
		['current', 'CommonJS', 'use.cts', 'nodenext', 'nodenext', undefined],
	])('compile with TypeScript %s in %s', (_version, _where, file, module, resolution, compiler) => {
		const flags = ['--module', module, '--moduleResolution', resolution, '--exactOptionalPropertyTypes'];
		expect(installed.compile({ [file]: USE }, flags, compiler)).toBe('');
	});

	it.each([
		['5.6', OLDEST],
		['current', undefined],
	])('follow a map of topics with readable errors, and are unchanged without one, in TypeScript %s', (_, compiler) => {
		const names = ['typed.ts', 'untyped.ts', 'type-of.ts'];
		const files = Object.fromEntries(names.map((name) => [name, read(`test/package/types/${name}`)]));
		const expected = files['typed.ts']!.split('\n').flatMap((line, i) => {
			const part = line.split('// error: ')[1];
			return part === undefined ? [] : [{ at: `typed.ts(${i + 2}`, message: expect.stringContaining(part) }];
		});
		const errors = installed.compile(files, ['--allowImportingTsExtensions'], compiler).split(/\n(?=\S)/);
		expect(errors.map((message) => ({ at: message.split(',')[0], message }))).toEqual(expected);
	});

	it.each([
		['5.6', OLDEST],
		['current', undefined],
	])('accept overloads of the message methods in TypeScript %s', (_, compiler) => {
		const files = ['overloaded.ts', 'type-of.ts'].map((name) => [name, read(`test/package/types/${name}`)]);
		expect(installed.compile(Object.fromEntries(files), ['--allowImportingTsExtensions'], compiler)).toBe('');
	});
});

describe('CommonJS', () => {
	it('shares one module instance with ES module imports in Node.js', () => {
		const code = `import { createRequire } from 'node:module';
import { MeshError } from 'longbow-mesh';
console.log(createRequire(import.meta.url)('longbow-mesh').MeshError === MeshError);`;
		expect(installed.run('one.mjs', code)).toBe('true\n');
	});

	// Jest and older bundlers use the `require` export condition; Node.js uses `module-sync`.
	it.each(entryPoints)('%s has the same exports in the CommonJS build', async (entryPoint) => {
		const path = entryPoint === manifest.name ? '.' : `.${entryPoint.slice(manifest.name.length)}`;
		const { require: commonJs } = manifest.exports[path] as { require: { default: string } };
		const load = createRequire(join(installed.project, 'index.cjs'));
		const names = Object.keys(load(join(installed.project, 'node_modules', manifest.name, commonJs.default)));
		expect(names.sort()).toEqual(Object.keys(load(entryPoint)).sort());
	});
});
