// Recognises IPv6 addresses that a tool such as keepalived or kube-vip moves between hosts.

import { readFileSync } from 'node:fs';
import type { NetworkInterfaceInfo } from 'node:os';
import { ipText } from '../base/index.ts';
import { Admission } from '../swim/index.ts';

/** The flags of each IPv6 address of a host, as in `linux/if_addr.h`. */
export type AddressFlags = ReadonlyMap<string, number>;

const TEMPORARY = 0x01;
const DEPRECATED = 0x20;
/** Set by hand or by a tool, unlike an address from DHCPv6 or a router. */
const PERMANENT = 0x80;

/** Empty if the system does not tell. Only Linux does. */
export function systemAddressFlags(): AddressFlags {
	try {
		const rows = readFileSync('/proc/net/if_inet6', 'utf8').matchAll(/^(\w{32}) \w+ \w+ \w+ (\w+) /gm);
		return new Map(Array.from(rows, ([, hex, flags]) => [ipText(Buffer.from(hex!, 'hex'))!, Number(`0x${flags}`)]));
	} catch {
		return new Map();
	}
}

/**
 * The host's own address in the same network if `host` seems to float, otherwise `host`. Linux sends from the newest
 * IPv6 address, which is the floating one. An IPv4 route keeps its source address.
 */
export function steadyHost(host: string, interfaces: NodeJS.Dict<NetworkInterfaceInfo[]>, flags: AddressFlags): string {
	const addresses = Object.values(interfaces).find((each) => each?.some(({ address }) => address === host)) ?? [];
	const given = addresses.find(({ address }) => address === host);
	if (given === undefined || !flags.has(host)) return host;
	const isUsable = ({ address, cidr }: NetworkInterfaceInfo): boolean =>
		flags.has(address) &&
		(flags.get(address)! & (TEMPORARY | DEPRECATED)) === 0 &&
		new Admission([cidr ?? address, `${address}/64`], []).allowsHost(host);
	// The system lists the oldest address last.
	const own = addresses.findLast((each) => isUsable(each) && floatRank(each, flags) < floatRank(given, flags));
	return own?.address ?? host;
}

/** Tools add a floating address without a network of its own, or mark it as deprecated, which is the surer sign. */
function floatRank({ address, cidr }: NetworkInterfaceInfo, flags: AddressFlags): number {
	const bits = flags.get(address)!;
	if ((bits & PERMANENT) === 0) return 0;
	if ((bits & DEPRECATED) !== 0) return 2;
	return cidr?.endsWith('/128') ? 1 : 0;
}
