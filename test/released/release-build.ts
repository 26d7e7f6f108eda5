// Builds each release from the git history, once for each user of a machine.

import { execFile, execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual, promisify } from 'node:util';
import { describe, it } from 'vitest';
import { repository } from '../package/installed.ts';
import { RELEASES, type Release } from './releases.ts';
import { CHECKS_OTHER_RELEASES, releasesOfSuite } from './selection.ts';

/** One archive for each commit, where `npm ci` does not delete it. */
const ARCHIVES = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'longbow-mesh/released');
/** Inside node_modules, a release finds its peer dependencies, and vitest does not transform it. */
const UNPACKED = join(repository, 'node_modules/.cache/released');
const BUILD_TIMEOUT_MS = 600_000;
const run = promisify(execFile);

/** A release and the directory with its sources and build output. */
export interface BuiltRelease extends Release {
	readonly directory: string;
	/** Path of its `longbow-mesh` executable. */
	readonly binary: string;
}

type Tests = (release: BuiltRelease) => void;

/** Declares tests with the nodes or programs of a release, for those of `releases` that this suite checks. */
export function describeReleases(tests: Tests, releases = RELEASES): Promise<void> {
	return describeEach(tests, releasesOfSuite(releases));
}

/** Declares tests of what a release has stored or printed. `npm run test:real` runs them for all of `releases`. */
export function describeStoredFiles(tests: Tests, releases = RELEASES): Promise<void> {
	return describeEach(tests, CHECKS_OTHER_RELEASES ? [] : releases);
}

/** If the clone lacks the commit of a release, its tests are skipped with a warning, or fail on CI. */
async function describeEach(tests: Tests, releases: readonly Release[]): Promise<void> {
	for (const release of releases) {
		const { version, commit } = release;
		if (isInHistory(commit)) {
			const directory = await unpack(commit);
			describe(`release ${version} (${commit.slice(0, 7)})`, () =>
				tests({ ...release, directory, binary: join(directory, 'dist/agent/longbow-mesh.js') }));
			continue;
		}
		const problem = `release ${version} is not in this clone, which lacks ${commit.slice(0, 7)}: git fetch --unshallow`;
		if (process.env.CI) throw new Error(problem);
		console.warn(`NOT CHECKED: ${problem}`);
		it.skipIf(true)(problem, () => undefined);
	}
}

/** Arguments for git. `safe.directory` is needed on CI, where another user owns the checkout. */
function git(...args: readonly string[]): readonly string[] {
	return ['-c', `safe.directory=${repository.replace(/\/$/, '')}`, '-C', repository, ...args];
}

function isInHistory(commit: string): boolean {
	try {
		execFileSync('git', git('cat-file', '-e', `${commit}^{commit}`), { stdio: 'ignore' });
		return true;
	} catch {
		return false;
	}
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
	const { 'node_modules/tinybench': _onlyForBenchmarks, ...needed } = lockedPackages(tree);
	if (isDeepStrictEqual({ ...current, ...needed }, current))
		symlinkSync(join(repository, 'node_modules'), join(tree, 'node_modules'));
	else await run('npm', ['ci'], { cwd: tree, timeout: BUILD_TIMEOUT_MS });
}

function lockedPackages(directory: string): Record<string, unknown> {
	const { '': _itself, ...packages } = JSON.parse(readFileSync(join(directory, 'package-lock.json'), 'utf8')).packages;
	return packages;
}
