// Writes paths and lists sources in the same way on every system.

import { readdirSync } from 'node:fs';
import { sep } from 'node:path';

/** For patterns and comparisons, because Windows separates directories with backslashes. @param {string} path */
export function withSlashes(path) {
	return path.replaceAll(sep, '/');
}

/** The TypeScript files of a directory, without what file managers and editors leave there. @param {string} directory */
export function sourcesIn(directory) {
	return readdirSync(directory).filter((name) => name.endsWith('.ts') && !name.startsWith('.'));
}
