// Compares the view digests that members send in their acks with the digest of this node.

import type { Instant, Member, ViewDigest } from '../swim/index.ts';
import { digestText } from './format/digest-text.ts';

interface ReceivedDigest {
	digest: ViewDigest;
	at: Instant;
	differsSince: Instant | undefined;
}

/** The last received view of a member. */
export interface LastReceivedView {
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

/** How many members have the same view as this node. */
export interface ViewsSummary {
	/** Alive longbow-mesh members with a known view, including this node, and how many agree with it. */
	readonly of: number;
	readonly agree: number;
	/** Digest of this node, 16 hex digits. */
	readonly digest: string;
	/** Members that differ, sorted by name. */
	readonly others: readonly OtherView[];
}

/** Stores each member's last digest. Summaries include only alive members, because the other digests are stale. */
export class Views {
	readonly #received = new Map<string, ReceivedDigest>();

	note(member: string, digest: ViewDigest, agreed: boolean, at: Instant): void {
		const received = this.#received.get(member);
		const differsSince = agreed ? undefined : (received?.differsSince ?? at);
		if (received === undefined) {
			this.#received.set(member, { digest, at, differsSince });
			return;
		}
		received.digest = digest;
		received.at = at;
		received.differsSince = differsSince;
	}

	of(member: string): LastReceivedView | undefined {
		const received = this.#received.get(member);
		return (
			received && { digest: digestText(received.digest), heardAt: received.at, differsSince: received.differsSince }
		);
	}

	forget(member: string): void {
		this.#received.delete(member);
	}

	/** Counts agreeing and differing views. `memberOf` looks up a member by name. */
	summary(digest: ViewDigest, memberOf: (name: string) => Member | undefined): ViewsSummary {
		const others: OtherView[] = [];
		let of = 1;
		let agree = 1;
		// Iterate over received digests only: a starting node may know thousands of members and calls this ten times per
		// second.
		for (const [name, received] of this.#received) {
			const member = memberOf(name);
			if (!member?.own || member.state !== 'alive') continue;
			of++;
			if (received.differsSince === undefined) agree++;
			else {
				const { at: heardAt, differsSince } = received;
				others.push({ member: name, digest: digestText(received.digest), heardAt, differsSince });
			}
		}
		others.sort((a, b) => (a.member < b.member ? -1 : 1));
		return { of, agree, digest: digestText(digest), others };
	}
}
