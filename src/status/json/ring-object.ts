// The JSON objects of the ring: owners of a key, and the share and takeover of each member.

import { placementOf, type RingHeir, type RingShare, type RingView, weightOf } from '../../ring/index.ts';
import type { Member } from '../../swim/index.ts';
import type { StatusSource } from '../source.ts';

const SCHEMA = 1;

/** A ring query: a key's owners, one member's details or, if neither is given, all members. */
export interface RingQuery {
	readonly key?: string | undefined;
	/** Number of owners of the key, default 1. */
	readonly count?: number | undefined;
	readonly member?: string | undefined;
	/** The tags and the spread tag of a group, as in `Mesh.group`. Default: all members, without spread. */
	readonly tags?: Readonly<Record<string, string>> | undefined;
	readonly spread?: string | undefined;
}

/** A member's share of the ring. */
export interface RingOwner extends RingShare {
	/** Ratio of its share to its fair share by weight; 0 for weight 0. */
	readonly fair: number;
	/** Number of members that would inherit its keys; `most` is the largest share that one of them would gain. */
	readonly heirs: number;
	readonly most: number;
	/** Its value of the requested spread tag, if it has one. */
	readonly zone?: string;
}

/** A member whose view, and therefore ring, differs from ours. */
export interface RingDifference {
	readonly member: string;
	/** Its last known view digest, 16 hex digits, and the time since which it has differed from ours. */
	readonly digest: string;
	readonly since: string;
	/** Its ring fingerprint, from its status API; `null` if it could not be asked, with the reason in `problem`. */
	readonly fingerprint: string | null;
	readonly problem: string | null;
	/** Live members missing from that member's view. `adds` lists those missing from the local view. */
	readonly lacks: readonly string[];
	readonly adds: readonly string[];
}

/** Response of `MeshRing`. */
export interface RingObject {
	readonly schema: number;
	/** The node whose view this is. */
	readonly self: string;
	/** 16 hex digits. Rings with the same owners and weights have the same fingerprint. */
	readonly fingerprint: string;
	/** Number of members on the ring, including those with weight 0. */
	readonly size: number;
	/** Number of members that own keys, which those with weight 0 do not. */
	readonly owning?: number;
	/** Alive longbow-mesh members with a known view, including this node, and how many agree and so have the same ring. */
	readonly of: number;
	readonly agree: number;
	/** The requested key and its owners, in order. */
	readonly key?: string;
	readonly owners?: readonly string[];
	/** Shares of all members sorted by name, or of the requested member; absent for a key. */
	readonly shares?: readonly RingOwner[];
	/** The members that would inherit the requested member's keys, largest share first. */
	readonly takeover?: readonly RingHeir[];
	/** Members with a different ring, sorted by name, if requested. */
	readonly differing?: readonly RingDifference[];
}

/** Answers a request with the current ring. */
export function ringObject(source: StatusSource, { key, count = 1, member, tags = {}, spread }: RingQuery): RingObject {
	const { self, views } = source;
	const { ring } = placementOf(source, tags, spread);
	const { fingerprint, size } = ring;
	const { of, agree } = views;
	const head = {
		schema: SCHEMA,
		self: self.name,
		fingerprint,
		size,
		owning: ownerCount(ring, source.members),
		of,
		agree,
	};
	if (key !== undefined) return { ...head, key, owners: ring.owners(key, count) };
	const shares = owners(ring).map((owner) => {
		const zone = spread === undefined ? undefined : source.member(owner.member)?.tags[spread];
		return typeof zone === 'string' ? { ...owner, zone } : owner;
	});
	if (member === undefined) return { ...head, shares };
	return {
		...head,
		shares: shares.filter((owner) => owner.member === member),
		takeover: ring.heirs(member),
	};
}

function owners(ring: RingView): RingOwner[] {
	// In this order, one copy of the points serves both.
	const takeovers = ring.takeovers();
	const shares = ring.shares();
	const total = shares.reduce((sum, { weight }) => sum + weight, 0);
	return shares.map((row, at) => {
		const { heirs = 0, most = 0 } = takeovers[at] ?? {};
		return { ...row, fair: fairness(row, total), heirs, most };
	});
}

/** Ratio of `share` to the fair share by weight. */
export function fairness({ share, weight }: Pick<RingShare, 'share' | 'weight'>, totalWeight: number): number {
	return weight === 0 ? 0 : (share * totalWeight) / weight;
}

/** The members of the ring that own keys. Unlike `shares`, it does not lay out the ring. */
export function ownerCount(ring: RingView, members: readonly Member[]): number {
	return members.filter((member) => ring.has(member.name) && weightOf(member) > 0).length;
}
