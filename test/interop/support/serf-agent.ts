// Real serf agents on loopback, driven by serf's own command line.

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, vi } from 'vitest';
import { freePort } from '../../support/ports.ts';
import { Running } from './processes.ts';
import { NEWS_MS } from './quiet.ts';

const run = promisify(execFile);
export const DEBIAN_SERF = 'serf';
let serf = DEBIAN_SERF;

/** Agents and commands are those of this program from now on. */
export function useSerf(program: string): void {
	serf = program;
}

export interface SerfMember {
	readonly name: string;
	/** `host:port` */
	readonly addr: string;
	readonly tags: Readonly<Record<string, string>>;
	readonly status: 'alive' | 'leaving' | 'left' | 'failed' | 'none';
}

/** Names of the members that have acknowledged a query, and their answers. */
export interface SerfAnswers {
	readonly Acks: readonly string[] | null;
	readonly Responses: Readonly<Record<string, string>>;
}

export interface SerfOptions {
	readonly name: string;
	readonly tags?: Readonly<Record<string, string>>;
	/** Base64, 16 to 32 bytes. */
	readonly encrypt?: string;
	/** How patient it is: `local` (the default) probes with 200 ms, `lan` with 500 ms. */
	readonly profile?: 'local' | 'lan';
	/** `host:port` of a member to join at the start. */
	readonly join?: string;
	/** Scripts that run on events and queries, as `-event-handler` takes them. */
	readonly handlers?: readonly string[];
}

export class SerfAgent {
	readonly name: string;
	/** `host:port` of its gossip. */
	readonly address: string;
	readonly process: Running;
	readonly #rpc: string;

	private constructor(name: string, address: string, rpc: string, process: Running) {
		this.name = name;
		this.address = address;
		this.process = process;
		this.#rpc = rpc;
	}

	/** Resolves when the agent answers. */
	static async start(options: SerfOptions): Promise<SerfAgent> {
		const { name, tags = {}, encrypt, join, profile = 'local', handlers = [] } = options;
		const address = `127.0.0.1:${await freePort()}`;
		const rpc = `127.0.0.1:${await freePort()}`;
		const args = ['agent', `-node=${name}`, `-bind=${address}`, `-rpc-addr=${rpc}`];
		args.push(`-profile=${profile}`, '-log-level=debug');
		for (const [key, value] of Object.entries(tags)) args.push('-tag', `${key}=${value}`);
		if (encrypt !== undefined) args.push(`-encrypt=${encrypt}`);
		if (join !== undefined) args.push(`-join=${join}`);
		for (const handler of handlers) args.push(`-event-handler=${handler}`);
		const agent = new SerfAgent(name, address, rpc, Running.spawn(`serf ${name}`, serf, args));
		await vi.waitFor(() => agent.members(), { timeout: NEWS_MS, interval: 100 });
		return agent;
	}

	async members(): Promise<readonly SerfMember[]> {
		const { members } = JSON.parse(await this.command('members', '-format', 'json'));
		return members;
	}

	/** Expects the agent to show a member so, now. */
	async shows(name: string, member: Partial<SerfMember>): Promise<void> {
		const members = await this.members();
		expect(members, this.log).toContainEqual(expect.objectContaining({ name, ...member }));
	}

	/** Waits until the agent shows a member so. */
	async willShow(name: string, member: Partial<SerfMember>): Promise<void> {
		await vi.waitFor(() => this.shows(name, member), { timeout: NEWS_MS, interval: 100 });
	}

	/** Runs `serf <command> …` against this agent. @throws when serf does. */
	async command(command: string, ...args: readonly string[]): Promise<string> {
		const { stdout } = await run(serf, [command, `-rpc-addr=${this.#rpc}`, ...args], { timeout: NEWS_MS });
		return stdout;
	}

	/** Runs `serf query …`, which lasts as long as members may answer. */
	async query(...args: readonly string[]): Promise<SerfAnswers> {
		return JSON.parse(await this.command('query', '-timeout=1500ms', '-format=json', ...args));
	}

	/** The log without what our own commands cause, for the message of a failure. */
	get log(): string {
		return this.process.output.replace(/^.*agent\.ipc.*\n/gm, '');
	}

	/** Lines of the log that tell of trouble. */
	get complaints(): readonly string[] {
		return this.process.lines.filter((line) => /\[(WARN|ERR)\]/.test(line));
	}

	/** Kinds of lines in the log: without times, names and numbers; what our own commands cause is left out. */
	get logKinds(): ReadonlySet<string> {
		const logged = this.process.lines.filter((line) => line.includes('[') && !line.includes('agent.ipc'));
		return new Set(
			logged.map((line) =>
				line
					.replace(/^.*?(?=\[[A-Z]+\])/, '')
					.replace(/(EventMember\w+|message\w+Type|sync with): .*/, '$1')
					.replace(/\d+/g, '#'),
			),
		);
	}
}
