// A release as its users have it: built once from the history of this repository, and kept in node_modules/.cache/released.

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

/** A release, and the folder with its tree and what was built of it. */
export interface BuiltRelease extends Release {
	readonly folder: string;
	/** Its command line and agent. */
	readonly binary: string;
}

/** Declares the tests of every release. A clone without its commit skips them and names the cure; on CI it fails. */
export async function describeReleases(tests: (release: BuiltRelease) => void, releases = RELEASES): Promise<void> {
	for (const release of releases) {
		const { version, commit } = release;
		if (isInHistory(commit)) {
			const folder = await build(commit);
			describe(`release ${version} (${commit.slice(0, 7)})`, () =>
				tests({ ...release, folder, binary: join(folder, 'dist/agent/longbow-mesh.js') }));
			continue;
		}
		const cure = `release ${version} is not in this clone, which lacks ${commit.slice(0, 7)}: git fetch --unshallow`;
		if (process.env.CI) throw new Error(cure);
		console.warn(`NOT CHECKED: ${cure}`);
		it.skipIf(true)(cure, () => undefined);
	}
}

/** `git` in this repository, whoever owns its folder: on CI that is another user than the one who runs the tests. */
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

/** The folder of the built commit, which is there whole or not at all. */
async function build(commit: string): Promise<string> {
	const folder = join(CACHE, commit);
	if (existsSync(folder)) return folder;
	// Not inside node_modules: there the compiler takes sources for declarations of others.
	const tree = mkdtempSync(join(tmpdir(), 'longbow-released-'));
	const whole = `${folder}.${process.pid}`;
	try {
		const archive = join(tree, 'tree.tar');
		await run('git', git('archive', '--output', archive, commit));
		await run('tar', ['-xf', archive, '-C', tree]);
		rmSync(archive);
		await install(tree);
		await run('npm', ['run', 'build'], { cwd: tree, timeout: BUILD_TIMEOUT_MS });
		rmSync(join(tree, 'node_modules'), { recursive: true });
		mkdirSync(CACHE, { recursive: true });
		cpSync(tree, whole, { recursive: true });
		renameSync(whole, folder);
	} finally {
		for (const leftover of [tree, whole]) rmSync(leftover, { recursive: true, force: true });
	}
	return folder;
}

/** The packages that the release was built with: those of today where they are the same. */
async function install(tree: string): Promise<void> {
	if (isDeepStrictEqual(lockedPackages(tree), lockedPackages(repository)))
		symlinkSync(join(repository, 'node_modules'), join(tree, 'node_modules'));
	else await run('npm', ['ci'], { cwd: tree, timeout: BUILD_TIMEOUT_MS });
}

function lockedPackages(folder: string): object {
	const { '': _itself, ...packages } = JSON.parse(readFileSync(join(folder, 'package-lock.json'), 'utf8')).packages;
	return packages;
}
