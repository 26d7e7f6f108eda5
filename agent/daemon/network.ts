// Adapts the agent to the host's network: waits for an address at boot, binds `::` if IPv6 is needed, and resolves names.

import { setTimeout as delay } from 'node:timers/promises';
import { ipBytes } from '../../src/base/index.ts';
import { isHostName, nameProblem, type Resolve, systemResolve } from '../../src/discovery/index.ts';
import { resolveOwnNames } from '../../src/mesh/index.ts';
import { defaultAdvertiseHost, defaultBindHost, isLoopback, isWildcard, systemRoutes } from '../../src/net/index.ts';
import { CliError } from '../cli/errors.ts';
import { type AgentConfig, type LoadedConfig, type OptionName, splitHostPort } from '../config/index.ts';
import type { Log } from './log.ts';

const WAIT_MS = 10_000;
const POLL_MS = 250;
const DNS_RETRY_MS = 1_000;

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
export function withBindAddresses({ config, origins }: Pick<LoadedConfig, 'config' | 'origins'>): AgentConfig {
	const { discovery, advertiseAddr } = config.gossip;
	const named = [...discovery.staticPeers, advertiseAddr ?? ''].map((text) => splitHostPort(text, 0)?.host ?? text);
	// Avoids `isIP`, whose regular expression takes 2% of the startup time to compile.
	const host = defaultBindHost(named.filter((each) => ipBytes(each) !== undefined));
	const isUnset = (name: OptionName): boolean => origins[name].source === 'default';
	return {
		...config,
		metaAddr: isUnset('metaAddr') ? { ...config.metaAddr, host } : config.metaAddr,
		metricsAddr: isUnset('metricsAddr') ? { ...config.metricsAddr, host } : config.metricsAddr,
		gossip: { ...config.gossip, bindAddr: isUnset('gossip.bindAddr') ? host : config.gossip.bindAddr },
	};
}

/**
 * Resolves the host names to bind and to advertise.
 * @throws {CliError} `BIND_NAME` or `ADVERTISE_NAME` if one has no usable address.
 */
export async function withResolvedNames(config: AgentConfig, resolve: Resolve = systemResolve): Promise<AgentConfig> {
	const { gossip } = config;
	const lookup = { resolve, routes: systemRoutes };
	const bound = await resolveOwnNames({ bindHost: gossip.bindAddr, seeds: gossip.discovery.staticPeers }, lookup).catch(
		nameError('BIND', `the name to bind, ${gossip.bindAddr},`),
	);
	const { advertise } = await resolveOwnNames({ ...bound, advertise: gossip.advertiseAddr }, lookup).catch(
		nameError('ADVERTISE', `the advertised name ${gossip.advertiseAddr}`),
	);
	return { ...config, gossip: { ...gossip, bindAddr: bound.bindHost, advertiseAddr: advertise } };
}

/** A resolver for the start, which waits for as long as DNS fails temporarily. It warns once for each lookup. */
export function retryingResolve(log: Log, resolve: Resolve = systemResolve, retryMs: number = DNS_RETRY_MS): Resolve {
	return async (name) => {
		for (let failures = 0; ; failures++) {
			try {
				return await resolve(name);
			} catch (error) {
				const { code, text } = nameProblem(name, error);
				if (code !== 'unreachable') throw error;
				const reason = `retrying until DNS answers: ${text}`;
				if (failures === 0) log.write({ level: 'warn', event: 'network', component: 'discovery', reason });
			}
			await delay(retryMs);
		}
	};
}

/** Waits for the lookups of the names on which the servers listen. Each server reports a name without an address itself. */
export async function serverNamesReady({ metaAddr, metricsAddr }: AgentConfig, resolve: Resolve): Promise<void> {
	const names = [...new Set([metaAddr.host, metricsAddr.host])].filter(isHostName);
	await Promise.allSettled(names.map((name) => resolve(name)));
}

function nameError(setting: 'BIND' | 'ADVERTISE', subject: string): (cause: Error) => never {
	return (cause) => {
		throw new CliError(`${subject} has no usable address`, {
			code: `${setting}_NAME`,
			cause,
			// The message names options of the library.
			why: cause.message.replace(/^\w+: /, '').replace('allowCidrs', 'LONGBOW_GOSSIP_ALLOW_CIDRS'),
			hints: [`LONGBOW_GOSSIP_${setting}_ADDR=<address>`],
			exitCode: 2,
		});
	};
}

/** Whether a configured peer can be on another host. */
function expectsRemotePeers({ discovery }: AgentConfig['gossip']): boolean {
	if (discovery.provider.some((name) => name !== 'static')) return true;
	return discovery.staticPeers.some((peer) => !isLoopback(splitHostPort(peer, 0)?.host ?? peer));
}
