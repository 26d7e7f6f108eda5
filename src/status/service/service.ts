// Types of the part of the live stream that shows the service: jobs, groups, registries, counters and messages.

import type { JobStatus, RunStatus } from '../job-status.ts';
import type { TopicCounts } from '../topic-status.ts';

/** What the service uses of this node; unused features are absent. All texts are shortened and safe to print. */
export interface LiveService {
	readonly jobs?: LiveJobs;
	readonly groups?: ListExcerpt<LiveGroup>;
	readonly registries?: ListExcerpt<LiveRegistry>;
	readonly counters?: ListExcerpt<LiveCounters>;
	/** The members with which this node has exchanged messages. */
	readonly messages?: ListExcerpt<LiveTraffic>;
	readonly missed?: LiveMissedMessages;
	readonly topics?: LiveTopics;
	/** The topics whose messages wait for their subscribers, with the number of unfinished calls. */
	readonly slowTopics?: ListExcerpt<Pick<LiveStalledTopic, 'topic' | 'running'>>;
	readonly stalledTopics?: ListExcerpt<LiveStalledTopic>;
}

/** At most 50 rows of a list. Those with a problem come first. */
export interface ListExcerpt<Row> {
	readonly total: number;
	readonly rows: readonly Row[];
}

/** The jobs and schedules of the node. */
export interface LiveJobs extends ListExcerpt<LiveJob> {
	/** How many should run and do not, including those without a row. */
	readonly down?: number;
}

/** A job or schedule. Times are milliseconds since 1970. */
export interface LiveJob extends Pick<JobStatus, 'key' | 'owner' | 'state' | 'reason' | 'detail' | 'quorum'> {
	/** The tags of its group as text; empty for all members. */
	readonly group: string;
	/** The member that runs it instead of its owner; absent if there is none. */
	readonly standIn?: string;
	/** Whether it should run and does not, or keeps failing on its owner. */
	readonly down: boolean;
	/** When the outage or the run on this node began, or else when this node learned of the owner. */
	readonly since: number | null;
	/** Null unless it is a schedule with another due time. */
	readonly nextDueAt: number | null;
	/** Present for a schedule: its latest due times, the newest first. */
	readonly runs?: readonly LiveRun[];
}

/** One due time of a schedule. */
export interface LiveRun extends Pick<RunStatus, 'runner' | 'outcome' | 'durationMs'> {
	/** In milliseconds since 1970. */
	readonly dueAt: number;
}

/** The counters of one name, as this node holds and uses them. */
export interface LiveCounters {
	readonly name: string;
	/** The keys in the memory of this node. */
	readonly keys: number;
	/** The names of the first members that hold keys. */
	readonly holders: string;
	/** The calls of this node, and those of them that it has counted alone because no holder replied. */
	readonly checks: number;
	readonly localChecks: number;
	/** Counts that this node has forgotten, because it held too many keys. */
	readonly evicted: number;
}

/** What this node has missed. */
export interface LiveMissedMessages {
	/** The messages that it is known to have missed. */
	readonly messages: number;
	/** Its `missed` events by sender, with the time of the latest in milliseconds since 1970. */
	readonly events: readonly { readonly from: string | null; readonly count: number; readonly at: number }[];
}

/** A group that the service has used. */
export interface LiveGroup {
	/** Its tags as text; empty for all members. */
	readonly tags: string;
	readonly spread: string | null;
	readonly members: number;
	/** Members that own keys. */
	readonly owners: number;
	/** The names of its first members. */
	readonly names: string;
}

/** A registry, as this node holds it. */
export interface LiveRegistry {
	readonly name: string;
	/** Entries of all members; null if this node only writes. */
	readonly entries: number | null;
	readonly ownEntries: number;
	/** The names of the first members whose entries can be incomplete; empty if there is none. */
	readonly unsynced: string;
}

/** The messages between this node and one member. */
export interface LiveTraffic {
	readonly member: string;
	/** Messages per second since the previous sample; null without a recent one. */
	readonly sentPerS: number | null;
	readonly receivedPerS: number | null;
	readonly queuedMessages: number;
	readonly queuedBytes: number;
	/** Totals: messages for the member that were not acknowledged, and messages from it that this node has missed. */
	readonly lost: number;
	readonly missed: number;
}

/**
 * The 20 topics that were used most since the previous sample, the busiest first.
 * `total` is the number of topics that the node counts separately, at most 256.
 */
export interface LiveTopics extends ListExcerpt<LiveTopicActivity & { readonly topic: string }> {
	/** The sum of all topics, including those without a row. */
	readonly all: LiveTopicActivity;
}

/** The counts of a topic, and its rates since the previous sample. The rates are null without a recent sample. */
export interface LiveTopicActivity extends TopicCounts {
	/** One-way messages, sent and received. */
	readonly messagesPerS: number | null;
	/** Requests, made and handled. */
	readonly requestsPerS: number | null;
	readonly errorsPerS: number | null;
	/** The mean time of this node's requests since the previous sample; null if none has ended. */
	readonly latencyMs: number | null;
}

/** A topic whose messages this node drops, because its subscribers or handlers do not finish. */
export interface LiveStalledTopic {
	readonly topic: string;
	/** In milliseconds since 1970. */
	readonly since: number;
	readonly running: number;
	readonly dropped: number;
}
