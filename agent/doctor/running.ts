// The doctor of a running agent: the checks of every node, plus those of the agent's configuration.

import type { NodeQueries } from '../../src/serve/actions/index.ts';
import { checkDiscovery, type DoctorContext, type DoctorParts, nodeQueries } from '../../src/serve/doctor/index.ts';
import { asVariable } from '../../src/status/index.ts';
import type { AgentConfig } from '../config/index.ts';
import { type AgentContext, noNetwork, PROVIDER_CHECKS } from './agent-context.ts';
import { checkConfig } from './checks/config.ts';
import { checkDns } from './checks/dns.ts';
import { checkK8s } from './checks/k8s.ts';
import { checkPorts } from './checks/ports.ts';

export function agentQueries(config: AgentConfig, parts: Pick<DoctorParts, 'mesh' | 'tls'>): NodeQueries {
	const withConfig = (context: DoctorContext): DoctorContext & AgentContext => ({
		...context,
		config,
		env: process.env,
	});
	return nodeQueries({
		...parts,
		formatSetting: asVariable,
		noNetwork: noNetwork(config),
		checks: {
			config: (context) => checkConfig(withConfig(context)),
			ports: (context) => checkPorts(withConfig(context)),
			discovery: (context) => checkDiscovery(context, PROVIDER_CHECKS),
			dns: (context) => checkDns(withConfig(context)),
			k8s: (context) => checkK8s(withConfig(context)),
		},
	});
}
