// The time by the clock of an agent, which can differ from the clock of the host that runs a command.

import type { MemberObject } from '../../src/status/index.ts';
import type { AgentClient } from './client.ts';

/** Milliseconds since 1970. An agent reports its current time as its own `LastSeen`. */
export function timeOfAgent(self: MemberObject | undefined): number {
	return self?.LastSeen ? Date.parse(self.LastSeen) : Date.now();
}

/** @throws {CliError} if the agent does not answer, or the signal aborts. */
export async function readAgentTime(client: AgentClient, signal?: AbortSignal): Promise<number> {
	const limits = signal && { timeoutMs: client.timeoutMs, signal };
	return timeOfAgent(await client.call<MemberObject>('MeshIdentity', undefined, limits));
}
