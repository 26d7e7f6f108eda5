// The input of the checks that only agents have.

import type { Surroundings } from '../../src/serve/doctor/index.ts';
import type { AgentConfig } from '../config/index.ts';

export interface AgentContext extends Surroundings {
	readonly config: AgentConfig;
	readonly env: Readonly<Record<string, string | undefined>>;
}

/** The reason to skip the network checks, or undefined. */
export function noNetwork({ gossip }: AgentConfig): string | undefined {
	return gossip.enabled ? undefined : 'gossip is disabled (LONGBOW_GOSSIP_ENABLED=false)';
}
