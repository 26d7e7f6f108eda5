// Runs the built binary and returns its exit code, stdout and stderr.

import { spawn, spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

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

/** Runs the binary to its end; `input` goes to stdin. */
export function cli(args: readonly string[], options: CliOptions = {}): Promise<CliResult> {
	const child = spawn(process.execPath, [options.binary ?? BINARY, ...args], {
		env: { PATH: process.env.PATH, LANG: 'C.UTF-8', ...options.env },
	});
	let [out, err] = ['', ''];
	child.stdout.setEncoding('utf8').on('data', (text: string) => {
		out += text;
	});
	child.stderr.setEncoding('utf8').on('data', (text: string) => {
		err += text;
	});
	child.stdin.end(options.input ?? '');
	return new Promise((resolve, reject) => {
		child.once('error', reject).once('close', (code) => resolve({ code, out, err }));
	});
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
