// Starts a cluster of two agents, one released and one current, that share a key file.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import { cli } from '../support/cli.ts';
import { until } from '../support/until.ts';
import { releaseBinary } from './release-build.ts';

const KEYS = [7, 8].map((byte) => Buffer.alloc(32, byte).toString('base64'));

export interface MixedMesh {
	readonly released: AgentProcess;
	readonly current: AgentProcess;
	end(): Promise<void>;
}

/** Resolves when the agents see each other and are ready. */
export async function startMixedMesh(): Promise<MixedMesh> {
	const directory = await mkdtemp(join(tmpdir(), 'longbow-mixed-'));
	const keysFile = join(directory, 'keys');
	await writeFile(keysFile, KEYS.join('\n'), { mode: 0o600 });
	const env = { LONGBOW_GOSSIP_KEYS_FILE: keysFile, LONGBOW_GOSSIP_LABEL: 'prod', LONGBOW_GOSSIP_TAGS: 'zone=eu-1a' };
	const agents: AgentProcess[] = [];
	const end = async (): Promise<void> => {
		await Promise.all(agents.map((agent) => agent.end()));
		await rm(directory, { recursive: true, force: true });
	};
	try {
		const released = await startAgentProcess('released', { binary: releaseBinary, env });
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
		return { released, current, end };
	} catch (error) {
		await end();
		throw error;
	}
}
