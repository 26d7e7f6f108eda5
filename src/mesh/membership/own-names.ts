// Resolves the host names in `bindHost` and `advertise`, because sockets and gossip take only IP addresses.

import { formatAddress, ipBytes } from '../../base/index.ts';
import { nameProblem, parsePeer, usableHosts } from '../../discovery/index.ts';
import { canReach, isLinkLocal, isLoopback, isOwnHost } from '../../net/index.ts';
import { meshError } from '../api/errors.ts';
import type { MeshOptions } from '../api/mesh.ts';
import { NETWORK_ADVICE } from '../arguments/options.ts';
import type { Runtime } from '../runtime/runtime.ts';
import { literalHosts } from './advertise.ts';

type OwnAddresses = Pick<MeshOptions, 'bindHost' | 'advertise' | 'seeds'>;
type Lookup = Pick<Runtime, 'resolve' | 'routes'>;

/** Typical names of interfaces, because a host does not list those that are down. */
const INTERFACE_NAME = /^((eth|en[os]?|wlan|wg|tun|bond|tailscale)\d+|enp\d+s\w+)$/;

/** The options with addresses in place of names. @throws {MeshError} `MESH_START_FAILED` if one has no usable address. */
export async function resolveOwnNames<Options extends OwnAddresses>(given: Options, lookup: Lookup): Promise<Options> {
	let options = given;
	if (options.bindHost !== undefined && ipBytes(options.bindHost) === undefined)
		options = { ...options, bindHost: await addressOf('bindHost', options.bindHost, options, lookup) };
	const named = options.advertise === undefined ? undefined : parsePeer(options.advertise, 0);
	if (named === undefined || named.literal) return options;
	const host = await addressOf('advertise', named.host, options, lookup);
	return { ...options, advertise: named.port === 0 ? host : formatAddress({ host, port: named.port }) };
}

async function addressOf(
	option: 'bindHost' | 'advertise',
	name: string,
	options: OwnAddresses,
	lookup: Lookup,
): Promise<string> {
	const found = await allAddressesOf(option, name, lookup);
	const { bindHost = '::' } = options;
	const host = best(
		found.filter((each) => canReach(bindHost, each)),
		options,
		lookup,
	);
	if (host === undefined) {
		const problem = `${name} has the addresses ${found.join(', ')}, but the node is bound to ${bindHost}`;
		throw meshError('MESH_START_FAILED', `${option}: ${problem}; bind an address of the same IP version`);
	}
	return host;
}

async function allAddressesOf(option: string, name: string, { resolve, routes }: Lookup): Promise<readonly string[]> {
	try {
		return usableHosts(await resolve(name));
	} catch (cause) {
		const isInterface = Object.hasOwn(routes.interfaces(), name) || INTERFACE_NAME.test(name);
		const problem = isInterface
			? `${name} does not resolve, and looks like a network interface; ${NETWORK_ADVICE}`
			: nameProblem(name, cause).text;
		throw meshError('MESH_START_FAILED', `${option}: ${problem}`, { cause });
	}
}

/** Each preference narrows the choice, unless no address meets it. */
function best(found: readonly string[], options: OwnAddresses, { routes }: Lookup): string | undefined {
	const interfaces = routes.interfaces();
	const known = literalHosts([options.seeds ?? [], options.advertise ?? []].flat());
	const needsIPv6 = options.bindHost === '::' || known.some((host) => host.includes(':'));
	const preferences = [
		(host: string) => !isLoopback(host),
		(host: string) => !isLinkLocal(host),
		(host: string) => isOwnHost(host, interfaces),
		(host: string) => host.includes(':') === needsIPv6,
	];
	let left = found;
	for (const isPreferred of preferences) if (left.some(isPreferred)) left = left.filter(isPreferred);
	return left[0];
}
