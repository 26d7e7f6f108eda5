// Faults of one host: a firewall that rejects its traffic, and a link that loses packets.

import { type Host, type Network, run } from './namespaces.ts';

/** Uses TCP resets, because the kernel rate-limits ICMP. */
const REJECT = `
table inet firewall {
	chain input {
		type filter hook input priority 0
		iifname "eth0" meta l4proto tcp reject with tcp reset
		iifname "eth0" meta l4proto udp reject
	}
	chain output {
		type filter hook output priority 0
		oifname "eth0" tcp flags & rst == 0 reject with tcp reset
		oifname "eth0" meta l4proto udp reject
	}
}
`;

type Repair = () => Promise<unknown>;

/** Rejects the host's traffic in both directions. */
export async function rejectTraffic({ namespace }: Host): Promise<Repair> {
	await nft(namespace, REJECT);
	return () => nft(namespace, 'delete table inet firewall');
}

/** Drops a percentage of the host's TCP and UDP packets in each direction. The bridge does it, so no sender notices. */
export async function losePackets({ hub }: Network, { port }: Host, percent: number): Promise<Repair> {
	const drop = `meta l4proto { tcp, udp } numgen random mod 100 < ${percent} drop`;
	const rules = `type filter hook forward priority 1; iifname "${port}" ${drop}; oifname "${port}" ${drop};`;
	await nft(hub, `table bridge lossy { chain forward { ${rules} }; }`);
	return () => nft(hub, 'delete table bridge lossy');
}

function nft(namespace: string, commands: string): Promise<string> {
	return run('ip', ['netns', 'exec', namespace, 'nft', '-f', '-'], `${commands}\n`);
}
