// Records which sources a build was made from, so that it is repeated only after a change.

import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const DIRECTORIES = ['src', 'agent', 'dashboard', 'scripts'];
const ROOT_FILES = /^(package(-lock)?\.json|tsconfig.*\.json|vite\.config\.ts)$/;
const RECORD = 'dist/.inputs';

/**
 * A hash of names and contents. Times would not show a deleted file, and change with each checkout.
 * @param {string} root the repository
 */
export function hashInputs(root) {
	const paths = [
		...readdirSync(root).filter((name) => ROOT_FILES.test(name)),
		...DIRECTORIES.flatMap((top) => readdirSync(join(root, top), { recursive: true }).map((path) => join(top, path))),
	];
	const hash = createHash('sha256');
	for (const path of paths.sort()) {
		// The lock files of editors can be dangling links.
		if (path.endsWith('.test.ts') || !statSync(join(root, path), { throwIfNoEntry: false })?.isFile()) continue;
		hash.update(`\0${path}\0`).update(readFileSync(join(root, path)));
	}
	return hash.digest('hex');
}

/**
 * The last step of a build, so that one that fails leaves no record.
 * @param {string} root the repository
 * @param {string} inputs their hash from before the build
 */
export function recordBuild(root, inputs) {
	writeFileSync(join(root, RECORD), inputs);
}

/** @param {string} root the repository */
export function isBuilt(root) {
	return existsSync(join(root, RECORD)) && readFileSync(join(root, RECORD), 'utf8') === hashInputs(root);
}
