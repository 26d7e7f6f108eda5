// Selects the targets of the doctor's pings: some members, problematic ones first, and discovered addresses without a member.

import { randomInt } from 'node:crypto';
import { type Address, formatAddress } from '../../base/index.ts';
import { type DiscoveryHealth, distinct } from '../../discovery/index.ts';
import { isBehindCut, type StatusSource } from '../../status/index.ts';
import { isLive, type Member } from '../../swim/index.ts';

export interface Target {
	/** `member`: alive or suspect. `dead`: recently died. `address`: discovered, but not the address of a live member. */
	readonly kind: 'member' | 'dead' | 'address';
	/** Name of the member; empty for an address without a member. */
	readonly name: string;
	readonly address: Address;
	readonly member?: Member;
}

/** Returns a whole number from 0 to `limit - 1`. */
export type RandomInt = (limit: number) => number;

const MEMBERS_MAX = 5;
const DEAD_MAX = 3;
const ADDRESSES_MAX = 5;
/** Members that died longer ago are not checked. */
const DEAD_FOR_MS = 600_000;

export function chooseTargets(
	source: StatusSource,
	discovery: readonly DiscoveryHealth[],
	peer: Member | undefined,
	random?: RandomInt,
): Target[] {
	if (peer) return [ofMember(peer)];
	const others = source.members.filter(({ name }) => name !== source.self.name);
	const live = others.filter(isLive);
	const suspects = live.filter(({ state }) => state === 'suspect');
	const cut = live.filter((member) => isBehindCut(member, source));
	const alive = sample(
		live.filter((member) => member.state === 'alive' && !cut.includes(member)),
		MEMBERS_MAX,
		random,
	);
	const dead = others
		.filter(({ state, changedAt }) => state === 'dead' && source.now() - changedAt < DEAD_FOR_MS)
		.toSorted((a, b) => b.changedAt - a.changedAt);
	return [
		...[...suspects, ...cut, ...alive].slice(0, MEMBERS_MAX).map(ofMember),
		...dead.slice(0, DEAD_MAX).map(ofMember),
		...addressesWithout([source.self, ...live, ...dead], discovery)
			.slice(0, ADDRESSES_MAX)
			.map((address): Target => ({ kind: 'address', name: '', address })),
	];
}

/** The discovered addresses that none of these members has. */
export function addressesWithout(members: readonly Member[], discovery: readonly DiscoveryHealth[]): Address[] {
	const known = new Set(members.map(({ address }) => formatAddress(address)));
	return distinct(discovery.flatMap(({ addresses }) => addresses)).filter((each) => !known.has(formatAddress(each)));
}

/** Name and address, or only the address. */
export function targetText({ name, address }: Target): string {
	return name === '' ? formatAddress(address) : `${name} (${formatAddress(address)})`;
}

function ofMember(member: Member): Target {
	const { name, address } = member;
	return { kind: isLive(member) ? 'member' : 'dead', name, address, member };
}

/** A random selection, so that repeated runs cover all members. */
export function sample<T>(all: readonly T[], max: number, random: RandomInt = randomInt): T[] {
	const left = [...all];
	const chosen: T[] = [];
	while (chosen.length < max && left.length > 0) chosen.push(...left.splice(random(left.length), 1));
	return chosen;
}
