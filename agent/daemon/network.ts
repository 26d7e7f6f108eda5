// Adapts the agent to the host's network: waits for an address at boot, and binds `::` if IPv6 is needed.

import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { defaultAdvertiseHost, defaultBindHost, isLoopback, isWildcard } from '../../src/net/index.ts';
import { ipBytes } from '../../src/swim/index.ts';
import { CliError } from '../cli/errors.ts';
import {
	type AgentConfig,
	formatHostPort,
	type LoadedConfig,
	type OptionName,
	splitHostPort,
} from '../config/index.ts';
import type { Log } from './log.ts';

const WAIT_MS = 10_000;
const POLL_MS = 250;

export interface WaitOptions {
	/** The address to advertise; `undefined` while there is none. */
	readonly find: (bindHost: string) => Promise<string | undefined>;
	readonly waitMs: number;
	readonly pollMs: number;
}

/**
 * Waits until this host has a network address, if remote peers need one.
 * @throws {CliError} `NO_NETWORK` after 10 s.
 */
export async function networkReady(
	{ config: { gossip }, origins }: Pick<LoadedConfig, 'config' | 'origins'>,
	log: Log,
	{ find, waitMs, pollMs }: WaitOptions = { find: defaultAdvertiseHost, waitMs: WAIT_MS, pollMs: POLL_MS },
): Promise<void> {
	const { enabled, advertiseAddr } = gossip;
	// Without a setting, an IPv6 address is enough.
	const bindAddr = origins['gossip.bindAddr'].source === 'default' ? '::' : gossip.bindAddr;
	if (!enabled || advertiseAddr !== undefined || !isWildcard(bindAddr) || !expectsRemotePeers(gossip)) return;
	if ((await find(bindAddr)) !== undefined) return;
	const reason = `no network interface has an address yet; waiting up to ${waitMs / 1_000} s`;
	log.write({ level: 'warn', event: 'network', component: 'discovery', reason });
	const end = performance.now() + waitMs;
	while (performance.now() < end) {
		await delay(pollMs);
		if ((await find(bindAddr)) !== undefined) return;
	}
	throw new CliError('this host has no address that other hosts can reach', {
		code: 'NO_NETWORK',
		why: `No network interface got an address within ${waitMs / 1_000} s, and peers on other hosts cannot use a loopback address.`,
		hints: ['LONGBOW_GOSSIP_ADVERTISE_ADDR=<address of this host>'],
	});
}

/** Replaces bind addresses that the user has not set by `::`, which accepts IPv4 too, where this host needs IPv6. */
export function withBindAddresses(
	{ config, origins }: Pick<LoadedConfig, 'config' | 'origins'>,
	find: typeof defaultBindHost = defaultBindHost,
): AgentConfig {
	const { discovery, advertiseAddr } = config.gossip;
	const named = [...discovery.staticPeers, advertiseAddr ?? ''].map((text) => splitHostPort(text, 0)?.host ?? text);
	// Avoids `isIP`, whose regular expression takes 2% of the startup time to compile.
	const host = find(named.filter((each) => ipBytes(each) !== undefined));
	const isUnset = (name: OptionName): boolean => origins[name].source === 'default';
	return {
		...config,
		metaAddr: isUnset('metaAddr') ? { ...config.metaAddr, host } : config.metaAddr,
		metricsAddr: isUnset('metricsAddr') ? { ...config.metricsAddr, host } : config.metricsAddr,
		gossip: { ...config.gossip, bindAddr: isUnset('gossip.bindAddr') ? host : config.gossip.bindAddr },
	};
}

/**
 * Resolves an advertised host name, because gossip carries only IP addresses.
 * @throws {CliError} `ADVERTISE_NAME` if the name has no address of the bound family.
 */
export async function withAdvertisedAddress(config: AgentConfig): Promise<AgentConfig> {
	const { advertiseAddr, bindAddr } = config.gossip;
	const named = advertiseAddr === undefined ? undefined : splitHostPort(advertiseAddr, -1);
	if (named === undefined || isIP(named.host) !== 0) return config;
	const family = isIP(bindAddr) === 4 ? 4 : 0;
	const { address } = await lookup(named.host, { family }).catch((cause: unknown) => {
		throw new CliError(`the advertised name ${named.host} has no address`, {
			code: 'ADVERTISE_NAME',
			cause,
			why: (cause as Error).message,
			hints: [`getent hosts ${named.host}, or LONGBOW_GOSSIP_ADVERTISE_ADDR=<address>`],
			exitCode: 2,
		});
	});
	const found = named.port < 0 ? address : formatHostPort({ host: address, port: named.port });
	return { ...config, gossip: { ...config.gossip, advertiseAddr: found } };
}

/** Whether a configured peer can be on another host. */
function expectsRemotePeers({ discovery }: AgentConfig['gossip']): boolean {
	if (discovery.provider.some((name) => name !== 'static')) return true;
	return discovery.staticPeers.some((peer) => !isLoopback(splitHostPort(peer, 0)?.host ?? peer));
}
