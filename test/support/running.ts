// A child process of a test or benchmark: captures its output, and kills it when this process exits.

import { type ChildProcess, spawn } from 'node:child_process';
import { basename } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { until } from './until.ts';

export interface RunningOptions {
	/** Its name in failure messages. Default: the command. */
	readonly title?: string;
	/** Its whole environment. Default: that of this process. */
	readonly env?: NodeJS.ProcessEnv;
	readonly cwd?: string;
	/** Opens `child.stdin`. */
	readonly stdin?: boolean;
	/** Opens an IPC channel to a Node.js program. */
	readonly ipc?: boolean;
}

const alive = new Set<Running>();
process.on('exit', () => {
	for (const each of alive) each.signal('SIGKILL');
});

export class Running {
	readonly child: ChildProcess;
	readonly pid: number;
	/** Resolves to the exit code, or to null if a signal ended the process. */
	readonly exited: Promise<number | null>;
	/** Like `exited`, but also waits for all output, and so for descendants that share the pipes. */
	readonly closed: Promise<number | null>;
	readonly #title: string;
	readonly #text = { stdout: '', stderr: '', both: '' };
	#isClosed = false;

	/** @throws {Error} if the command cannot be started. */
	constructor(command: string, args: readonly string[], { title, env, cwd, stdin, ipc }: RunningOptions = {}) {
		const stdio = [stdin ? 'pipe' : 'ignore', 'pipe', 'pipe'] as const;
		const child = spawn(command, args, { env, cwd, stdio: ipc ? [...stdio, 'ipc'] : [...stdio] });
		this.#title = title ?? basename(command);
		if (child.pid === undefined) throw new Error(`${this.#title} could not be started`);
		this.child = child;
		this.pid = child.pid;
		for (const name of ['stdout', 'stderr'] as const) {
			child[name]!.setEncoding('utf8').on('data', (text: string) => {
				this.#text[name] += text;
				this.#text.both += text;
			});
		}
		alive.add(this);
		child.once('exit', () => alive.delete(this));
		child.once('close', () => (this.#isClosed = true));
		this.exited = new Promise((resolve) => child.once('exit', resolve));
		this.closed = new Promise((resolve) => child.once('close', resolve));
	}

	get stdout(): string {
		return this.#text.stdout;
	}

	get stderr(): string {
		return this.#text.stderr;
	}

	/** Both streams, in the order of arrival. */
	get printed(): string {
		return this.#text.both;
	}

	/** The complete lines of `printed`. */
	get lines(): readonly string[] {
		return this.printed.split('\n').slice(0, -1);
	}

	/** `printed` under a heading, for failure messages. */
	get output(): string {
		return `--- ${this.#title} (${this.pid})\n${this.printed}`;
	}

	/** Calls the listener with each further line of stdout. */
	onLine(listener: (line: string) => void): void {
		createInterface(this.child.stdout!).on('line', listener);
	}

	/** Like `until`, but rejects as soon as the process has ended, and adds its output to the error. */
	async until<T>(what: string, condition: () => T, withinMs?: number): Promise<NonNullable<T>> {
		const whileRunning = (): T => {
			const value = condition();
			if (!value && this.#isClosed)
				throw new Error(`${what}: ended with ${this.child.exitCode ?? this.child.signalCode}`);
			return value;
		};
		try {
			return (await until(what, whileRunning, withinMs))!;
		} catch (cause) {
			throw new Error(`${(cause as Error).message}\n${this.output}`, { cause });
		}
	}

	/** SIGKILL simulates a crash; SIGSTOP and SIGCONT simulate a stall. */
	signal(signal: NodeJS.Signals): void {
		this.child.kill(signal);
	}

	/** Suspends the process for `ms`, as on an overloaded host. */
	async stall(ms: number): Promise<void> {
		this.signal('SIGSTOP');
		await setTimeout(ms);
		this.signal('SIGCONT');
	}

	/** Sends the signal unless the process has exited, and resolves like `exited`. */
	end(signal: NodeJS.Signals = 'SIGKILL'): Promise<number | null> {
		this.signal(signal);
		return this.exited;
	}
}
