// Programs written for a release compile and run with the current build.

import { execFile } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { buildSync } from 'esbuild';
import { afterAll, expect, it } from 'vitest';
import { repository } from '../package/installed.ts';
import { createConsumer } from './consumer.ts';
import { exportsOf, programOf, redirectDeclarations } from './declarations.ts';
import { importEntryPoint } from './entry-points.ts';
import { describeReleases } from './release-build.ts';

const run = promisify(execFile);

await describeReleases(({ directory }) => {
	const consumer = createConsumer(directory);
	afterAll(() => consumer[Symbol.dispose]());
	const exports = exportsOf(consumer.released);
	const examples = readdirSync(join(directory, 'examples')).filter((name) => name.endsWith('.ts'));

	it.each([...exports.keys()])(
		'longbow-mesh%s still exports every released value, with the same runtime type',
		async (subpath) => {
			const [released, current] = await Promise.all([
				importEntryPoint(directory, subpath),
				importEntryPoint(repository, subpath),
			]);
			const declared = exports.get(subpath)!.flatMap(({ name, isValue }) => (isValue ? [name] : []));
			expect(Object.keys(released).sort()).toEqual(declared.sort());
			expect(kinds(current)).toMatchObject(kinds(released));
		},
	);

	it('a program that uses every export compiles, and so do the examples', async () => {
		redirectDeclarations(exports);
		const programs = [...exports].map(([subpath, all]) => [
			`all${subpath.replace('/', '-')}.ts`,
			programOf(subpath, all),
		]);
		// Examples can import files from subdirectories.
		cpSync(join(directory, 'examples'), consumer.directory, { recursive: true });
		const written = examples.map((name) => [name, readFileSync(join(directory, 'examples', name), 'utf8')]);
		expect(await consumer.compile(Object.fromEntries([...programs, ...written]))).toBe('');
	}, 120_000);

	// The layer `package` runs the current examples.
	const changed = examples.filter((name) => exampleOf(directory, name) !== exampleOf(repository, name));
	it.each(changed)('the released example %s runs to completion', async (name) => {
		const file = name.replace(/\.ts$/, '.mjs');
		writeFileSync(join(consumer.directory, file), exampleOf(directory, name)!);
		const { stdout } = await run(process.execPath, [file], { cwd: consumer.directory, timeout: 50_000 });
		expect(stdout).not.toBe('');
	});
});

/** The example and the files that it imports, as one module. */
function exampleOf(tree: string, name: string): string | undefined {
	if (!existsSync(join(tree, 'examples', name))) return undefined;
	const paths = { absWorkingDir: tree, entryPoints: [`examples/${name}`], tsconfigRaw: {} };
	const { outputFiles } = buildSync({
		...paths,
		bundle: true,
		packages: 'external',
		format: 'esm',
		platform: 'node',
		write: false,
	});
	return outputFiles[0]!.text;
}

/** Maps each export name to `class` or to its `typeof`. */
function kinds(values: Readonly<Record<string, unknown>>): Record<string, string> {
	const kind = (value: unknown): string => (/^class\b/.test(String(value)) ? 'class' : typeof value);
	return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, kind(value)]));
}
