// Rotates the files of a journal. It never renames, replaces or deletes anything that is not a journal.

import type { Stats } from 'node:fs';
import { access, constants, type FileHandle, lstat, open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { SIGNATURE_BYTES, startsLikeJournal } from './format.ts';
import { JournalError } from './journal-error.ts';

/** High, so that a crash loop does not push out the journal of its first crash within minutes. */
const OLDER_FILES_MAX = 1_000;
/** Journals are private because they contain all member addresses and tags. */
const OWNER_ONLY = 0o600;

/**
 * Renames the journal at `path` to `<path>.old`, that one to `<path>.old.2` and so on, and creates a new file. Keeps the
 * previous file, and as many older ones as fit into `olderBytes` with it. Safe to repeat after a failure.
 * @throws {JournalError} `NOT_A_JOURNAL` if something else is at `path`; or the error of the file system.
 */
export async function rotate(path: string, olderBytes: number): Promise<FileHandle> {
	if (await hasJournal(path)) {
		const { files, unused } = await olderFiles(path);
		const names = [path, ...files.map(({ name }) => name), unused];
		for (let age = names.length - 1; age > 0; age--) await rename(names[age - 1]!, names[age]!);
	}
	let bytes = 0;
	for (const [age, { name, size }] of (await olderFiles(path)).files.entries()) {
		bytes += size;
		if ((age > 0 && bytes > olderBytes) || age >= OLDER_FILES_MAX) await rm(name, { force: true });
	}
	return open(path, 'wx', OWNER_ONLY);
}

/** Rejects if {@link rotate} could not use the path. Changes nothing. */
export async function checkJournalPath(path: string): Promise<void> {
	await hasJournal(path);
	await access(dirname(path), constants.W_OK | constants.X_OK);
}

/** False if the path is unused. @throws {JournalError} `NOT_A_JOURNAL` */
async function hasJournal(path: string): Promise<boolean> {
	const current = await statsOf(path);
	if (current === undefined) return false;
	if (await isJournal(path, current)) return true;
	const message = `${path} is ${kindOf(current)}, so it is left unchanged; choose another path for the journal`;
	throw new JournalError('NOT_A_JOURNAL', message);
}

/** The older journals, newest first, up to the first unused name. Skips names that something else occupies. */
async function olderFiles(path: string): Promise<{ files: { name: string; size: number }[]; unused: string }> {
	const files = [];
	for (let age = 1; ; age++) {
		const name = age === 1 ? `${path}.old` : `${path}.old.${age}`;
		const stats = await statsOf(name);
		if (stats === undefined) return { files, unused: name };
		if (await isJournal(name, stats).catch(ignoring('EACCES'))) files.push({ name, size: stats.size });
	}
}

async function isJournal(path: string, stats: Stats): Promise<boolean> {
	if (!stats.isFile()) return false;
	const file = await open(path);
	try {
		const { buffer, bytesRead } = await file.read(Buffer.alloc(SIGNATURE_BYTES), 0, SIGNATURE_BYTES, 0);
		return startsLikeJournal(buffer.subarray(0, bytesRead));
	} finally {
		await file.close();
	}
}

function kindOf(stats: Stats): string {
	if (stats.isFile()) return 'not a longbow-mesh journal';
	if (stats.isDirectory()) return 'a directory';
	return stats.isSymbolicLink() ? 'a symbolic link' : 'not a regular file';
}

function statsOf(path: string): Promise<Stats | undefined> {
	return lstat(path).catch(ignoring('ENOENT'));
}

function ignoring(code: string): (error: NodeJS.ErrnoException) => undefined {
	return (error) => {
		if (error.code !== code) throw error;
	};
}
