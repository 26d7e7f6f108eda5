// Reads the admin token from a file; secrets are never passed as flags.

import { quotedValue, readTextFile, unquoted } from '../config/index.ts';
import { CliError } from './errors.ts';

/** `label` is the flag or variable that named the file. @throws {CliError} if the file has no token. */
export async function readToken(label: string, path: string): Promise<string> {
	let token: string;
	try {
		token = unquoted((await readTextFile(path)).trim());
	} catch (cause) {
		throw new CliError(`${label} ${quotedValue(path)} cannot be read`, {
			code: 'TOKEN_FILE',
			cause,
			why: cause instanceof Error ? cause.message : String(cause),
			exitCode: 2,
		});
	}
	if (token !== '') return token;
	throw new CliError(`${label} ${quotedValue(path)} is empty`, { code: 'TOKEN_FILE', exitCode: 2 });
}
