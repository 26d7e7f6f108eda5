// Converts the configuration of the agent to the options of its node.

import { formatAddress } from '../../src/base/index.ts';
import { type MeshOptions, nullTransport } from '../../src/mesh/index.ts';
import { defaultAdvertiseHost, isWildcard } from '../../src/net/index.ts';
import type { AgentConfig } from '../config/index.ts';
import { initialWeight } from '../health/health-check.ts';
import { namedProviders } from './providers.ts';

/** All agents must use the same interval, because a beacon carries the number of its interval. */
const BEACON_INTERVAL_MS = 60_000;

export async function nodeOptions(config: AgentConfig, keys: readonly Uint8Array[]): Promise<MeshOptions> {
	const { gossip, journal, stateDir } = config;
	const { advertiseAddr, label } = gossip;
	return {
		name: config.nodeId,
		bindHost: gossip.bindAddr,
		port: gossip.port,
		udpSockets: gossip.udpSockets,
		protocolPeriodMs: gossip.protocolPeriod,
		ackTimeoutMs: gossip.ackTimeout,
		suspicionTimeoutMs: gossip.suspicionTimeout,
		deadOnRefusal: gossip.deadOnRefusal,
		indirectProbes: gossip.indirectProbes,
		packetBytes: gossip.packetBytes,
		beaconIntervalMs: BEACON_INTERVAL_MS,
		streams: gossip.streams,
		compat: gossip.compat,
		tags: gossip.tags,
		weight: initialWeight(config),
		keys,
		verifyIncoming: gossip.verifyIncoming,
		verifyOutgoing: gossip.verifyOutgoing,
		allowCidrs: gossip.allowCidrs,
		allowNames: gossip.allowNames,
		grpcAddress: formatAddress(config.listenAddr),
		metaAddress: formatAddress(config.metaAddr),
		...(advertiseAddr === undefined ? {} : { advertise: advertiseAddr }),
		...(label === undefined ? {} : { label }),
		...(stateDir === undefined || !gossip.enabled ? {} : { stateDir }),
		...(journal === undefined ? {} : { journal: { path: journal, maxBytes: config.journalBytes } }),
		...(await discoveryOptions(gossip)),
	};
}

/** The discovery options; none if gossip is disabled. */
async function discoveryOptions(gossip: AgentConfig['gossip']): Promise<MeshOptions> {
	if (!gossip.enabled) return { transport: nullTransport(await standaloneAddress(gossip)) };
	return { seeds: gossip.discovery.staticPeers, discovery: namedProviders(gossip) };
}

async function standaloneAddress({ bindAddr, port }: AgentConfig['gossip']): Promise<{ host: string; port: number }> {
	return { host: isWildcard(bindAddr) ? ((await defaultAdvertiseHost(bindAddr)) ?? '127.0.0.1') : bindAddr, port };
}
