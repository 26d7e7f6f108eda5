// Reads the key argument of `keys`: a new key from a file or stdin, or the id of an installed one. Never a key on the command line.

import { KEYS_FILE_BYTES_MAX, parseKeysFile, quotedValue, readText, readTextFile } from '../config/index.ts';
import type { Invocation } from './command.ts';
import { CliError, usageError } from './errors.ts';

const ID = /^([0-9a-f]{4})(…|\.\.\.)?$/i;

/** The `key` of a MeshKeys request: base64, or four hex digits. @throws {CliError} that does not quote the input, which may be a key. */
export async function keyArgument(invocation: Invocation, verb: string): Promise<string> {
	const [, text] = invocation.args;
	const { keyFile } = invocation.options;
	if (text !== undefined && typeof keyFile === 'string') {
		throw usageError('the key is given twice', `longbow-mesh keys ${verb} --key-file <path>`);
	}
	if (text !== undefined) return idOf(text, verb);
	if (typeof keyFile === 'string')
		return materialOf(readTextFile(keyFile, KEYS_FILE_BYTES_MAX), `--key-file ${quotedValue(keyFile)}`);
	if (process.stdin.isTTY) {
		throw usageError(
			`${verb} needs a key from a file or stdin${verb === 'install' ? '' : ', or the first 4 digits of an installed one'}`,
			verb === 'install'
				? 'longbow-mesh keys --help'
				: `longbow-mesh keys list, then longbow-mesh keys ${verb} <4 digits>`,
		);
	}
	return materialOf(readText(process.stdin, KEYS_FILE_BYTES_MAX), 'stdin');
}

function idOf(text: string, verb: string): string {
	const id = ID.exec(text)?.[1];
	if (verb === 'install' || id === undefined) {
		// The input is not quoted because it may be a key, and errors end up in logs.
		throw usageError(
			'do not put a key on the command line, where every user of the host can read it',
			`longbow-mesh keys ${verb} --key-file <path>, or pass the key on stdin`,
		);
	}
	return id.toLowerCase();
}

async function materialOf(reading: Promise<string>, where: string): Promise<string> {
	const text = await reading.catch((cause: Error) => {
		throw new CliError(`${where} cannot be read`, { code: 'KEY', cause, why: cause.message, exitCode: 2 });
	});
	const parsed = parseKeysFile(text);
	if ('problem' in parsed) throw new CliError(`${where} ${parsed.problem}`, { code: 'KEY', exitCode: 2 });
	const [key, ...more] = parsed.keys as [Uint8Array, ...Uint8Array[]];
	if (more.length === 0) return Buffer.from(key).toString('base64');
	throw new CliError(`${where} contains ${more.length + 1} keys, but only one is allowed`, {
		code: 'KEY',
		exitCode: 2,
	});
}
