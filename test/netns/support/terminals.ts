// Shells on hosts in network namespaces. They share a temporary project, in which the built package is installed.

import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { BINARY } from '../../support/cli.ts';
import { Running } from '../../support/running.ts';
import { type Host, Network, run } from './namespaces.ts';

export class Terminal {
	readonly #host: Host;
	readonly #directory: string;

	constructor(host: Host, directory: string) {
		this.#host = host;
		this.#directory = directory;
	}

	/** Runs the script until the test ends. `ip netns exec` keeps its mounts from the machine. */
	start(script: string): Running {
		const cwd = this.#directory;
		const PATH = [join(cwd, 'node_modules/.bin'), dirname(process.execPath), process.env.PATH].join(delimiter);
		const args = ['netns', 'exec', this.#host.namespace, 'bash', '-e', '-o', 'pipefail', '-c', script];
		return new Running('ip', args, { title: script, cwd, env: { PATH, HOME: cwd } });
	}

	/** Resolves to the output of a script that must succeed. */
	async sh(script: string): Promise<string> {
		const shell = this.start(script);
		expect(await shell.closed, shell.output).toBe(0);
		return shell.stdout;
	}

	/** Repeats the script until it succeeds with this output. */
	async prints(script: string, output: string | RegExp): Promise<void> {
		await expect.poll(() => this.sh(script), { timeout: 30_000, interval: 250 }).toMatch(output);
	}

	write(file: string, text: string): void {
		writeFileSync(join(this.#directory, file), text, { mode: 0o700 });
	}
}

/** One terminal for each address, which must be in 10.0.0.0/8. */
export async function openTerminals<const Addresses extends readonly string[]>(
	...addresses: Addresses
): Promise<{ [Index in keyof Addresses]: Terminal }> {
	const network = await Network.create({ hosts: addresses.length });
	const directory = mkdtempSync(join(tmpdir(), 'longbow-terminals-'));
	onTestFinished(() => {
		network.close();
		rmSync(directory, { recursive: true, maxRetries: 5 });
	});
	mkdirSync(join(directory, 'node_modules/.bin'), { recursive: true });
	symlinkSync(join(BINARY, '../../..'), join(directory, 'node_modules/longbow-mesh'));
	symlinkSync(BINARY, join(directory, 'node_modules/.bin/longbow-mesh'));
	for (const [i, { namespace }] of network.hosts.entries())
		await run('ip', ['-n', namespace, '-batch', '-'], `address flush eth0\naddress add ${addresses[i]}/8 dev eth0\n`);
	return network.hosts.map((host) => new Terminal(host, directory)) as { [Index in keyof Addresses]: Terminal };
}
