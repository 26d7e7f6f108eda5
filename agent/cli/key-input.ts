// Reads the key argument of `keys`: a new key from a file or stdin, or the id of an installed one. Never a key on the command line.

import { decodeText, KEYS_FILE_BYTES_MAX, parseKeysFile, quotedValue, readTextFile } from '../config/index.ts';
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
	if (typeof keyFile === 'string') return materialOf(await fileText(keyFile), `--key-file ${JSON.stringify(keyFile)}`);
	if (process.stdin.isTTY) {
		throw usageError(
			`${verb} needs a key from a file or stdin${verb === 'install' ? '' : ', or the first 4 digits of an installed one'}`,
			verb === 'install'
				? 'longbow-mesh keys --help'
				: `longbow-mesh keys list, then longbow-mesh keys ${verb} <4 digits>`,
		);
	}
	return materialOf(await stdinText(), 'stdin');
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

function materialOf(text: string, where: string): string {
	const parsed = parseKeysFile(text);
	if ('problem' in parsed) throw new CliError(`${where} ${parsed.problem}`, { code: 'KEY', exitCode: 2 });
	const [key, ...more] = parsed.keys as [Uint8Array, ...Uint8Array[]];
	if (more.length === 0) return Buffer.from(key).toString('base64');
	throw new CliError(`${where} contains ${more.length + 1} keys, but only one is allowed`, {
		code: 'KEY',
		exitCode: 2,
	});
}

async function fileText(path: string): Promise<string> {
	try {
		return await readTextFile(path);
	} catch (cause) {
		const why = cause instanceof Error ? cause.message : String(cause);
		throw new CliError(`--key-file ${quotedValue(path)} cannot be read`, { code: 'KEY', cause, why, exitCode: 2 });
	}
}

async function stdinText(): Promise<string> {
	const chunks: Buffer[] = [];
	let length = 0;
	for await (const chunk of process.stdin as AsyncIterable<Buffer>) {
		chunks.push(chunk);
		length += chunk.length;
		if (length > KEYS_FILE_BYTES_MAX)
			throw usageError('the input on stdin is too long for a key', 'longbow-mesh keygen');
	}
	return decodeText(Buffer.concat(chunks));
}
