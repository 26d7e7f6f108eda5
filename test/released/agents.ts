// Starts a cluster of two agents, one released and one current, that share a key file.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import { cli } from '../support/cli.ts';
import { until } from '../support/until.ts';
import type { BuiltRelease } from './release-build.ts';

const KEYS = [7, 8].map((byte) => Buffer.alloc(32, byte).toString('base64'));

export interface MixedMesh {
	/** The released agent. It is named `released` and records a journal. */
	readonly released: AgentProcess;
	readonly current: AgentProcess;
	readonly journal: string;
	end(): Promise<void>;
}

interface MixedMeshOptions {
	/** The format of the key file: one key per line, or Serf's JSON array. */
	readonly keys?: 'lines' | 'serf';
	/** Path of the Node.js that runs the released agent. Default: this one. */
	readonly node?: string;
}

/** Resolves when the agents see each other and are ready. */
export async function startMixedMesh(
	{ binary }: BuiltRelease,
	{ keys = 'lines', node = process.execPath }: MixedMeshOptions = {},
): Promise<MixedMesh> {
	const directory = await mkdtemp(join(tmpdir(), 'longbow-mixed-'));
	const [keysFile, journal] = [join(directory, 'keys'), join(directory, 'released.lbj')];
	await writeFile(keysFile, keys === 'serf' ? JSON.stringify(KEYS) : KEYS.join('\n'), { mode: 0o600 });
	const env = { LONGBOW_GOSSIP_KEYS_FILE: keysFile, LONGBOW_GOSSIP_LABEL: 'prod', LONGBOW_GOSSIP_TAGS: 'zone=eu-1a' };
	const agents: AgentProcess[] = [];
	const end = async (): Promise<void> => {
		await Promise.all(agents.map((agent) => agent.end()));
		await rm(directory, { recursive: true, force: true });
	};
	try {
		const released = await startAgentProcess('released', { binary, node, env: { ...env, LONGBOW_JOURNAL: journal } });
		agents.push(released);
		const current = await startAgentProcess('current', { env, join: [released.gossip] });
		agents.push(current);
		for (const { name, status } of agents)
			await until(`${name} sees both`, async () => {
				const { code } = await cli(['members', '--addr', status, '--expect', '2']);
				return code === 0;
			});
		for (const { name, metrics } of agents)
			await until(`${name} is ready`, async () => (await fetch(`http://${metrics}/readyz`)).ok);
		return { released, current, journal, end };
	} catch (error) {
		await end();
		throw error;
	}
}
