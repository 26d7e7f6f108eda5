// The programs in the manual and the examples of the release compile and run with the packed tarball of the current build.

import { cpSync, existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { globSync } from 'tinyglobby';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { blocksIn } from '../manual/blocks.ts';
import { compile } from '../manual/compile.ts';
import { type InstalledPackage, installPackage, repository } from '../package/installed.ts';
import { spawnExampleStore, untilServing } from '../support/example-store.ts';
import { hasPackages } from '../support/test-packages.ts';
import { release } from './release-build.ts';

const filesOfRelease = (...patterns: string[]): string[] => globSync(patterns, { cwd: release });

let installed: InstalledPackage;
beforeAll(() => {
	installed = installPackage();
});
afterAll(() => installed?.[Symbol.dispose]());

it.runIf(hasPackages('compiling the manual of the release', 'fastify', 'socket.io'))(
	'all code blocks and examples compile, also with `declaration: true`',
	() => {
		const pages = filesOfRelease('README.md', 'docs/**/*.md', '!docs/internals');
		const blocks = pages.flatMap((page) => blocksIn(page, readFileSync(join(release, page), 'utf8')));
		const snippets = blocks.filter(({ excerptOf }) => excerptOf === undefined);
		const excerpted = blocks.flatMap(({ excerptOf }) => excerptOf ?? []);
		const files = [...new Set([...filesOfRelease('examples/**/*.ts'), ...excerpted])];
		expect(Math.min(snippets.length, files.length)).toBeGreaterThan(15);
		for (const path of ['examples', ...excerpted])
			cpSync(join(release, path), join(installed.project, path), { recursive: true });
		// One recipe references the types of Vite.
		symlinkSync(join(repository, 'node_modules/vite'), join(installed.project, 'node_modules/vite'));
		expect(compile(snippets, files, { project: installed.project, declaration: true })).toEqual([]);
	},
);

// The layer `package` runs the current examples.
const finite = filesOfRelease('examples/*.ts', '!examples/longbow-store.ts');
const changed = finite.filter((path) => bundle(release, path) !== bundle(repository, path));
it.each(changed)('the released %s runs to completion', (path) => {
	expect(installed.run('example.mjs', bundle(release, path)!)).not.toBe('');
});

it('the released store, which runs until it is stopped, serves a key', async () => {
	const store = await spawnExampleStore(release, {}, installed.project);
	onTestFinished(() => store.running.signal('SIGKILL'));
	const url = `${(await untilServing(store)).url}/keys/greeting`;
	await fetch(url, { method: 'PUT', body: 'hello' });
	expect(await (await fetch(url)).text()).toBe('hello');
});

/** The example and the files that it imports, as one module. */
function bundle(tree: string, path: string): string | undefined {
	if (!existsSync(join(tree, path))) return undefined;
	const { outputFiles } = buildSync({
		absWorkingDir: tree,
		entryPoints: [path],
		tsconfigRaw: {},
		bundle: true,
		packages: 'external',
		format: 'esm',
		platform: 'node',
		write: false,
	});
	return outputFiles[0]!.text;
}
