// Binds the port of a node, which with `portCount` is the first free one, and finds the ports that peers have taken.

import { type Address, formatAddress } from '../../base/index.ts';
import type { Discovery } from '../../discovery/index.ts';
import { defaultBindHost, type HostRoutes, type Transport, TransportError } from '../../net/index.ts';
import { addressesOfSeed, type Config, type PortRange } from '../../swim/index.ts';
import { causedBy } from '../api/errors.ts';
import type { Mesh, MeshOptions } from '../api/mesh.ts';
import { DEFAULT_PORT, withPortSuffix } from '../arguments/options.ts';
import { isItself } from '../arguments/peers.ts';
import type { Runtime } from '../runtime/runtime.ts';
import { literalHosts } from './advertise.ts';
import type { Binding } from './binding.ts';

export interface BoundTransport {
	readonly transport: Transport;
	readonly bound: Address;
}

export function portRangeOf({ port = DEFAULT_PORT, portCount }: MeshOptions): PortRange | undefined {
	return portCount === undefined ? undefined : { first: port, count: portCount };
}

/** The files of the node that has taken this port of a range. */
export function filesAtPort(
	{ stateDir, journal }: MeshOptions,
	port: number,
): Pick<MeshOptions, 'stateDir' | 'journal'> {
	return {
		stateDir: stateDir && withPortSuffix(stateDir.replace(/(?<=.)[\\/]+$/, ''), port),
		journal: journal && { ...journal, path: withPortSuffix(journal.path, port) },
	};
}

/** @throws {MeshError} `MESH_START_FAILED` */
export async function bindPort(
	options: MeshOptions,
	{ streams }: Config,
	runtime: Runtime,
	deliver: Parameters<Transport['open']>[0],
): Promise<BoundTransport> {
	const { seeds = [], advertise = [], port: first = DEFAULT_PORT, portCount = 1, udpSockets } = options;
	const last = first + portCount - 1;
	const hostOf = (): string =>
		options.bindHost ?? defaultBindHost(literalHosts(seeds.concat(advertise)), runtime.routes.interfaces());
	for (let port = first; ; port++) {
		const transport = options.transport ?? runtime.transport({ host: hostOf(), port, streams, udpSockets });
		try {
			return { transport, bound: await transport.open(deliver) };
		} catch (error) {
			if (!(error instanceof TransportError)) throw error;
			if (error.code !== 'NET_ADDRESS_IN_USE' || portCount === 1) throw causedBy('MESH_START_FAILED', error);
			if (port < last) continue;
			const text = `the ports ${first} to ${last} are all in use on ${hostOf()}; raise portCount on all members`;
			throw causedBy('MESH_START_FAILED', new TransportError(error.code, text, { cause: error }));
		}
	}
}

type RunningNode = Pick<Mesh, 'address' | 'members'>;

/**
 * Wraps a provider for a node with `portCount`. Its `health` lists each peer with a port of the range that is in use,
 * if one is known. Otherwise warnings and `doctor` would report the peer as an address without a member, because the
 * first port of a host is often unused. While the node knows only members on its own host, the provider is told that
 * the node is alone, so that it keeps querying often.
 */
export function withPortRange(
	provider: Discovery,
	range: PortRange,
	binding: Binding,
	routes: HostRoutes,
	node: () => RunningNode | undefined,
): Discovery {
	const members = (): number => {
		const live = node()?.members ?? [];
		return new Set(live.map(({ address }) => address.host)).size > 1 ? live.length : 1;
	};
	return {
		name: provider.name,
		watch: (signal, family) => provider.watch(signal, family, members),
		get health() {
			const { health } = provider;
			const { address: own = binding.address, members: live = [] } = node() ?? {};
			const used = new Set(live.map(({ address }) => formatAddress(address)));
			const addresses = health.addresses.map((peer) => {
				const self = { host: peer.host, port: own.port };
				const isInRange = peer.port >= range.first && peer.port < range.first + range.count;
				if (isInRange && isItself(self, binding.address, own, routes)) return self;
				return addressesOfSeed(peer, range).find((each) => used.has(formatAddress(each))) ?? peer;
			});
			return { ...health, addresses };
		},
	};
}
