// Runs an implementation under test in a child process, sends it commands and reads its resource use.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import type { Commands } from './protocol.ts';
import { cpuSeconds, rssBytes } from './usage.ts';

export interface Program {
	readonly command: string;
	readonly args: readonly string[];
	readonly env?: NodeJS.ProcessEnv;
}

const running = new Set<ChildProcess>();
const directories: string[] = [];
// Clean up child processes and temporary directories on exit.
process.once('exit', () => {
	for (const child of running) child.kill('SIGKILL');
	for (const directory of directories) rmSync(directory, { recursive: true, force: true });
});
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, () => process.exit(130));

/** Creates a temporary directory that is removed on exit. */
export function scratchDirectory(): string {
	const directory = mkdtempSync(join(tmpdir(), 'bench-peers-'));
	directories.push(directory);
	return directory;
}

/** Spawns a process that is killed on exit. Its stdin and stdout are pipes; stderr is inherited. */
export function start({ command, args, env = process.env }: Program): ChildProcess {
	const child = spawn(command, args, { env, stdio: ['pipe', 'pipe', 'inherit'] });
	running.add(child);
	child.once('exit', () => running.delete(child));
	return child;
}

/** Sends SIGKILL and waits for the process to exit. */
export async function stop(child: ChildProcess): Promise<void> {
	if (child.exitCode !== null || child.signalCode !== null) return;
	child.kill('SIGKILL');
	await once(child, 'exit');
}

function linesOf(child: ChildProcess): AsyncIterator<string> {
	return createInterface({ input: child.stdout! })[Symbol.asyncIterator]();
}

/** One of the compared implementations. */
export interface Side {
	readonly name: string;
	readonly program: Program;
}

export class Contender implements AsyncDisposable {
	readonly name: string;
	readonly #program: Program;
	#child: ChildProcess;
	#lines: AsyncIterator<string>;

	constructor({ name, program }: Side) {
		this.name = name;
		this.#program = program;
		this.#child = start(program);
		this.#lines = linesOf(this.#child);
	}

	/** Replaces the process with a new one, which has no nodes. */
	async respawn(): Promise<void> {
		await stop(this.#child);
		this.#child = start(this.#program);
		this.#lines = linesOf(this.#child);
	}

	/** Sends a command and returns the response. Calls must not overlap. @throws {Error} if the process has exited. */
	async ask<K extends keyof Commands>(what: K, asked: Commands[K]['request']): Promise<Commands[K]['response']> {
		this.#child.stdin!.write(`${JSON.stringify({ do: what, ...asked })}\n`);
		const { value, done } = await this.#lines.next();
		if (done) throw new Error(`${this.#child.spawnfile} ended without an answer to ${what}`);
		return JSON.parse(value);
	}

	/** Stops the whole process for a while. */
	async pause(ms: number): Promise<void> {
		this.#child.kill('SIGSTOP');
		await setTimeout(ms);
		this.#child.kill('SIGCONT');
	}

	get cpuSeconds(): number {
		return cpuSeconds(this.#child.pid!);
	}

	get rssBytes(): number {
		return rssBytes(this.#child.pid!);
	}

	async [Symbol.asyncDispose](): Promise<void> {
		await stop(this.#child);
	}
}
