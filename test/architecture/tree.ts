// Runs a lint tool on a temporary tree of fixture files.
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const repository: string = fileURLToPath(new URL('../..', import.meta.url));

/** Writes the files to a temporary directory, calls `use` with its path, and removes it. */
export function withTree<T>(files: Readonly<Record<string, string>>, use: (directory: string) => T): T {
	const directory = mkdtempSync(join(tmpdir(), 'longbow-architecture-'));
	try {
		for (const [path, text] of Object.entries(files)) {
			mkdirSync(dirname(join(directory, path)), { recursive: true });
			writeFileSync(join(directory, path), text);
		}
		return use(directory);
	} finally {
		rmSync(directory, { recursive: true, force: true });
	}
}

/** Runs the tool and returns its JSON output, ignoring the exit code. */
export function toolReport(script: string, args: readonly string[], cwd: string): unknown {
	const { stdout, stderr } = spawnSync(process.execPath, [join(repository, 'node_modules', script), ...args], {
		cwd,
		encoding: 'utf8',
		maxBuffer: 64 * 1024 * 1024,
	});
	try {
		return JSON.parse(stdout);
	} catch (cause) {
		throw new Error(`${script} printed no JSON: ${stdout.slice(0, 400)} ${stderr.slice(0, 400)}`, { cause });
	}
}
