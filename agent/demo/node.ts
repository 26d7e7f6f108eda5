// One agent of the demo: a separate process that is controlled only through its public interfaces.

import { type ChildProcess, fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { textEnd } from '../../src/base/index.ts';
import { callAction } from '../../src/serve/flight/index.ts';
import type { EventDescription, MemberObject, RingObject } from '../../src/status/index.ts';

export interface NodePorts {
	readonly gossip: number;
	readonly status: number;
	readonly metrics: number;
}

/** A JSON line of the agent's log. */
export interface LogLine extends EventDescription {
	readonly event: string;
}

export interface NodeListeners {
	readonly onLog: (node: DemoNode, line: LogLine) => void;
	/** Called when the agent exits. `expected`: whether the demo stopped it. `stderr`: the tail of its error output. */
	readonly onExit: (node: DemoNode, expected: boolean, stderr: string) => void;
}

export interface DemoNodeOptions {
	readonly name: string;
	readonly ports: NodePorts;
	readonly tags: string;
	/** Peers to join, read at each start: `host:port,host:port`. */
	readonly peers: () => string;
	/** The script to run with the argument `agent`. */
	readonly binary: string;
	readonly listeners: NodeListeners;
}

/** Windows has no signals that suspend and resume a process. */
export const CAN_FREEZE: boolean = process.platform !== 'win32';

const CALL_TIMEOUT_MS = 1_000;
const LEAVE_TIMEOUT_MS = 10_000;
const STOP_TIMEOUT_MS = 2_000;
const KEPT_STDERR = 2_000;

export class DemoNode {
	readonly name: string;
	readonly ports: NodePorts;
	/** End of the freeze, in `performance.now()` time. */
	frozenUntil = 0;
	readonly #options: DemoNodeOptions;
	#child: ChildProcess | undefined;
	#ending = false;

	constructor(options: DemoNodeOptions) {
		this.name = options.name;
		this.ports = options.ports;
		this.#options = options;
	}

	get pid(): number | undefined {
		return this.#child?.pid;
	}

	/** Whether the process runs and is not stopping. */
	get running(): boolean {
		return this.#child !== undefined && !this.#ending;
	}

	get frozen(): boolean {
		return performance.now() < this.frozenUntil;
	}

	get dashboardUrl(): string {
		return `http://127.0.0.1:${this.ports.metrics}/`;
	}

	get metricsUrl(): string {
		return `${this.dashboardUrl}metrics`;
	}

	/** Resolves when the log says that the agent is ready. @throws {Error} with its error output if it exits. */
	async start(): Promise<void> {
		if (this.#child) await once(this.#child, 'exit');
		// The agent exits when the IPC channel closes, so it never outlives this process.
		const child = fork(this.#options.binary, ['agent'], {
			env: { ...process.env, ...this.#environment() },
			execArgv: [],
			stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
		});
		// A child that could not be started emits `error`, and never `exit`.
		if (child.pid === undefined) await once(child, 'spawn');
		this.#child = child;
		this.#ending = false;
		let stderr = '';
		child.stderr?.setEncoding('utf8').on('data', (text: string) => {
			stderr = textEnd(stderr + text, KEPT_STDERR);
		});
		await new Promise<void>((resolve, reject) => {
			child.once('error', reject);
			child.once('exit', () => {
				this.#child = undefined;
				reject(new Error(stderr.trim() || `${this.name} exited`));
				this.#options.listeners.onExit(this, this.#ending, stderr.trim());
			});
			createInterface({ input: child.stdout as NodeJS.ReadableStream }).on('line', (text) => {
				const line = parseLine(text);
				if (line?.event === 'ready') resolve();
				if (line) this.#options.listeners.onLog(this, line);
			});
		});
	}

	/** Sends SIGKILL, so the agent cannot leave gracefully. */
	kill(): void {
		this.#ending = true;
		this.#child?.kill('SIGKILL');
	}

	/** Asks the agent to leave gracefully. SIGTERM would do the same, but on Windows it kills the process. */
	async leave(): Promise<void> {
		this.#ending = true;
		await this.#call('MeshLeave', LEAVE_TIMEOUT_MS);
	}

	/** Suspends the process. A separate shell resumes it, even if the demo is killed meanwhile. */
	async freeze(seconds: number): Promise<void> {
		if (this.pid === undefined) return;
		this.frozenUntil = performance.now() + seconds * 1_000;
		const script = `kill -STOP "$0"; sleep ${seconds}; kill -CONT "$0"`;
		const shell = spawn('sh', ['-c', script, String(this.pid)], { detached: true, stdio: 'ignore' });
		shell.unref();
		await once(shell, 'spawn');
	}

	/** Stops the process without a graceful leave, with SIGKILL if necessary. */
	async stop(): Promise<void> {
		const child = this.#child;
		if (!child) return;
		this.#ending = true;
		const ended = once(child, 'exit');
		if (child.connected) child.disconnect();
		if (CAN_FREEZE) child.kill('SIGCONT');
		const inTime = await Promise.race([ended.then(() => true), delay(STOP_TIMEOUT_MS, false, { ref: false })]);
		if (inTime) return;
		child.kill('SIGKILL');
		await ended;
	}

	async members(): Promise<MemberObject[]> {
		return (await this.#call('MeshStatus')) as MemberObject[];
	}

	async ring(): Promise<RingObject> {
		return (await this.#call('MeshRing')) as RingObject;
	}

	#call(action: string, timeoutMs = CALL_TIMEOUT_MS): Promise<unknown> {
		return callAction(`127.0.0.1:${this.ports.status}`, action, undefined, { timeoutMs });
	}

	#environment(): Record<string, string> {
		return {
			LONGBOW_NODE_ID: this.name,
			LONGBOW_LOG: 'json',
			LONGBOW_GOSSIP_BIND_ADDR: '127.0.0.1',
			LONGBOW_GOSSIP_PORT: String(this.ports.gossip),
			LONGBOW_GOSSIP_STATIC_PEERS: this.#options.peers(),
			LONGBOW_GOSSIP_TAGS: this.#options.tags,
			LONGBOW_META_ADDR: `127.0.0.1:${this.ports.status}`,
			LONGBOW_METRICS_ADDR: `127.0.0.1:${this.ports.metrics}`,
			// Do not inherit the user's setting, which all members would share.
			LONGBOW_STATE_DIR: '',
		};
	}
}

// Ignores output that is not a log line, such as warnings of Node.js.
function parseLine(text: string): LogLine | undefined {
	if (!text.startsWith('{')) return undefined;
	try {
		return JSON.parse(text) as LogLine;
	} catch (error) {
		if (error instanceof SyntaxError) return undefined;
		throw error;
	}
}
