// The doctor of a node that runs inside a service.

import type { Mesh } from '../../src/mesh/index.ts';
import type { NodeQueries } from '../../src/serve/actions/index.ts';
import { type AgentConfig, loadConfig } from '../config/index.ts';
import { skip } from '../doctor/finding.ts';
import { nodeQueries } from '../doctor/queries.ts';
import type { DoctorReport } from '../doctor/report.ts';
import { withOptions } from './advice.ts';

export function createDoctor(mesh: Mesh): NodeQueries {
	const inCode = () => skip('only for agents; this node has its settings from the code of its service');
	const checks = { config: inCode, ports: inCode, dns: inCode, k8s: inCode };
	const { examine, compareRings } = nodeQueries({ mesh, config: configOf(mesh), env: {}, checks });
	return { examine: async (request) => advised(await examine(request)), compareRings };
}

function advised(report: DoctorReport): DoctorReport {
	const checks = report.checks.map((check) => ({
		...check,
		text: withOptions(check.text),
		why: check.why && withOptions(check.why),
		try: check.try.map(withOptions),
	}));
	return { ...report, checks };
}

/** The configuration of an agent that would run the same node. */
function configOf({ name, address, options, status }: Mesh): AgentConfig {
	const { config } = loadConfig({ env: {}, hostName: name });
	const {
		bindHost = address.host.includes(':') ? '::' : '0.0.0.0',
		label,
		verifyIncoming = true,
		verifyOutgoing = true,
		transport,
	} = options;
	const { protocolPeriodMs, ackTimeoutMs, suspicionTimeoutMs, packetBytes, streams, allowCidrs, allowNames } =
		status.config;
	const gossip: AgentConfig['gossip'] = {
		...config.gossip,
		enabled: transport === undefined,
		bindAddr: bindHost,
		port: address.port,
		protocolPeriod: protocolPeriodMs,
		ackTimeout: ackTimeoutMs,
		suspicionTimeout: suspicionTimeoutMs,
		packetBytes,
		streams,
		label,
		verifyIncoming,
		verifyOutgoing,
		allowCidrs,
		allowNames,
	};
	return { ...config, gossip };
}
