// Check `addr`: whether other members can reach this node at its advertised address.

import { type Address, formatAddress, ipBytes, listText, plural, sameAddress, shellWord } from '../../../base/index.ts';
import { canonicalHost, canReach, hostInterfaces, isLoopback, isOwnHost, isWildcard } from '../../../net/index.ts';
import { isLive } from '../../../swim/index.ts';
import type { DoctorContext, Surroundings } from '../context.ts';
import { type Finding, fail, pass, skip, warn } from '../finding.ts';
import { ADVERTISE_THE_HOST } from '../path-cause.ts';

export async function checkAddr(context: DoctorContext): Promise<Finding> {
	if (context.noNetwork !== undefined) return skip(context.noNetwork);
	const { source, discovery } = context;
	const own = source.self.address;
	const others = source.members.filter((member) => member.name !== source.self.name && isLive(member));
	// If the node has members, something may forward the port.
	const unbound = notListening(own.host, context.bindHost, others.length > 0 && !source.unreachable ? warn : fail);
	const twin = others.find(({ address }) => sameAddress(address, own));
	if (twin) {
		return fail(`${formatAddress(own)} is also advertised by ${twin.name}`, {
			why: 'The pod IP was reused, the same node was started twice, or containers on different hosts advertise their bridge addresses. Packets for this node may reach the other one.',
			try: [`longbow-mesh why ${shellWord(twin.name)}`, ADVERTISE_THE_HOST],
		});
	}
	const elsewhere = [...others.map(({ address }) => address), ...discovery.flatMap(({ addresses }) => addresses)];
	const wrong = unreachableFor(own, elsewhere) ?? unbound;
	if (wrong) return wrong;
	const views = await context.views();
	const asked = views.filter(({ seen }) => seen?.selfAddress !== undefined);
	const strays = asked.filter(({ seen }) => seen?.selfAddress !== formatAddress(own));
	if (strays.length > 0) {
		const names = listText(strays.map(({ member }) => member.name));
		const where = listText([...new Set(strays.map(({ seen }) => seen?.selfAddress ?? ''))]);
		return warn(
			`this node advertises ${formatAddress(own)}, but ${names} ${strays.length === 1 ? 'has' : 'have'} ${where} for it`,
			{
				why: 'They have not received the new address yet, or another process uses the name of this node.',
				try: ['longbow-mesh doctor --only peers'],
			},
		);
	}
	const seenThere = asked.length > 0 ? `; confirmed by ${plural(asked.length, 'member')}` : '';
	return pass(`${formatAddress(own)}, ${placeOf(own.host)}${seenThere}`, { advertised: formatAddress(own) });
}

/** Without a running node: checks the configured address. */
export function checkAddrOffline(
	{ discovery }: Surroundings,
	{
		advertiseAddr,
		bindAddr,
		port,
	}: { readonly advertiseAddr: string | undefined; readonly bindAddr: string; readonly port: number },
): Finding {
	const elsewhere = discovery.flatMap(({ addresses }) => addresses);
	const given = advertiseAddr ?? (isWildcard(bindAddr) ? undefined : bindAddr);
	if (given === undefined) return pass('will be detected at the start from the network interfaces');
	const host = hostOf(given);
	return (
		unreachableFor({ host, port }, elsewhere) ?? notListening(host, bindAddr) ?? pass(`${given}, ${placeOf(host)}`)
	);
}

/** An advertised address of the same family on another host is no fault, because NAT can forward it. */
function notListening(host: string, bindHost: string | undefined, verdict: typeof fail = fail): Finding | undefined {
	if (bindHost === undefined || !ipBytes(bindHost) || !ipBytes(host)) return undefined;
	const isOtherAddress = !isWildcard(bindHost) && isOwnHost(host) && canonicalHost(host) !== canonicalHost(bindHost);
	if (canReach(bindHost, host) && !isOtherAddress) return undefined;
	return verdict(`this node advertises ${host}, but listens only on ${bindHost}`, {
		why: 'Packets for the advertised address do not reach this node, unless something forwards them.',
		try: [
			[{ setting: 'bindHost', value: isOtherAddress ? host : '::' }, '; in the Helm chart, set gossip.bindAddr to ""'],
		],
	});
}

function unreachableFor(own: Address, others: readonly Address[]): Finding | undefined {
	const remote = others.filter(({ host }) => !isLoopback(host));
	if (isLoopback(own.host) && remote.length > 0) {
		return fail(`this node advertises ${formatAddress(own)}, which no other host can reach`, {
			why: `Other members are on other hosts (${listText(remote.map(formatAddress), 3)}), where a loopback address means the host itself.`,
			try: [
				[
					{ setting: 'advertise', value: '<address of this host>' },
					'; in Kubernetes set POD_IP from fieldRef status.podIP',
				],
			],
		});
	}
	if (isWildcard(own.host)) {
		return fail(`this node advertises ${formatAddress(own)}, which is a wildcard and not an address`, {
			try: [[{ setting: 'advertise', value: '<address of this host>' }]],
		});
	}
	const family = ipBytes(own.host)?.length;
	const sameFamily = others.some(({ host }) => ipBytes(host)?.length === family);
	if (family === undefined || others.length === 0 || sameFamily) return undefined;
	return fail(
		`this node advertises ${formatAddress(own)}, but all other members have ${family === 4 ? 'IPv6' : 'IPv4'} addresses`,
		{
			try: [
				['set ', { setting: 'advertise' }, ' and ', { setting: 'bindHost' }, ' to addresses of the same IP version'],
			],
		},
	);
}

/** `on eth0`, or a note that no interface has the address. */
function placeOf(host: string): string {
	const interfaces = Object.entries(hostInterfaces());
	if (interfaces.length === 0) return 'on an unknown interface';
	for (const [name, addresses] of interfaces) {
		if (addresses?.some(({ address }) => address === canonicalHost(host))) return `on ${name}`;
	}
	// The system lists only 127.0.0.1 of the loopback network.
	return isLoopback(host) ? 'reachable only from this host' : 'not on a local interface, so probably behind NAT';
}

function hostOf(text: string): string {
	const bracketed = /^\[([^\]]+)\]/.exec(text)?.[1];
	return bracketed ?? (ipBytes(text) ? text : text.replace(/:\d+$/, ''));
}
