// Writes the output files of runs and sweeps. An existing file is replaced only if it is an output of the same kind.

import { open, stat, writeFile } from 'node:fs/promises';
import { startsLikeJournal } from '../../src/journal/index.ts';
import { CliError } from '../cli/errors.ts';

/** The usual exit code after Ctrl-C. */
export const INTERRUPTED = 130;

const REPORT_START = /^<!doctype html>\n<html lang="en">\n(<meta .*\n)*<title>longbow-mesh sim: /;
const START_BYTES = 512;

const OUTPUTS = {
	'--out': { kind: 'journal', matches: startsLikeJournal },
	'--html': { kind: 'report', matches: (start: Buffer): boolean => REPORT_START.test(start.toString()) },
} as const;

type OutputFlag = keyof typeof OUTPUTS;

/** @throws {CliError} if writing to the path would destroy other data. */
export async function checkOutput(flag: OutputFlag, path: string): Promise<void> {
	const { kind, matches } = OUTPUTS[flag];
	const isSafe = await isReplaceable(path, matches).catch((error: NodeJS.ErrnoException) => {
		if (error.code !== 'ENOENT') throw notWritten(flag, path, error);
		return true;
	});
	if (isSafe) return;
	throw new CliError(`${flag} ${path}: exists and is not a longbow-mesh ${kind}, so it is left unchanged`, {
		code: 'NOT_WRITTEN',
		hints: [`give ${flag} the path of a new file`],
	});
}

/** @throws {CliError} if the file cannot be written, or if that would destroy other data. */
export async function writeOutput(flag: OutputFlag, path: string, contents: string | Uint8Array): Promise<void> {
	await checkOutput(flag, path);
	await writeFile(path, contents).catch((error: Error) => {
		throw notWritten(flag, path, error);
	});
}

async function isReplaceable(path: string, matches: (start: Buffer) => boolean): Promise<boolean> {
	const stats = await stat(path);
	// Pipes and terminals, such as /dev/stdout, store nothing.
	if (!stats.isFile()) return stats.isFIFO() || stats.isCharacterDevice();
	const file = await open(path);
	try {
		const { buffer, bytesRead } = await file.read(Buffer.alloc(START_BYTES), 0, START_BYTES, 0);
		return bytesRead === 0 || matches(buffer.subarray(0, bytesRead));
	} finally {
		await file.close();
	}
}

function notWritten(flag: OutputFlag, path: string, cause: Error): CliError {
	return new CliError(`${flag} ${path}: cannot be written`, { code: 'NOT_WRITTEN', cause, why: cause.message });
}
