// Check `dns`: whether the host names and records used for discovery resolve, and if not, why.

import { Resolver } from 'node:dns/promises';
import { ipBytes, listText, plural } from '../../../src/base/index.ts';
import {
	type DiscoveryHealth,
	type DiscoveryProblem,
	isSrvName,
	readSearchSettings,
	searchNames,
	verdictAndStep,
} from '../../../src/discovery/index.ts';
import { type Finding, fail, pass, skip, warn } from '../../../src/serve/doctor/index.ts';
import type { AgentContext } from '../agent-context.ts';

export async function checkDns(context: AgentContext): Promise<Finding> {
	const names = namesOf(context);
	const providers = context.discovery.filter(({ provider }) => provider === 'dns' || provider === 'static');
	if (names.length === 0 || providers.length === 0) return skip('not used');
	const troubled = providers.find(({ problem }) => problem !== undefined);
	if (troubled?.problem) return broken(troubled, troubled.problem, names, context);
	const waiting = providers.find(({ answeredAtMs }) => answeredAtMs === undefined);
	if (waiting)
		return fail(`${listText(names)}: no answer yet`, {
			try: ['longbow-mesh doctor --only dns        again in a few seconds'],
		});
	return pass(`${listText(names)} ${names.length === 1 ? 'resolves' : 'resolve'}`, { names });
}

async function broken(
	{ provider, errors, addresses }: DiscoveryHealth,
	problem: DiscoveryProblem,
	names: readonly string[],
	{ config }: AgentContext,
): Promise<Finding> {
	const { code } = problem;
	const { verdict, step } = verdictAndStep(problem);
	const data = { provider, code, errors, names };
	const variable = provider === 'dns' ? 'LONGBOW_GOSSIP_DNS_RECORD' : 'LONGBOW_GOSSIP_STATIC_PEERS';
	const steps = step === undefined ? [] : [step];
	// A static list can contain members that do not exist yet, or no longer exist.
	const complain = provider === 'static' && addresses.length > 0 ? warn : fail;
	const isMissing = code === 'unresolved' || code === 'no-record';
	const srvName = names.find((name) => isSrvName(name) && verdict.startsWith(`${name} `));
	if (isMissing && provider === 'static' && srvName !== undefined) {
		const providers = config.gossip.discovery.provider.includes('k8s') ? 'dns,k8s' : 'dns';
		return complain(verdict, {
			why: 'Static peers are looked up as host names, and an SRV name has no address of its own.',
			try: [
				`LONGBOW_GOSSIP_DISCOVERY_PROVIDER=${providers} LONGBOW_GOSSIP_DNS_RECORD=${srvName}`,
				`and remove the name from --join or ${variable}`,
			],
			data,
		});
	}
	const service = isMissing && provider === 'dns' ? await serviceWithoutSrv(config.gossip.discovery) : undefined;
	if (service) {
		return fail(`${verdict}; ${service.name} has ${plural(service.addresses, 'address', 'addresses')}`, {
			why: 'The Service exists, but Kubernetes creates SRV records only for named ports of a headless Service.',
			try: [NAMED_PORT, `or ${variable}=${service.name}, which uses the addresses with the gossip port`],
			data,
		});
	}
	switch (code) {
		case 'unresolved':
			return complain(verdict, {
				why: 'The name is wrong, its namespace is missing, or no member behind it is running yet.',
				try: [...steps, `${variable}=<correct name>`],
				data,
			});
		case 'no-record':
			return complain(verdict, {
				why: 'Kubernetes creates SRV records only for named ports of a headless Service.',
				try: [NAMED_PORT, ...steps],
				data,
			});
		case 'unreachable':
			return complain(verdict, {
				why: 'No name server answers, so new members cannot be found.',
				try: [
					...steps,
					'check the name servers in /etc/resolv.conf, and allow UDP and TCP port 53 to them (docs/kubernetes.md#network-policy)',
				],
				data,
			});
		default:
			return complain(verdict, { try: [...steps, `${variable}=<name that resolves>`], data });
	}
}

const NAMED_PORT = 'in the Service: clusterIP: None, ports: [{name: gossip, port: 7946, protocol: UDP}]';

/** Finds `longbow.default.svc` if it has addresses, while `_gossip._udp.longbow.default.svc` has no SRV record. */
async function serviceWithoutSrv({
	dnsRecord = '',
	dnsServers,
}: AgentContext['config']['gossip']['discovery']): Promise<{ name: string; addresses: number } | undefined> {
	const [, labels, name] = /^(_[^.]+\._[^.]+)\.(.+)$/.exec(dnsRecord) ?? [];
	if (name === undefined) return undefined;
	const resolver = new Resolver({ timeout: 1_000, tries: 1 });
	if (dnsServers.length > 0) resolver.setServers(dnsServers);
	const count = (query: Promise<unknown[]>): Promise<number> =>
		query.then(
			({ length }) => length,
			() => 0,
		);
	const countRecords = async (service: string): Promise<{ name: string; targets: number; addresses: number }> => {
		const [targets, v4, v6] = await Promise.all([
			count(resolver.resolveSrv(`${labels}.${service}`)),
			count(resolver.resolve4(service)),
			count(resolver.resolve6(service)),
		]);
		return { name: service, targets, addresses: v4 + v6 };
	};
	const searched = dnsServers.length > 0 ? [] : searchNames(name, await readSearchSettings());
	const services = await Promise.all([name, ...searched].map(countRecords));
	return services.some(({ targets }) => targets > 0) ? undefined : services.find(({ addresses }) => addresses > 0);
}

/** All names that discovery must resolve. */
function namesOf({ config, discovery }: AgentContext): string[] {
	const { staticPeers, dnsRecord } = config.gossip.discovery;
	const names = staticPeers.map((peer) => peer.replace(/^\[(.*)\](:\d+)?$/, '$1').replace(/^([^:]*):\d+$/, '$1'));
	const unresolved = names.filter((name) => ipBytes(name) === undefined);
	const usesRecord = dnsRecord !== undefined && discovery.some(({ provider }) => provider === 'dns');
	return usesRecord ? [dnsRecord, ...unresolved] : unresolved;
}
