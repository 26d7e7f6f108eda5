// Creates the files that several test processes share.

import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';

/**
 * Creates a missing file or directory under another name and then renames it, so that no process sees a part of it.
 * @param {string} path
 * @param {(staging: string) => void} write
 */
export function createOnce(path, write) {
	if (existsSync(path)) return;
	mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
	const staging = `${path}.${randomUUID()}`;
	try {
		write(staging);
		renameSync(staging, path);
	} catch (error) {
		// Another process may have finished first.
		if (!existsSync(path)) throw error;
	} finally {
		rmSync(staging, { recursive: true, force: true });
	}
}
