// Real serf agents on loopback, driven by serf's own command line.

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, vi } from 'vitest';
import { freePort } from '../../support/ports.ts';
import { settingUp } from '../../support/retry.ts';
import { runInTest } from '../../support/run-in-test.ts';
import type { Running } from '../../support/running.ts';
import { PROPAGATION_MS } from './quiet.ts';

const run = promisify(execFile);
export const DEBIAN_SERF = 'serf';
let serf = DEBIAN_SERF;

/** Selects the Serf binary for subsequent agents and commands. */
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
	/** Gossip address, as `host:port`. Default: a free port. */
	readonly address?: string;
	readonly tags?: Readonly<Record<string, string>>;
	/** Base64, 16 to 32 bytes. */
	readonly encrypt?: string;
	/** Timing profile: the probe timeout is 200 ms for `local` (the default) and 500 ms for `lan`. */
	readonly profile?: 'local' | 'lan';
	/** `host:port` of a member to join at the start. */
	readonly join?: string;
	/** Scripts that run on events and queries, as `-event-handler` takes them. */
	readonly handlers?: readonly string[];
	/** Default: true. */
	readonly compression?: boolean;
}

export class SerfAgent {
	readonly name: string;
	/** Gossip address, as `host:port`. */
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
		const { name, tags = {}, encrypt, join, profile = 'local', handlers = [], compression = true } = options;
		const address = options.address ?? `127.0.0.1:${await freePort()}`;
		const rpc = `127.0.0.1:${await freePort()}`;
		const args = ['agent', `-node=${name}`, `-bind=${address}`, `-rpc-addr=${rpc}`];
		args.push(`-profile=${profile}`, '-log-level=debug');
		for (const [key, value] of Object.entries(tags)) args.push('-tag', `${key}=${value}`);
		if (encrypt !== undefined) args.push(`-encrypt=${encrypt}`);
		if (join !== undefined) args.push(`-join=${join}`);
		if (!compression) args.push('-disable-compression');
		for (const handler of handlers) args.push(`-event-handler=${handler}`);
		const agent = new SerfAgent(name, address, rpc, runInTest(serf, args, { title: `serf ${name}` }));
		await settingUp(vi.waitFor(() => agent.members(), { timeout: PROPAGATION_MS, interval: 100 }));
		return agent;
	}

	async members(): Promise<readonly SerfMember[]> {
		const { members } = JSON.parse(await this.command('members', '-format', 'json'));
		return members;
	}

	/** Asserts that the agent lists the member with these fields. */
	async shows(name: string, member: Partial<SerfMember>): Promise<void> {
		const members = await this.members();
		expect(members, this.log).toContainEqual(expect.objectContaining({ name, ...member }));
	}

	/** Waits until the agent lists the member with these fields. */
	async willShow(name: string, member: Partial<SerfMember>): Promise<void> {
		await vi.waitFor(() => this.shows(name, member), { timeout: PROPAGATION_MS, interval: 100 });
	}

	/** Runs `serf <command> …` against this agent. @throws if the command fails. */
	async command(command: string, ...args: readonly string[]): Promise<string> {
		const { stdout } = await run(serf, [command, `-rpc-addr=${this.#rpc}`, ...args], { timeout: PROPAGATION_MS });
		return stdout;
	}

	/** Runs `serf query …`, which waits for the full query timeout. */
	async query(...args: readonly string[]): Promise<SerfAnswers> {
		return JSON.parse(await this.command('query', '-timeout=1500ms', '-format=json', ...args));
	}

	/** The log without RPC lines, for failure messages. */
	get log(): string {
		return this.process.output.replace(/^.*agent\.ipc.*\n/gm, '');
	}

	/** Warnings and errors in the log, except that Serf's own CLI disconnected while the agent was still writing. */
	get complaints(): readonly string[] {
		const disconnect = /agent\.ipc: .*(connection reset by peer|use of closed network connection|broken pipe)/;
		return this.process.lines.filter((line) => /\[(WARN|ERR)\]/.test(line) && !disconnect.test(line));
	}

	/** The distinct log lines, with times, names and numbers removed. Excludes RPC lines. */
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
