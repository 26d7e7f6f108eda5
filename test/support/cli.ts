// Runs the built binary and returns its exit code, stdout and stderr.

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { Running } from './running.ts';

export const BINARY: string = fileURLToPath(new URL('../../dist/agent/longbow-mesh.js', import.meta.url));

export interface CliResult {
	readonly code: number | null;
	readonly out: string;
	readonly err: string;
}

export interface CliOptions {
	readonly env?: NodeJS.ProcessEnv;
	readonly input?: string;
	/** Path of the binary, for testing another build. */
	readonly binary?: string;
}

/** The environment of the binary: only what the test sets, so that the variables of this machine change nothing. */
export function cliEnv(env: NodeJS.ProcessEnv = {}): NodeJS.ProcessEnv {
	return { PATH: process.env.PATH, LANG: 'C.UTF-8', ...env };
}

/** Runs the binary to its end; `input` goes to stdin. */
export async function cli(
	args: readonly string[],
	{ binary = BINARY, env, input = '' }: CliOptions = {},
): Promise<CliResult> {
	const running = new Running(process.execPath, [binary, ...args], { env: cliEnv(env), stdin: true });
	running.child.stdin!.end(input);
	return { code: await running.closed, out: running.stdout, err: running.stderr };
}

/** Whether the process is running. Excludes zombies, which stay listed in a container without an init process. */
export function isRunning(pid: number): boolean {
	try {
		process.kill(pid, 0);
	} catch (error) {
		if ((error as NodeJS.ErrnoException).code === 'ESRCH') return false;
		throw error;
	}
	const { stdout } = spawnSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' });
	return !/^(Z|$)/.test(stdout.trim());
}
