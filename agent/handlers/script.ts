// Runs a handler command in its own process group, with a timeout.

import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Readable, Writable } from 'node:stream';
import { textEnd } from '../../src/base/index.ts';
import { withPlainUrls } from '../../src/redaction/index.ts';

export type Outcome =
	/** `output` is truncated to its last `OUTPUT_BYTES_MAX` bytes. */
	| { readonly result: 'ok'; readonly output: Uint8Array; readonly outputBytes: number }
	/** `retryable`: the script was not started, because the system was short of a resource. */
	| { readonly result: 'failed' | 'overdue' | 'dropped'; readonly reason: string; readonly retryable?: true };

export interface ScriptOptions {
	readonly env: Readonly<Record<string, string | undefined>>;
	readonly input: string | Uint8Array;
	readonly timeoutMs: number;
	/** Kills the script before its timeout. */
	readonly signal: AbortSignal;
}

type Child = ChildProcessByStdio<Writable, Readable, null>;

/** The same output limit as in Serf. */
export const OUTPUT_BYTES_MAX = 8_192;
/** Limit of the output that is logged for a failure. */
const LOGGED_OUTPUT_MAX = 200;
/** Merges stderr into stdout, as Serf does. The command is passed as an argument and never interpolated. */
const RUN = 'exec /bin/sh -c "$1" 2>&1';
/** Errors of `spawn` that mean a lack of file descriptors, processes or memory. */
const SHORTAGES: readonly (string | undefined)[] = ['EMFILE', 'ENFILE', 'EAGAIN', 'ENOMEM'];

/** Resolves when the output closes, so a background process that closes its output can keep running. Never rejects. */
export async function runScript(command: string, { env, input, timeoutMs, signal }: ScriptOptions): Promise<Outcome> {
	let child: Child;
	try {
		child = spawn('/bin/sh', ['-c', RUN, 'sh', command], { env, stdio: ['pipe', 'pipe', 'ignore'], detached: true });
		// Some failures are thrown, such as a zero byte in a variable. Others are emitted, and the child has no streams.
		if (child.pid === undefined) await once(child, 'spawn');
	} catch (error) {
		const { code, message } = error as NodeJS.ErrnoException;
		return { result: 'failed', reason: message, ...(SHORTAGES.includes(code) && { retryable: true }) };
	}
	const output = outputOf(child);
	// A script need not read its input.
	child.stdin.on('error', () => undefined).end(input);
	return new Promise((resolve) => {
		const end = (outcome: Outcome): void => {
			clearTimeout(timer);
			signal.removeEventListener('abort', aborted);
			// A process outside the group may still hold the pipe open.
			child.stdout.destroy();
			resolve(outcome);
		};
		const stop = (reason: string): void => {
			killGroup(child);
			end({ result: 'overdue', reason });
		};
		const aborted = (): void => stop('killed because the agent is stopping');
		const timer = setTimeout(() => stop(`killed after ${timeoutMs / 1_000} s`), timeoutMs);
		signal.addEventListener('abort', aborted);
		child.once('error', ({ message }) => end(failed(message)));
		child.once('close', (code, killed) => {
			const how = killed ?? `exit code ${code}`;
			end(code === 0 ? { result: 'ok', ...output } : failed(`${how}${outputTail(output.output)}`));
		});
	});
}

function failed(reason: string): Outcome {
	return { result: 'failed', reason };
}

/** Collects the tail of the output while the script runs. */
function outputOf({ stdout }: Child): { readonly output: Buffer; readonly outputBytes: number } {
	const collected = { output: Buffer.alloc(0), outputBytes: 0 };
	stdout.on('data', (chunk: Buffer) => {
		collected.output = Buffer.concat([collected.output, chunk]).subarray(-OUTPUT_BYTES_MAX);
		collected.outputBytes += chunk.length;
	});
	return collected;
}

function outputTail(output: Buffer): string {
	const line = output.toString().trimEnd().split('\n').at(-1) ?? '';
	return line === '' ? '' : `: ${textEnd(withPlainUrls(line), LOGGED_OUTPUT_MAX)}`;
}

/** Kills the shell and all other processes of its group. */
function killGroup({ pid, exitCode, signalCode }: Child): void {
	if (pid === undefined) return;
	const isReaped = exitCode !== null || signalCode !== null;
	// A pid is not reused while its process group exists, so a new process with this pid is unrelated.
	if (isReaped && isRunning(pid)) return;
	try {
		process.kill(-pid, 'SIGKILL');
	} catch {
		// The process group has already exited.
	}
}

function isRunning(pid: number): boolean {
	try {
		return process.kill(pid, 0);
	} catch (error) {
		return (error as NodeJS.ErrnoException).code !== 'ESRCH';
	}
}
