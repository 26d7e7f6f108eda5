// Opens the agent, logs that it is ready, and follows its credential files. Shared by the `agent` command and `startAgent`.

import type { Terminal } from '../cli/terminal.ts';
import { type Agent, type AgentHost, openAgent } from './agent.ts';
import { bannerLines, readyRecord } from './banner.ts';
import { followFiles } from './file-version.ts';
import { heldLog } from './log.ts';
import { Reload, type ReloadParts } from './reload.ts';
import type { Validated } from './validate.ts';

/** How long the process stays after a `leave` command. As PID 1 of a container, its exit would kill that command. */
export const CALLER_EXIT_MS = 250;

export interface LaunchParts extends Pick<ReloadParts, 'loaded' | 'load' | 'level' | 'log'> {
	/** Undefined if the log is JSON. */
	readonly terminal: Terminal | undefined;
	readonly host: AgentHost;
}

export interface Launched {
	readonly agent: Agent;
	readonly reload: Reload;
	readonly stopFollowingFiles: () => void;
}

/** @throws {CliError} if a port is in use or an address is not available. */
export async function launch(validated: Validated, { terminal, host, ...parts }: LaunchParts): Promise<Launched> {
	const { config, credentials } = validated;
	const held = heldLog(parts.log);
	const agent = await openAgent(validated, held, host);
	if (terminal) for (const line of bannerLines(agent, config, terminal)) terminal.out(line);
	else parts.log.write(readyRecord(agent, config));
	held.release();
	const reload = new Reload({ ...parts, agent, credentials });
	const stopFollowingFiles = followFiles(
		() => reload.credentialFiles,
		() => reload.renewCredentials(),
	);
	return { agent, reload, stopFollowingFiles };
}
