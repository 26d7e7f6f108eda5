// Loads third-party servers and SDKs from test/tools, or from the root if `npm test` needs them.

import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';

// Not relative to this file, because benchmarks and child processes run it from a bundle.
const modules = `${resolve('test/tools/node_modules')}/`;
const load = createRequire(modules);

/**
 * Whether the packages are installed. If not, says what is not checked without them.
 * @throws {Error} on CI, where everything must be installed
 */
export function hasPackages(what: string, ...names: readonly string[]): boolean {
	const missing = names.filter((name) => !existsSync(modules + name));
	if (missing.length === 0) return true;
	const cure = `${what} needs ${missing.join(', ')}: npm ci --prefix test/tools`;
	if (process.env.CI === 'true') throw new Error(cure);
	console.warn(`NOT CHECKED: ${cure}`);
	return false;
}

/** Loads a package. The caller supplies the types, because it may not be installed. */
export function testPackage<Exports>(name: string): Exports {
	return load(name) as Exports;
}
