// Check `dns`: whether the host names and records used for discovery resolve, and if not, why.

import { Resolver } from 'node:dns/promises';
import type { DiscoveryHealth, DiscoveryProblem } from '../../../src/discovery/index.ts';
import { type Finding, fail, pass, skip, someOf, verdictAndStep, warn } from '../../../src/serve/doctor/index.ts';
import { plural } from '../../../src/status/index.ts';
import { ipBytes } from '../../../src/swim/index.ts';
import type { AgentContext } from '../agent-context.ts';

export async function checkDns(context: AgentContext): Promise<Finding> {
	const names = namesOf(context);
	const providers = context.discovery.filter(({ provider }) => provider === 'dns' || provider === 'static');
	if (names.length === 0 || providers.length === 0) return skip('not used');
	const troubled = providers.find(({ problem }) => problem !== undefined);
	if (troubled) return broken(troubled, names, context);
	const waiting = providers.find(({ answeredAtMs }) => answeredAtMs === undefined);
	if (waiting)
		return fail(`${someOf(names)}: no answer yet`, {
			try: ['longbow-mesh doctor --only dns        again in a few seconds'],
		});
	return pass(`${someOf(names)} ${names.length === 1 ? 'resolves' : 'resolve'}`, { names });
}

async function broken(
	{ provider, problem, errors, addresses }: DiscoveryHealth,
	names: readonly string[],
	{ config }: AgentContext,
): Promise<Finding> {
	const { code, text } = problem as DiscoveryProblem;
	const { verdict, step } = verdictAndStep(text);
	const data = { provider, code, errors, names };
	const variable = provider === 'dns' ? 'LONGBOW_GOSSIP_DNS_RECORD' : 'LONGBOW_GOSSIP_STATIC_PEERS';
	const steps = step === undefined ? [] : [step];
	// A static list can contain members that do not exist yet, or no longer exist.
	const complain = provider === 'static' && addresses.length > 0 ? warn : fail;
	const service = serviceOf(config.gossip.discovery.dnsRecord);
	const missing = code === 'unresolved' || code === 'no-record';
	const plain = missing && service !== undefined && provider === 'dns' && verdict.startsWith('_');
	if (plain) {
		const found = await addressesOf(service, config.gossip.discovery.dnsServers);
		if (found > 0) {
			return fail(`${verdict}; ${service} has ${plural(found, 'address', 'addresses')}`, {
				why: 'The Service exists, but Kubernetes creates SRV records only for named ports of a headless Service.',
				try: [NAMED_PORT, `or ${variable}=${service}, which uses the addresses with the gossip port`],
				data,
			});
		}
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

/** `longbow.default.svc` for `_gossip._udp.longbow.default.svc`; undefined if the name is not an SRV name. */
function serviceOf(record: string | undefined): string | undefined {
	return /^_[^.]+\._[^.]+\.(.+)$/.exec(record ?? '')?.[1];
}

/** Number of addresses of the name; also 0 if no server answers. */
async function addressesOf(name: string, servers: readonly string[]): Promise<number> {
	const resolver = new Resolver({ timeout: 1_000, tries: 1 });
	if (servers.length > 0) resolver.setServers(servers);
	const answers = await Promise.allSettled([resolver.resolve4(name), resolver.resolve6(name)]);
	return answers.reduce((sum, answer) => sum + (answer.status === 'fulfilled' ? answer.value.length : 0), 0);
}

/** All names that discovery must resolve. */
function namesOf({ config, discovery }: AgentContext): string[] {
	const { staticPeers, dnsRecord } = config.gossip.discovery;
	const names = staticPeers.map((peer) => peer.replace(/^\[(.*)\](:\d+)?$/, '$1').replace(/^([^:]*):\d+$/, '$1'));
	const unresolved = names.filter((name) => ipBytes(name) === undefined);
	const usesRecord = dnsRecord !== undefined && discovery.some(({ provider }) => provider === 'dns');
	return usesRecord ? [dnsRecord, ...unresolved] : unresolved;
}
