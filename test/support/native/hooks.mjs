// Module hooks with which Node.js loads our TypeScript sources, and lets fake timers affect the library.

import { hash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { createOnce } from '../create-once.mjs';

const require = createRequire(import.meta.url);
const TIMERS = new URL('../timers.ts', import.meta.url).href;
/** The compiled sources, by a hash of their input. `npm ci` empties it, so it does not outlive a version of esbuild. */
const CACHE = fileURLToPath(new URL('../../../node_modules/.cache/native/', import.meta.url));
const OPTIONS = {
	loader: 'ts',
	target: 'node26',
	tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } },
	sourcemap: 'inline',
	sourcesContent: false,
};

/** @type {import('node:module').ResolveHook} */
export function resolve(specifier, context, next) {
	return next(specifier.endsWith('/timers/index.ts') ? TIMERS : specifier, context);
}

/** @type {import('node:module').LoadHook} */
export function load(url, context, next) {
	if (!url.endsWith('.ts')) return next(url, context);
	const source = compile(readFileSync(new URL(url), 'utf8'), { ...OPTIONS, sourcefile: url });
	return { format: 'module', source, shortCircuit: true };
}

/**
 * @param {string} source
 * @param {import('esbuild').TransformOptions} options
 */
function compile(source, options) {
	const path = CACHE + hash('sha1', JSON.stringify([source, options]));
	// Most processes find all files in the cache, and need not load esbuild.
	createOnce(path, (file) => writeFileSync(file, require('esbuild').transformSync(source, options).code));
	return readFileSync(path, 'utf8');
}
