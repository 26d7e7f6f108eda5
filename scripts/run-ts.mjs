// Bundles a TypeScript program and runs it: `run-ts.mjs <directory> <name> [args]`. Without a name, lists the programs.
// With `--help`, describes the program and does not run it.

import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { asksForHelp, helpOf } from './help.mjs';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const [directory, name, ...args] = process.argv.slice(2);

const all = readdirSync(join(root, directory)).filter((file) => file.endsWith('.ts') && !file.endsWith('.test.ts'));

/** Prints each program's name and the comment on its first line. */
function list() {
	for (const file of all) {
		const [sentence] = readFileSync(join(root, directory, file), 'utf8').split('\n');
		console.log(`${basename(file, '.ts').padEnd(20)} ${sentence.replace(/^\/\/ /, '')}`);
	}
}

/** Bundles the program into one file, leaving npm packages external. Node.js resolves `longbow-mesh` to the build. */
async function compile(file) {
	const outfile = join(root, '.cache/run-ts', directory, file.replace(/\.ts$/, '.mjs'));
	await build({
		absWorkingDir: root,
		entryPoints: [join(directory, file)],
		outfile,
		bundle: true,
		packages: 'external',
		format: 'esm',
		platform: 'node',
		target: 'node26',
		// The sources would look for package.json relative to the bundle.
		define: { __LONGBOW_VERSION__: JSON.stringify(version) },
		sourcemap: 'inline',
		logLevel: 'warning',
	});
	return outfile;
}

if (name === undefined || asksForHelp([name])) list();
else if (!all.includes(`${name}.ts`)) {
	console.error(
		`error: no ${directory}/${name}.ts\n  available: ${all.map((file) => basename(file, '.ts')).join(', ')}`,
	);
	process.exitCode = 2;
} else if (asksForHelp(args)) {
	console.log(helpOf(join(root, directory, `${name}.ts`)));
} else {
	const flags = ['--enable-source-maps', '--expose-gc'];
	const { status } = spawnSync(process.execPath, [...flags, await compile(`${name}.ts`), ...args], {
		cwd: root,
		stdio: 'inherit',
	});
	process.exitCode = status ?? 1;
}
