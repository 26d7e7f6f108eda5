// Compares the view digests that members send in their acks with the digest of this node.

import type { Instant, Member, ViewDigest } from '../swim/index.ts';
import { digestText } from './format/digest-text.ts';

interface Heard {
	digest: ViewDigest;
	at: Instant;
	differsSince: Instant | undefined;
}

/** The last received view of a member. */
export interface HeardView {
	/** 16 hex digits. */
	readonly digest: string;
	readonly heardAt: Instant;
	/** Time since which its digests have differed from ours; undefined if the last one agreed. */
	readonly differsSince: Instant | undefined;
}

/** A view that differed from ours when it was last received. */
export interface OtherView {
	readonly member: string;
	/** 16 hex digits. */
	readonly digest: string;
	readonly heardAt: Instant;
	readonly differsSince: Instant;
}

/** How many members agree. */
export interface ViewsSummary {
	/** Alive longbow-mesh members with a known view, including this node, and how many agree with it. */
	readonly of: number;
	readonly agree: number;
	/** Digest of this node, 16 hex digits. */
	readonly digest: string;
	/** Members that differ, sorted by name. */
	readonly others: readonly OtherView[];
}

/** Contains only known members, and reports only alive ones, because the last view of other members is outdated. */
export class Views {
	readonly #heard = new Map<string, Heard>();

	note(member: string, digest: ViewDigest, agreed: boolean, at: Instant): void {
		const heard = this.#heard.get(member);
		const differsSince = agreed ? undefined : (heard?.differsSince ?? at);
		if (heard === undefined) {
			this.#heard.set(member, { digest, at, differsSince });
			return;
		}
		heard.digest = digest;
		heard.at = at;
		heard.differsSince = differsSince;
	}

	of(member: string): HeardView | undefined {
		const heard = this.#heard.get(member);
		return heard && { digest: digestText(heard.digest), heardAt: heard.at, differsSince: heard.differsSince };
	}

	forget(member: string): void {
		this.#heard.delete(member);
	}

	/** `memberOf` gives a known member by its name. */
	summary(digest: ViewDigest, memberOf: (name: string) => Member | undefined): ViewsSummary {
		const others: OtherView[] = [];
		let of = 1;
		let agree = 1;
		// Iterate over received digests only: a starting node may know thousands of members and calls this ten times per
		// second.
		for (const [name, heard] of this.#heard) {
			const member = memberOf(name);
			if (!member?.own || member.state !== 'alive') continue;
			of++;
			if (heard.differsSince === undefined) agree++;
			else {
				const { at: heardAt, differsSince } = heard;
				others.push({ member: name, digest: digestText(heard.digest), heardAt, differsSince });
			}
		}
		others.sort((a, b) => (a.member < b.member ? -1 : 1));
		return { of, agree, digest: digestText(digest), others };
	}
}
