// The input of the checks that only agents have.

import type { CheckId, Surroundings } from '../../src/serve/doctor/index.ts';
import type { AgentConfig, ProviderName } from '../config/index.ts';

export interface AgentContext extends Surroundings {
	readonly config: AgentConfig;
	readonly env: Readonly<Record<string, string | undefined>>;
}

/** The check that examines the settings of each provider. */
export const PROVIDER_CHECKS: Readonly<Record<string, CheckId>> = {
	static: 'dns',
	dns: 'dns',
	k8s: 'k8s',
} satisfies Record<ProviderName, CheckId>;

/** The reason to skip the network checks, or undefined. */
export function noNetwork({ gossip }: AgentConfig): string | undefined {
	return gossip.enabled ? undefined : 'gossip is disabled (LONGBOW_GOSSIP_ENABLED=false)';
}
