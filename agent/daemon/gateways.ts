// Finds the default gateways of this host, from which a container gets the connections to its published ports.

import { readFile } from 'node:fs/promises';
import { ipText } from '../../src/base/index.ts';

/** Interface, destination, gateway, four other columns, and mask. */
const IPV4_DEFAULT = /^\S+\t0{8}\t(\w{8})(?:\t\w+){4}\t0{8}\t/gm;
/** Destination and source, each with its prefix length, and gateway. */
const IPV6_DEFAULT = /^0{32} 00 0{32} 00 (\w{32}) /gm;

/** Empty on other systems than Linux. */
export async function defaultGateways(): Promise<string[]> {
	const table = (name: string): Promise<string> => readFile(`/proc/net/${name}`, 'utf8').catch(() => '');
	return gatewaysIn(await table('route'), await table('ipv6_route'));
}

/** Parses the two routing tables of Linux. */
export function gatewaysIn(ipv4Table: string, ipv6Table: string): string[] {
	// An IPv4 address is printed as a number in the byte order of the processor.
	const ipv4 = [...ipv4Table.matchAll(IPV4_DEFAULT)].map(([, hex]) => Uint32Array.of(Number(`0x${hex}`)).buffer);
	const ipv6 = [...ipv6Table.matchAll(IPV6_DEFAULT)].map(([, hex = '']) => Buffer.from(hex, 'hex'));
	const addresses = [...ipv4, ...ipv6].map((bytes) => new Uint8Array(bytes));
	// A route without a gateway has zeros in its place.
	return addresses.filter((bytes) => bytes.some(Boolean)).flatMap((bytes) => ipText(bytes) ?? []);
}
