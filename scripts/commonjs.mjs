// Writes a CommonJS copy of the library to dist/cjs, for Jest, older bundlers and TypeScript in CommonJS packages.
// Node.js itself loads dist/esm for `require` too (condition `module-sync`), so that a process has one instance.

import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';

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
		target: 'node20.19',
		supported: { 'dynamic-import': false }, // Jest has no `import()` in CommonJS
		define: { 'import.meta.url': '__moduleUrl' },
		banner: { js: "const __moduleUrl = require('node:url').pathToFileURL(__filename).href;" },
		logLevel: 'warning',
	});
	writeFileSync(join(target, 'package.json'), '{ "type": "commonjs" }\n');
}
