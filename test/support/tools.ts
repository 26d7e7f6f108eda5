// Detects external programs, so that tests can be skipped with a warning.

import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';

/** Whether all programs are on the PATH. If not, warns that `what` is not checked. */
export function hasTools(what: string, ...names: readonly string[]): boolean {
	const missing = names.filter((name) => !isInPath(name));
	if (missing.length > 0) console.warn(`NOT CHECKED: ${what}: not installed: ${missing.join(', ')}`);
	return missing.length === 0;
}

function isInPath(name: string): boolean {
	return (process.env.PATH ?? '').split(delimiter).some((directory) => {
		try {
			accessSync(join(directory, name), constants.X_OK);
			return true;
		} catch {
			return false;
		}
	});
}
