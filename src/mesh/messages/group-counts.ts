// Counts the messages to each group, so that a message need not visit the dead members that miss it.

import { hasTags } from '../../ring/index.ts';
import type { Member } from '../../swim/index.ts';

/** A program can have a group for each of its customers. */
const GROUPS_MAX = 1_024;

interface GroupCount {
	readonly tags: Member['tags'];
	readonly count: number;
	/** The topic of the latest message. */
	readonly topic: string;
}

export class GroupCounts {
	/** By the object of the tags, which all uses of a group share. The group of the latest message comes last. */
	readonly #groups = new Map<Member['tags'], GroupCount>();

	/** Counts a message. Returns the group that was dropped to make room, if there is one. */
	add(tags: Member['tags'], topic: string): GroupCount | undefined {
		const count = (this.#groups.get(tags)?.count ?? 0) + 1;
		this.#groups.delete(tags);
		if (this.#groups.set(tags, { tags, count, topic }).size <= GROUPS_MAX) return undefined;
		const oldest = this.#groups.values().next().value!;
		this.#groups.delete(oldest.tags);
		return oldest;
	}

	/** The number of messages to all groups of the member, and the topic of the latest one. */
	of(member: Pick<Member, 'tags'>): Pick<GroupCount, 'count' | 'topic'> {
		const groups = [...this.#groups.values()].filter(({ tags }) => hasTags(member, tags));
		return { count: groups.reduce((sum, { count }) => sum + count, 0), topic: groups.at(-1)?.topic ?? '' };
	}
}
