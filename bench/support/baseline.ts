// Builds a benchmark with the library of an earlier commit, so that both versions run the same measuring code.

import { execFileSync } from 'node:child_process';
import { cpSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { scratchDirectory } from '../../test/support/peers/contender.ts';

/** Returns the path of the bundled `program`. It is removed on exit. */
export async function buildBaseline(program: string, commit: string): Promise<string> {
	const tree = scratchDirectory();
	const archive = join(tree, 'src.tar');
	// The measuring code uses the helpers of src/base. A commit that has its own overwrites them.
	for (const directory of ['bench', 'src/base', 'test/support', 'test/netns/support'])
		cpSync(directory, join(tree, directory), { recursive: true, filter: (path) => !path.endsWith('node_modules') });
	execFileSync('git', ['archive', '--output', archive, commit, 'src', 'package.json']);
	execFileSync('tar', ['-xf', archive, '-C', tree]);
	return bundle(join(tree, program), tree);
}

/** Like `buildBaseline`, but with the library of the working tree. */
export function buildCurrent(program: string): Promise<string> {
	return bundle(resolve(program), scratchDirectory());
}

async function bundle(source: string, directory: string): Promise<string> {
	const outfile = join(directory, 'program.mjs');
	symlinkSync(resolve('node_modules'), join(directory, 'node_modules'));
	// Imported here, because the measured child processes load this file too.
	const { build } = await import('esbuild');
	// The options of scripts/run-ts.mjs.
	await build({
		entryPoints: [source],
		outfile,
		bundle: true,
		packages: 'external',
		format: 'esm',
		platform: 'node',
		target: 'node26',
		sourcemap: 'inline',
	});
	return outfile;
}
