// Builds the previous release from the git history, once for each user of a machine.

import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual, promisify } from 'node:util';
import { repository } from '../package/installed.ts';
import { RELEASE_COMMIT } from './release.ts';

/** One archive for each commit, where `npm ci` does not delete it. */
const ARCHIVES = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'longbow-mesh/released');
/** Inside node_modules, a release finds its peer dependencies, and vitest does not transform it. */
const UNPACKED = join(repository, 'node_modules/.cache/released');
const BUILD_TIMEOUT_MS = 600_000;
const run = promisify(execFile);

/** The directory with the sources and the build output of the release. A shallow clone needs `git fetch --unshallow`. */
export const release: string = await unpack(RELEASE_COMMIT);

/** Its `longbow-mesh` executable. */
export const releaseBinary: string = join(release, 'dist/agent/longbow-mesh.js');

/** Arguments for git. `safe.directory` is needed on CI, where another user owns the checkout. */
function git(...args: readonly string[]): readonly string[] {
	return ['-c', `safe.directory=${repository.replace(/\/$/, '')}`, '-C', repository, ...args];
}

/** Returns the directory of the built commit. */
async function unpack(commit: string): Promise<string> {
	const [archive, directory] = [join(ARCHIVES, `${commit}.tar.gz`), join(UNPACKED, commit)];
	await createOnce(directory, async (staging) => {
		await createOnce(archive, (file) => build(commit, file));
		mkdirSync(staging);
		await run('tar', ['-xzf', archive, '-C', staging]);
	});
	return directory;
}

/** Creates a missing file or directory under another name and then renames it, so that no process sees a part of it. */
async function createOnce(path: string, write: (staging: string) => Promise<void>): Promise<void> {
	if (existsSync(path)) return;
	mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
	const staging = `${path}.${randomUUID()}`;
	try {
		await write(staging);
		renameSync(staging, path);
	} catch (error) {
		// Another process may have finished first.
		if (!existsSync(path)) throw error;
	} finally {
		rmSync(staging, { recursive: true, force: true });
	}
}

/** Writes the sources of the commit and their build output to `archive`. */
async function build(commit: string, archive: string): Promise<void> {
	// Build outside node_modules, where tsc would treat the sources as an external library.
	const tree = mkdtempSync(join(tmpdir(), 'longbow-released-'));
	try {
		const sources = join(tree, 'tree.tar');
		await run('git', git('archive', '--output', sources, commit));
		await run('tar', ['-xf', sources, '-C', tree]);
		rmSync(sources);
		await install(tree);
		await run('npm', ['run', 'build'], { cwd: tree, timeout: BUILD_TIMEOUT_MS });
		rmSync(join(tree, 'node_modules'), { recursive: true });
		await run('tar', ['-czf', archive, '-C', tree, '.']);
	} finally {
		rmSync(tree, { recursive: true, force: true });
	}
}

/** Installs the dependencies of the release, or links the current ones if they include them all. */
async function install(tree: string): Promise<void> {
	const current = lockedPackages(repository);
	if (isDeepStrictEqual({ ...current, ...lockedPackages(tree) }, current))
		symlinkSync(join(repository, 'node_modules'), join(tree, 'node_modules'));
	else await run('npm', ['ci'], { cwd: tree, timeout: BUILD_TIMEOUT_MS });
}

function lockedPackages(directory: string): Record<string, unknown> {
	const { '': _itself, ...packages } = JSON.parse(readFileSync(join(directory, 'package-lock.json'), 'utf8')).packages;
	return packages;
}
