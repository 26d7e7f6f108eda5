// Builds each release from the git history, and caches it in node_modules/.cache/released.

import { execFile, execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual, promisify } from 'node:util';
import { describe, it } from 'vitest';
import { repository } from '../package/installed.ts';
import { RELEASES, type Release } from './releases.ts';

const CACHE = join(repository, 'node_modules/.cache/released');
const BUILD_TIMEOUT_MS = 600_000;
const run = promisify(execFile);

/** A release and the directory with its sources and build output. */
export interface BuiltRelease extends Release {
	readonly directory: string;
	/** Path of its `longbow-mesh` executable. */
	readonly binary: string;
}

/** Declares the tests once per release. If the clone lacks the commit, they are skipped with a warning, or fail on CI. */
export async function describeReleases(tests: (release: BuiltRelease) => void, releases = RELEASES): Promise<void> {
	for (const release of releases) {
		const { version, commit } = release;
		if (isInHistory(commit)) {
			const directory = await build(commit);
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

/** Builds the commit unless it is cached, and returns its directory. The cache entry is created atomically. */
async function build(commit: string): Promise<string> {
	const directory = join(CACHE, commit);
	if (existsSync(directory)) return directory;
	// Build outside node_modules, where tsc would treat the sources as an external library.
	const tree = mkdtempSync(join(tmpdir(), 'longbow-released-'));
	const staging = `${directory}.${process.pid}`;
	try {
		const archive = join(tree, 'tree.tar');
		await run('git', git('archive', '--output', archive, commit));
		await run('tar', ['-xf', archive, '-C', tree]);
		rmSync(archive);
		await install(tree);
		await run('npm', ['run', 'build'], { cwd: tree, timeout: BUILD_TIMEOUT_MS });
		rmSync(join(tree, 'node_modules'), { recursive: true });
		mkdirSync(CACHE, { recursive: true });
		cpSync(tree, staging, { recursive: true, verbatimSymlinks: true });
		renameSync(staging, directory);
	} finally {
		for (const leftover of [tree, staging]) rmSync(leftover, { recursive: true, force: true });
	}
	return directory;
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
