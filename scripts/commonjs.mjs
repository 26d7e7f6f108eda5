// Writes a CommonJS copy of the library to dist/cjs, for Jest, older bundlers and TypeScript in CommonJS packages.
// Node.js itself loads dist/esm for `require` too (condition `module-sync`), so that a process has one instance.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';

/**
 * Jest has no `import()` in CommonJS. The replacement that esbuild offers moves `require` into a callback, and so out of
 * the `try` by which bundlers recognize an optional package.
 * @type {import('esbuild').Plugin}
 */
const requireInPlace = {
	name: 'require-in-place',
	setup(esbuild) {
		esbuild.onLoad({ filter: /\.js$/ }, ({ path }) => {
			const contents = readFileSync(path, 'utf8').replaceAll('await import(', 'require(');
			if (/\bimport\(/.test(contents)) throw new Error(`${path} has an import() without await, which Jest cannot run`);
			return { contents };
		});
	},
};

/**
 * Run this after the library is bundled.
 * @param {string} root the repository
 */
export async function writeCommonJs(root) {
	const dist = join(root, 'dist');
	const target = join(dist, 'cjs');
	const files = readdirSync(join(dist, 'esm')).filter((name) => name.endsWith('.js'));
	await build({
		entryPoints: files.map((name) => join(dist, 'esm', name)),
		outdir: target,
		format: 'cjs',
		platform: 'node',
		target: 'node26',
		plugins: [requireInPlace],
		define: { 'import.meta.url': '__moduleUrl' },
		banner: { js: "const __moduleUrl = require('node:url').pathToFileURL(__filename).href;" },
		logLevel: 'warning',
	});
	writeFileSync(join(target, 'package.json'), '{ "type": "commonjs" }\n');
}
