// Detects file changes, including replaced files and changed symlinks.

import { stat } from 'node:fs/promises';

/** Files are polled, because inotify misses changes behind symlinks (mounted Secrets) and on network file systems. */
export const CHECK_MS = 1_000;

/** Changes when the file is written, replaced, or reached through a changed symlink; undefined if it cannot be found. */
export async function fileVersion(path: string): Promise<string | undefined> {
	try {
		const { dev, ino, size, mtimeMs } = await stat(path);
		return [dev, ino, size, mtimeMs].join(' ');
	} catch {
		// The reason is reported by the next read.
		return undefined;
	}
}

/**
 * Calls `reload` once at the start, because the files may have changed since they were read, and after each change,
 * until it resolves to true. It waits until the files are stable, because a certificate and its key are written one after
 * the other. Returns a function that stops polling.
 */
export function followFiles(paths: () => readonly string[], reload: () => Promise<boolean>): () => void {
	let [seen, loaded]: (string | undefined)[] = [];
	const poll = async (): Promise<void> => {
		const versions = JSON.stringify(await Promise.all(paths().map(fileVersion)));
		const isStable = versions === seen;
		seen = versions;
		if (!isStable || versions === loaded) return;
		loaded = versions;
		if (!(await reload())) loaded = undefined;
	};
	const timer = setInterval(() => void poll(), CHECK_MS).unref();
	return () => clearInterval(timer);
}
