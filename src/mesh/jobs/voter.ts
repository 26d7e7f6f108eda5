// The votes that this node has given. Every member of a group votes, whether or not it has jobs.

import type { Instant } from '../../swim/index.ts';
import type { Process } from '../channels/remote.ts';
import { groupId, IDS_MAX, type JobMessage, type Tags, VOTE_MS } from './protocol.ts';

/** The votes that were granted to one request. All its ids share this object. */
interface Vote extends Process {
	readonly group: string;
	readonly tags: Tags;
	readonly ids: readonly string[];
	round: number;
	until: Instant;
}

export class Voter {
	readonly #tags: () => Tags;
	readonly #startedAt: Instant;
	/** When each tag of this node got its value, if that was after the start. */
	readonly #changedAt = new Map<string, Instant>();
	/** By job id. */
	readonly #votes = new Map<string, Vote>();

	constructor(now: Instant, tags: () => Tags) {
		this.#startedAt = now;
		this.#tags = tags;
	}

	noteTags(now: Instant, before: Tags, after: Tags): void {
		for (const tag of this.#changedAt.keys()) if (!Object.hasOwn(after, tag)) this.#changedAt.delete(tag);
		for (const [tag, value] of Object.entries(after)) if (before[tag] !== value) this.#changedAt.set(tag, now);
	}

	/**
	 * When this node may first vote in the group; undefined if it is not a member. A new member may replace a process
	 * whose votes still count.
	 */
	votesFrom(group: Tags): Instant | undefined {
		const tags = this.#tags();
		if (Object.entries(group).some(([tag, value]) => tags[tag] !== value)) return undefined;
		const changes = Object.keys(group).flatMap((tag) => this.#changedAt.get(tag) ?? []);
		return Math.max(this.#startedAt, ...changes) + VOTE_MS;
	}

	/** The votes that have not expired. */
	given(now: Instant): Pick<Vote, 'name' | 'tags' | 'ids'>[] {
		return [...new Set(this.#votes.values())].filter(({ until }) => now < until);
	}

	/**
	 * Returns the granted ids. A request lists all ids that its sender needs in the group, so it releases the sender's
	 * earlier votes for all other ids.
	 */
	vote(now: Instant, { name, processId }: Process, request: JobMessage): readonly string[] {
		const votes = this.#votes;
		const from = this.votesFrom(request.group);
		if (from === undefined || now < from) return [];
		const { ids, round } = request;
		const group = groupId(request.group);
		const isReplaced = (vote: Vote): boolean =>
			vote.processId === processId && vote.name === name && vote.group === group && vote.round < round;
		// Most requests repeat the previous one, and need not touch the table.
		const previous = votes.get(ids[0]!);
		if (
			previous &&
			isReplaced(previous) &&
			previous.ids.length === ids.length &&
			previous.ids.every((id, i) => id === ids[i])
		)
			return Object.assign(previous, { round, until: now + VOTE_MS }).ids;
		// The death of the holder frees nothing: it may only be unreachable.
		for (const [id, vote] of votes) if (vote.until <= now || isReplaced(vote)) votes.delete(id);
		const granted = ids.filter((id) => !votes.has(id)).slice(0, IDS_MAX - votes.size);
		const given: Vote = { name, processId, group, tags: request.group, ids: granted, round, until: now + VOTE_MS };
		for (const id of granted) votes.set(id, given);
		return granted;
	}
}
