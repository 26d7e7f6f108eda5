// The built agent as a member of the soak. It runs from the start to the end.

import { renameSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Host } from '../../netns/support/namespaces.ts';
import { Running } from '../../support/running.ts';
import { check } from './ledger.ts';
import { AGENT } from './protocol.ts';
import type { Deployment } from './service-process.ts';
import type { Usage } from './usage.ts';

export class SoakAgent {
	readonly #keysFile: string;
	readonly #process: Running;
	readonly #replies: Usage[] = [];

	constructor({ directory, seeds, key }: Deployment, host: Host) {
		this.#keysFile = join(directory, 'agent.keys');
		this.#writeKeys([key]);
		const node = [process.execPath, '--expose-gc', '--import', join(directory, 'agent-probe.mjs')];
		const command = [...node, resolve('dist/agent/longbow-mesh.js'), 'agent', '--log', 'json'];
		const env = {
			PATH: process.env.PATH,
			LONGBOW_NODE_ID: AGENT,
			LONGBOW_GOSSIP_STATIC_PEERS: seeds.join(','),
			LONGBOW_GOSSIP_KEYS_FILE: this.#keysFile,
		};
		this.#process = new Running('ip', ['netns', 'exec', host.namespace, ...command], { title: AGENT, env, ipc: true });
		this.#process.child.on('message', (reply: Usage) => this.#replies.push(reply));
	}

	/** Resolves when the agent has reloaded its key file. The keys are in hexadecimal, and the first one encrypts. */
	async setKeys(keys: readonly string[]): Promise<void> {
		const from = this.#process.stdout.length;
		this.#writeKeys(keys);
		await this.#process.until('the keys are reloaded', () => this.#process.stdout.includes('keys reloaded', from));
	}

	usage(): Promise<Usage> {
		if (this.#process.child.connected) this.#process.child.send('usage');
		return this.#process.until('the agent reports its usage', () => this.#replies.shift());
	}

	async leave(): Promise<void> {
		const code = await this.#process.end('SIGTERM');
		const { stderr } = this.#process;
		check('no-uncaught-error', code === 0 && stderr === '', `the agent exited with ${code}: ${stderr}`);
	}

	#writeKeys(keys: readonly string[]): void {
		const lines = keys.map((key) => Buffer.from(key, 'hex').toString('base64'));
		writeFileSync(`${this.#keysFile}.new`, lines.join('\n'), { mode: 0o600 });
		renameSync(`${this.#keysFile}.new`, this.#keysFile);
	}
}
