// Reads the admin token from a file; secrets are never passed as flags.

import { quotedValue, readTextFile, unquoted } from '../config/index.ts';
import { CliError } from './errors.ts';

/** `label` is the flag or variable that named the file. @throws {CliError} if the file has no token. */
export async function readToken(label: string, path: string): Promise<string> {
	let token: string;
	try {
		// openssl and base64 wrap long output, and a header cannot contain a line break.
		const lines = (await readTextFile(path)).split('\n');
		token = unquoted(lines.map((line) => line.trim()).join(''));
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

/** Explains a denied request. Such a token is not an error by itself, because most requests need none. */
export function tokenProblem(token = ''): string | undefined {
	if (!/[^ -~]/.test(token)) return undefined;
	return 'has a character that is not printable ASCII, so it cannot be sent; create a new token with: openssl rand -hex 32';
}
