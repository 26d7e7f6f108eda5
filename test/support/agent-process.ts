// Runs the built agent in a child process, on free loopback ports.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { BINARY } from './cli.ts';
import { freePort } from './ports.ts';

const READY_TIMEOUT_MS = 20_000;
const KEPT_LINES = 10_000;

export interface AgentProcess {
	readonly name: string;
	/** Addresses as `host:port`. */
	readonly gossip: string;
	readonly status: string;
	readonly metrics: string;
	readonly child: ChildProcess;
	/** Lines of its log so far, the newest last. */
	readonly log: readonly string[];
	/** Sends the signal (default SIGKILL) and waits for the process to exit. Idempotent. */
	end(signal?: NodeJS.Signals): Promise<void>;
}

export interface AgentProcessOptions {
	readonly join?: readonly string[];
	readonly env?: NodeJS.ProcessEnv;
	/** Additional command-line arguments. */
	readonly args?: readonly string[];
	/** Path of the binary, for testing another build. */
	readonly binary?: string;
	/** Path of the Node.js that runs it. Default: this one. */
	readonly node?: string;
}

/** Starts an agent and waits until it is listening. @throws {Error} with its stderr if it fails to start. */
export async function startAgentProcess(
	name: string,
	{ join = [], env = {}, args = [], binary = BINARY, node = process.execPath }: AgentProcessOptions = {},
): Promise<AgentProcess> {
	const child = spawn(node, [binary, 'agent', '--log', 'json', ...args], {
		env: {
			PATH: process.env.PATH,
			LONGBOW_NODE_ID: name,
			LONGBOW_META_ADDR: `127.0.0.1:${await freePort()}`, // advertised before it is bound, so it must be known
			LONGBOW_METRICS_ADDR: '127.0.0.1:0',
			LONGBOW_GOSSIP_BIND_ADDR: '127.0.0.1',
			LONGBOW_GOSSIP_PORT: '0',
			LONGBOW_GOSSIP_STATIC_PEERS: join.join(','),
			...env,
		},
		stdio: ['ignore', 'pipe', 'pipe'],
	});
	const ended = once(child, 'exit');
	const orphaned = (): void => void child.kill('SIGKILL');
	process.once('exit', orphaned);
	const end = async (signal: NodeJS.Signals = 'SIGKILL'): Promise<void> => {
		child.kill(signal);
		await ended;
		process.off('exit', orphaned);
	};
	try {
		const log: string[] = [];
		const { gossip, status, metrics } = await ready(child, log);
		return { name, gossip, status, metrics: new URL(metrics).host, child, log, end };
	} catch (error) {
		await end();
		throw error;
	}
}

interface Ready {
	readonly gossip: string;
	readonly status: string;
	/** A URL. */
	readonly metrics: string;
}

/** Resolves at the `ready` log line, and keeps draining the log so that the agent never blocks. */
function ready(child: ChildProcess, log: string[]): Promise<Ready> {
	let errors = '';
	child.stderr?.on('data', (chunk: Buffer) => {
		errors = (errors + chunk.toString()).slice(-4_000);
	});
	return new Promise((resolve, reject) => {
		const late = setTimeout(() => reject(new Error(`the agent is not ready: ${errors}`)), READY_TIMEOUT_MS);
		child.once('exit', (code) => reject(new Error(`the agent ended with ${code}: ${errors}`)));
		createInterface({ input: child.stdout as NodeJS.ReadableStream }).on('line', (line) => {
			log.push(line);
			if (log.length > KEPT_LINES) log.shift();
			const record: { event?: string } & Ready = JSON.parse(line);
			if (record.event !== 'ready') return;
			clearTimeout(late);
			resolve(record);
		});
	});
}
