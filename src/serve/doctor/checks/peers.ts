// Check `peers`: duplicate names and addresses, crash loops, and incompatible protocol versions.

import { type Address, formatAddress, listText, plural, sameAddress, shellWord } from '../../../base/index.ts';
import { REFUSAL, recentCrashes, refusalOf } from '../../../status/index.ts';
import { isLive, type Member, type MeshEvent } from '../../../swim/index.ts';
import { type DoctorContext, pingWaitMs } from '../context.ts';
import { type Finding, fail, pass, pastText, skip, warn } from '../finding.ts';
import { listsMember } from '../lists-member.ts';
import { ADVERTISE_THE_HOST } from '../path-cause.ts';

const RECENT_MS = 600_000;
/** Number of addresses to ping. */
const RIVALS_MAX = 5;

export async function checkPeers(context: DoctorContext): Promise<Finding> {
	if (context.noNetwork !== undefined) return skip(context.noNetwork);
	const { source } = context;
	const live = source.members.filter(isLive);
	const rival = await liveRival(context);
	if (rival) {
		const { name, held, claimed, lost } = rival;
		return fail(`two processes use the name ${name}: ${formatAddress(held)} and ${formatAddress(claimed)}`, {
			why: lost
				? 'The cluster accepts the other process under this name, so this node is invisible to the members.'
				: 'The cluster accepts only one of them; the other one still runs but is invisible to the members.',
			try: [['stop the one that should not run, or give it a name of its own: ', { setting: 'name' }]],
			data: { name, held, claimed },
		});
	}
	const refusal = refusalOf(source);
	if (refusal !== undefined) {
		return fail(refusal === REFUSAL ? 'no member has ever pinged this node' : 'members do not list this node', {
			why: refusal,
			try: [
				'check the logs of the other members, which name rejected members',
				'compare their tags with those of this node; for Consul see docs/serf.md#in-a-consul-pool',
			],
		});
	}
	const twins = sameAddresses(live);
	if (twins.length > 1) {
		return fail(
			`${listText(twins.map(({ name }) => name))} have the same address, ${formatAddress(twins[0]!.address)}`,
			{
				why: 'A new process reused the address before the old member was declared dead, or containers on different hosts advertise their bridge addresses.',
				try: [...twins.map(({ name }) => `longbow-mesh why ${shellWord(name)}`), ADVERTISE_THE_HOST],
			},
		);
	}
	return crashLoops(context) ?? compareVersions(context, live);
}

/** A member that keeps crashing answers most pings, so no other check notices it. */
function crashLoops({ source }: DoctorContext): Finding | undefined {
	const loops = source.members
		.map(({ name }) => ({ name, crashes: recentCrashes(source, name) }))
		.filter(({ crashes }) => crashes.length > 0);
	if (loops[0] === undefined) return undefined;
	const lastAt = Math.max(...loops.map(({ crashes }) => crashes.at(-1)!.at));
	return warn(`${listText(loops.map(({ name }) => name))} restarted repeatedly without leaving`, {
		why: `Each such restart means that a process has crashed or was killed.${pastText(source.now() - lastAt)}`,
		try: [`longbow-mesh why ${shellWord(loops[0].name)}`],
		data: countMembers(source.members.filter(isLive)),
	});
}

function countMembers(live: readonly Member[]): { members: number; foreign: number } {
	return { members: live.length, foreign: live.filter(({ own }) => !own).length };
}

function compareVersions({ source }: DoctorContext, live: readonly Member[]): Finding {
	const versions = new Map<string, string[]>();
	for (const { protocol, name } of live) {
		const version = protocol.join('.');
		versions.set(version, [...(versions.get(version) ?? []), name]);
	}
	const data = countMembers(live);
	const [rarest] = [...versions.values()].sort((a, b) => a.length - b.length);
	const own = source.self.protocol;
	const incompatible = live.filter(
		({ protocol }) => (protocol[0] ?? 0) > (own[1] ?? 0) || (protocol[1] ?? 0) < (own[0] ?? 0),
	);
	if (incompatible.length > 0) {
		return warn(`${listText(incompatible.map(({ name }) => name))} and this node have no protocol version in common`, {
			try: ['compare longbow-mesh version on both'],
		});
	}
	const mixed = versions.size > 1 ? `, ${versions.size} versions (${listText(rarest ?? [])})` : `, protocol ${own[1]}`;
	const others = data.foreign > 0 ? `, ${data.foreign} of them Serf or memberlist` : '';
	return pass(`${plural(live.length, 'member')}${others}${mixed}, no duplicate names`, data);
}

/** Two addresses of one name: the one that is accepted, and that of the other process. */
type Rival = Pick<Extract<MeshEvent, { type: 'conflict' }>, 'name' | 'held' | 'claimed' | 'lost'>;

/**
 * A second process with the name of a member. Only an answer proves it: a member that restarted at another address has
 * two addresses on record as well, and can even answer at both.
 */
async function liveRival(context: DoctorContext): Promise<Rival | undefined> {
	const { source } = context;
	const rivals = source.members
		.flatMap(({ name, address }) => source.evidence.about(name).map((event) => ({ event, address })))
		.filter(({ event }) => event.at > source.now() - RECENT_MS)
		.sort((a, b) => a.event.at - b.event.at)
		.flatMap(({ event, address }) => rivalIn(event, address) ?? []);
	const latest = [...new Map(rivals.map((rival) => [rival.name + formatAddress(rival.claimed), rival])).values()];
	const asked = latest.slice(-RIVALS_MAX);
	const running = await Promise.all(asked.map((rival) => isRunning(context, rival)));
	return asked.find((_, i) => running[i]);
}

async function isRunning(context: DoctorContext, { name, held, claimed }: Rival): Promise<boolean> {
	const { source } = context;
	const pinger = await context.pinger();
	if ((await pinger.ping(claimed, name, { waitMs: pingWaitMs(source) })) === undefined) return false;
	return !(await listsMember(context, claimed, { name, address: held }));
}

function rivalIn(event: MeshEvent, accepted: Address): Rival | undefined {
	if (event.type === 'conflict') {
		const { name, held, claimed, lost } = event;
		return lost || sameAddress(held, accepted)
			? { name, held, claimed, lost }
			: { name, held: accepted, claimed: held, lost };
	}
	if (event.type !== 'update' || sameAddress(event.previous.address, accepted)) return undefined;
	return { name: event.member.name, held: accepted, claimed: event.previous.address, lost: false };
}

function sameAddresses(members: readonly Member[]): readonly Member[] {
	const byAddress = new Map<string, Member[]>();
	for (const member of members) {
		const key = formatAddress(member.address);
		byAddress.set(key, [...(byAddress.get(key) ?? []), member]);
	}
	return [...byAddress.values()].find((each) => each.length > 1) ?? [];
}
