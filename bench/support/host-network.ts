// A network namespace in which each loopback address stands for a host that can be lost.

import { execFile, execFileSync } from 'node:child_process';
import { promisify } from 'node:util';
import type { Program } from '../../test/support/peers/contender.ts';

/** Drops on input, because a sender would notice a drop on output. */
const RULES = `table ip hosts {
	set lost { type ipv4_addr; }
	chain input {
		type filter hook input priority 0;
		ip protocol tcp ip saddr @lost drop
		ip protocol tcp ip daddr @lost drop
	}
}`;

const namespaces: string[] = [];
process.once('exit', () => {
	for (const name of namespaces) execFileSync('ip', ['netns', 'delete', name]);
});

/** Avoids 127.0.0.1, which is the source of connections that bind no address. */
export function hostAddress(index: number): string {
	return `127.0.${1 + Math.floor(index / 250)}.${1 + (index % 250)}`;
}

/** Needs root, iproute2 and nftables. It is removed on exit. */
export class HostNetwork {
	readonly #name = `longbow-${process.pid}-hosts${namespaces.length}`;

	constructor() {
		execFileSync('ip', ['netns', 'add', this.#name]);
		namespaces.push(this.#name);
		execFileSync('ip', ['-n', this.#name, 'link', 'set', 'lo', 'up']);
		execFileSync('ip', this.#exec('nft', RULES));
	}

	inside(program: Program): Program {
		return { ...program, command: 'ip', args: this.#exec(program.command, ...program.args) };
	}

	/**
	 * Drops all TCP segments to and from these hosts, also those of established connections. Stopping their nodes then
	 * silences UDP too. Probes use TCP only after UDP has failed, so the loss begins at that exact moment, however long
	 * `nft` has taken.
	 */
	dropTcp(hosts: readonly string[]): Promise<void> {
		return this.#nft(`add element ip hosts lost { ${hosts.join(', ')} }`);
	}

	restore(): Promise<void> {
		return this.#nft('flush set ip hosts lost');
	}

	async #nft(command: string): Promise<void> {
		await promisify(execFile)('ip', this.#exec('nft', command));
	}

	#exec(...command: readonly string[]): string[] {
		return ['netns', 'exec', this.#name, ...command];
	}
}
