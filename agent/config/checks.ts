// Checks that settings fit together: each value may be valid alone but conflict with another.

import { formatAddress, ipBytes, utf8 } from '../../src/base/index.ts';
import { labelSelectorProblem } from '../../src/discovery/index.ts';
import { isWildcard } from '../../src/net/index.ts';
import { Admission } from '../../src/swim/index.ts';
import { quotedValue } from './config-error.ts';
import { formatDuration } from './duration.ts';
import { type HostPort, splitHostPort } from './kinds.ts';
import type { AgentConfig, OptionName, ProviderName } from './types.ts';

export interface Checked {
	readonly problems: readonly string[];
	readonly warnings: readonly string[];
}

/** `label` returns the flag, variable or file entry with which the user set an option. */
export function crossChecks(config: AgentConfig, label: (name: OptionName) => string): Checked {
	const problems: string[] = [];
	const warnings: string[] = [];
	const { gossip } = config;
	if (gossip.ackTimeout >= gossip.protocolPeriod) {
		problems.push(
			`${label('gossip.ackTimeout')}="${formatDuration(gossip.ackTimeout)}": must be shorter than the protocol period, ` +
				`which is ${formatDuration(gossip.protocolPeriod)} (${label('gossip.protocolPeriod')})`,
		);
	}
	if (gossip.suspicionTimeout !== 'auto' && gossip.suspicionTimeout < 5 * gossip.protocolPeriod) {
		warnings.push(
			`${label('gossip.suspicionTimeout')}="${formatDuration(gossip.suspicionTimeout)}" is less than 5 protocol periods, so ` +
				'slow but healthy members will be declared dead',
		);
	}
	if (gossip.compat === 'serf' && !gossip.streams) {
		warnings.push(`${label('gossip.streams')}="false": Serf members synchronize over TCP and will not be able to join`);
	}
	problems.push(...discoveryProblems(config, label));
	problems.push(...sharedPorts(config, label), ...selfRefused(config, label));
	problems.push(...incompleteTls(config, label), ...healthCheckConflicts(config, label));
	if (config.adminTokenForAll && config.adminTokenFile === undefined) {
		problems.push(`${label('adminTokenForAll')}="true": also needs ${label('adminTokenFile')}, which is not set`);
	}
	const security = checkSecurity(config, label);
	problems.push(...security.problems);
	warnings.push(...security.warnings);
	return { problems, warnings };
}

function discoveryProblems({ gossip }: AgentConfig, label: (name: OptionName) => string): string[] {
	const { provider, dnsRecord, labelSelector } = gossip.discovery;
	const noRecord = 'is not set: provider dns needs a record, for example _gossip._udp.longbow.example';
	const selectorProblem = labelSelectorProblem(labelSelector);
	const problems: Record<ProviderName, string[]> = {
		static: [],
		dns: dnsRecord === undefined ? [`${label('gossip.discovery.dnsRecord')} ${noRecord}`] : [],
		k8s: selectorProblem ? [`${label('gossip.discovery.labelSelector')}="${labelSelector}": ${selectorProblem}`] : [],
	};
	return provider.flatMap((name) => problems[name]);
}

function healthCheckConflicts({ healthCheck }: AgentConfig, label: (name: OptionName) => string): string[] {
	if (healthCheck.http === undefined || healthCheck.tcp === undefined) return [];
	return [`${label('healthCheck.tcp')}: a check is also set in ${label('healthCheck.http')}; set only one of the two`];
}

function incompleteTls(config: AgentConfig, label: (name: OptionName) => string): string[] {
	const { metaTlsCert: cert, metaTlsKey: key, metaTlsClientCa: clientCa } = config;
	const needs = (name: OptionName, value: string, other: OptionName): string =>
		`${label(name)}=${quotedValue(value)}: also needs ${label(other)}, which is not set`;
	if (cert !== undefined && key === undefined) return [needs('metaTlsCert', cert, 'metaTlsKey')];
	if (key !== undefined && cert === undefined) return [needs('metaTlsKey', key, 'metaTlsCert')];
	if (clientCa !== undefined && cert === undefined) return [needs('metaTlsClientCa', clientCa, 'metaTlsCert')];
	return [];
}

function checkSecurity({ gossip }: AgentConfig, label: (name: OptionName) => string): Checked {
	const { keys, keysFile, verifyIncoming, verifyOutgoing } = gossip;
	const problems: string[] = [];
	const warnings: string[] = [];
	if (keys.length > 0 && keysFile !== undefined) {
		problems.push(`${label('gossip.keysFile')}: keys are also set in ${label('gossip.keys')}; set only one of the two`);
	}
	if (keys.length === 0 && keysFile === undefined) {
		if (!verifyIncoming) warnings.push(`${label('gossip.verifyIncoming')}="false" has no effect without keys`);
		if (!verifyOutgoing) warnings.push(`${label('gossip.verifyOutgoing')}="false" has no effect without keys`);
	} else if (verifyIncoming && !verifyOutgoing) {
		warnings.push(
			`${label('gossip.verifyOutgoing')}="false" while ${label('gossip.verifyIncoming')} is true: members with these settings reject the unencrypted packets that this node sends`,
		);
	}
	return { problems, warnings };
}

/** All members should have the same allow lists, so every peer would reject a node that its own lists exclude. */
function selfRefused({ nodeId, gossip }: AgentConfig, label: (name: OptionName) => string): string[] {
	const { allowCidrs, allowNames, advertiseAddr } = gossip;
	const admission = new Admission(allowCidrs, allowNames);
	const problems: string[] = [];
	if (!admission.allowsName(utf8(nodeId))) {
		problems.push(
			`${label('gossip.allowNames')}="${allowNames.join(',')}": no pattern matches ${label('nodeId')}, which is "${nodeId}"; other members would reject this node`,
		);
	}
	// Host names are not resolved here.
	const host = advertiseAddr === undefined ? undefined : splitHostPort(advertiseAddr, 0)?.host;
	if (host !== undefined && ipBytes(host) && !admission.allowsHost(host)) {
		problems.push(
			`${label('gossip.allowCidrs')}="${allowCidrs.join(',')}": no network contains ${label('gossip.advertiseAddr')}, which is ${host}; other members would reject this node`,
		);
	}
	return problems;
}

function sharedPorts(config: AgentConfig, label: (name: OptionName) => string): string[] {
	const taken: [OptionName, HostPort][] = [
		['metaAddr', config.metaAddr],
		['metricsAddr', config.metricsAddr],
		['listenAddr', config.listenAddr],
	];
	// Without streams the gossip port is UDP only and cannot conflict with the TCP ports.
	if (config.gossip.enabled && config.gossip.streams) {
		taken.push(['gossip.port', { host: config.gossip.bindAddr, port: config.gossip.port }]);
	}
	const problems: string[] = [];
	for (const [index, [name, address]] of taken.entries()) {
		const other = taken.slice(0, index).find(([, earlier]) => overlap(earlier, address));
		if (other) {
			problems.push(
				`${label(name)}="${formatAddress(address)}": port ${other[1].port} is already used by ${label(other[0])}`,
			);
		}
	}
	return problems;
}

function overlap(a: HostPort, b: HostPort): boolean {
	if (a.port !== b.port || a.port === 0) return false;
	const [first, second] = [a, b].map(({ host }) => (host === 'localhost' ? '127.0.0.1' : host));
	return first === second || isWildcard(a.host) || isWildcard(b.host);
}
