// Runs the built agent in a network namespace, and tracks its view through its log.

import type { MemberState } from '../../../src/swim/index.ts';
import { BINARY } from '../../support/cli.ts';
import { Running } from '../../support/running.ts';
import type { Host } from './namespaces.ts';

/** A line of the agent's log. */
interface LogLine {
	readonly event: string;
	/** RFC 3339. */
	readonly time: string;
	readonly member?: string;
	readonly from?: string;
	readonly to?: string;
	readonly reason?: string;
	readonly code?: string;
}

/** A state transition of a member in one agent's view. */
export interface Step {
	readonly by: string;
	readonly member: string;
	readonly from: string;
	readonly to: string;
	readonly reason: string;
	/** Milliseconds since 1970, by the agent's own clock. */
	readonly at: number;
}

export interface AgentOptions {
	readonly name: string;
	/** Static peers as `host:port`. */
	readonly seeds?: readonly string[];
	/** Additional environment variables. */
	readonly env?: NodeJS.ProcessEnv;
	/** A file that replaces `/etc/hosts` for this agent. */
	readonly hostsFile?: string;
	/** A command that prepares the agent's surroundings, and then replaces itself with its further arguments. */
	readonly wrapper?: readonly string[];
}

const READY_MS = 30_000;

export class Agent {
	readonly name: string;
	readonly host: Host;
	readonly steps: Step[] = [];
	/** What it has logged about its discovery providers, oldest first. */
	readonly discovery: string[] = [];
	/** What it has logged about packets that it cannot send. */
	readonly unsent: string[] = [];
	/** What it has logged about hosts that may not read its status. */
	readonly denied: string[] = [];
	/** The codes of its warnings. */
	readonly warnings: string[] = [];
	readonly #process: Running;
	readonly #view = new Map<string, string>();
	#readyAt: number | undefined;

	private constructor(host: Host, { name, seeds = [], env = {}, hostsFile, wrapper = [] }: AgentOptions) {
		this.name = name;
		this.host = host;
		// `ip netns exec` gives the command a mount namespace of its own.
		const mount = hostsFile ? ['sh', '-c', 'mount --bind "$0" /etc/hosts && exec "$@"', hostsFile] : [];
		// No shell remains, so that signals reach the agent. The IPC channel makes it exit with this process.
		this.#process = new Running(
			'ip',
			['netns', 'exec', host.namespace, ...mount, ...wrapper, process.execPath, BINARY, 'agent', '--log', 'json'],
			{
				env: {
					PATH: process.env.PATH,
					LONGBOW_NODE_ID: name,
					LONGBOW_GOSSIP_STATIC_PEERS: seeds.join(','),
					...env,
				},
				title: name,
				ipc: true,
			},
		);
		this.#process.onLine((line) => this.#read(line));
	}

	/** Resolves when the agent is listening; it may not have joined yet. */
	static async start(host: Host, options: AgentOptions): Promise<Agent> {
		const agent = new Agent(host, options);
		await agent.#process.until(`${agent.name} is ready`, () => agent.#readyAt, READY_MS);
		return agent;
	}

	/** Gossip address, as `host:port`. */
	get gossip(): string {
		return hostPort(this.host, 7946);
	}

	/** HTTP address, as `host:port`. */
	get http(): string {
		return hostPort(this.host, 9090);
	}

	/** When the agent began listening, in milliseconds since the epoch. */
	get readyAt(): number {
		return this.#readyAt!;
	}

	/** Sorted names of the other members in this state, according to the log. */
	those(state: MemberState): readonly string[] {
		return [...this.#view].flatMap(([name, is]) => (is === state ? [name] : [])).sort();
	}

	/** SIGKILL is a crash, SIGSTOP a stall, SIGCONT its end. */
	signal(signal: 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'): void {
		this.#process.signal(signal);
	}

	/** Kills the agent without a leave, and waits for it to exit. */
	async kill(): Promise<void> {
		await this.#process.end();
	}

	/** Stops the agent gracefully with SIGTERM. */
	async stop(): Promise<void> {
		await this.#process.end('SIGTERM');
	}

	#read(text: string): void {
		if (!text.startsWith('{')) return;
		const line: LogLine = JSON.parse(text);
		if (line.event === 'ready') this.#readyAt = Date.parse(line.time);
		const { member, from, to, reason = '' } = line;
		if (line.event === 'discovery') this.discovery.push(reason);
		if (line.code !== undefined) this.warnings.push(line.code);
		if (line.event === 'unsent') this.unsent.push(reason);
		if (line.event === 'denied') this.denied.push(reason);
		if (line.event !== 'state' || member === undefined || from === undefined || to === undefined) return;
		this.steps.push({ by: this.name, member, from, to, reason, at: Date.parse(line.time) });
		if (to === 'none') this.#view.delete(member);
		else if (member !== this.name) this.#view.set(member, to);
	}
}

function hostPort({ address }: Host, port: number): string {
	return address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`;
}
