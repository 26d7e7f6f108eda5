// The `version` command: versions of this binary and of the running agent.

import { VERSION } from '../../src/serve/process/index.ts';
import { agentClient } from './client.ts';
import type { Command, Invocation } from './command.ts';
import { warn } from './errors.ts';
import { ownInfo } from './isolation.ts';
import { printable } from './terminal.ts';

/** Short, so that the command is fast without an agent. */
const AGENT_TIMEOUT = '300ms';

export const version: Command = {
	name: 'version',
	group: 'other',
	summary: 'show the versions of this binary and of the agent',
	examples: [
		['longbow-mesh version', 'also shows Node.js, the platform, and the agent if one answers within 300ms'],
		['longbow-mesh --version', 'only the version number'],
	],
	exitOne: 'an unexpected error',
	async run(invocation) {
		const { json, terminal } = invocation;
		const { platform, arch, versions } = process;
		const agent = await agentVersion(invocation);
		if (json) {
			const own = { version: VERSION, node: versions.node, platform, arch };
			terminal.json({ schema: 1, ...own, agent: agent ?? null });
			return 0;
		}
		terminal.out(`longbow-mesh ${VERSION} (Node ${versions.node}, ${platform} ${arch})`);
		if (agent === undefined) return 0;
		terminal.out(`agent at ${agent.addr}: ${printable(agent.version)}, protocol ${agent.protocol}`);
		if (agent.version !== VERSION)
			warn([`the agent is ${printable(agent.version)}, this command is ${VERSION}`], terminal);
		return 0;
	},
};

/** `undefined` if no agent answers in time. */
async function agentVersion(
	invocation: Invocation,
): Promise<{ readonly addr: string; readonly version: string; readonly protocol: number } | undefined> {
	const client = await agentClient({ ...invocation, options: { timeout: AGENT_TIMEOUT, ...invocation.options } });
	const about = (await ownInfo(client))?.node?.version;
	return about && { addr: client.addr, version: about.agent, protocol: about.protocol };
}
