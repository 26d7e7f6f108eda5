// Runs the built agent in a child process, on free loopback ports.

import type { ChildProcess } from 'node:child_process';
import { BINARY } from './cli.ts';
import { freePort } from './ports.ts';
import { Running } from './running.ts';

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
	readonly cwd?: string;
}

/** Starts an agent and waits until it is listening. @throws {Error} with its output if it fails to start. */
export async function startAgentProcess(
	name: string,
	{ join = [], env = {}, args = [], binary = BINARY, node = process.execPath, cwd }: AgentProcessOptions = {},
): Promise<AgentProcess> {
	const running = new Running(node, [binary, 'agent', '--log', 'json', ...args], {
		title: `agent ${name}`,
		...(cwd && { cwd }),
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
	});
	const log: string[] = [];
	running.onLine((line) => log.push(line));
	const end = async (signal?: NodeJS.Signals): Promise<void> => void (await running.end(signal));
	try {
		const ready = await running.until('the agent is ready', () =>
			log.find((line) => JSON.parse(line).event === 'ready'),
		);
		const { gossip, status, metrics } = JSON.parse(ready);
		return { name, gossip, status, metrics: new URL(metrics).host, child: running.child, log, end };
	} catch (error) {
		await end();
		throw error;
	}
}
