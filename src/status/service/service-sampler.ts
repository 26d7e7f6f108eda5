// Samples the service of a node for the live stream, at a size and a rate that do not grow with its jobs or topics.

import { label, listText } from '../../base/index.ts';
import { groupsOf, type Placement } from '../../ring/index.ts';
import type { Instant, Member } from '../../swim/index.ts';
import type { ServiceCondition } from '../conditions/condition.ts';
import { jobAdvice, serviceConditions } from '../conditions/service.ts';
import { type JobStatus, jobRank, type RunStatus } from '../job-status.ts';
import { ownerCount } from '../json/ring-object.ts';
import type { MessagesStatus } from '../messages-status.ts';
import type { RateLimitStatus } from '../rate-limit-status.ts';
import type { RegistryStatus } from '../registry-status.ts';
import type { StatusSource } from '../source.ts';
import { standInText } from './runs.ts';
import type {
	ListExcerpt,
	LiveCounters,
	LiveGroup,
	LiveJob,
	LiveMissedMessages,
	LiveRegistry,
	LiveRun,
	LiveService,
	LiveTraffic,
} from './service.ts';
import { liveTopics } from './topic-rates.ts';

const ROWS_MAX = 50;
const LONG_QUEUE = 1_000;
const SAMPLE_MS = 1_000;
/** Reading a job takes a few microseconds, so this keeps a viewer's cost below 1 % of a core. */
const MS_PER_JOB = 0.5;
/** An average over a longer time would hide the current rate. */
const RATE_MS_MAX = 60_000;

type Traffic = MessagesStatus['members'][number];

interface Sample {
	readonly conditions: readonly ServiceCondition[];
	/** Absent if the node has never used one of the features. */
	readonly service?: LiveService;
}

export class ServiceSampler {
	readonly #source: StatusSource;
	#sample: Sample = { conditions: [] };
	#at: Instant = Number.NEGATIVE_INFINITY;
	#intervalMs = 0;
	#traffic = new Map<string, Traffic>();
	#topics: MessagesStatus['topics'];

	constructor(source: StatusSource) {
		this.#source = source;
	}

	get sample(): Sample {
		const source = this.#source;
		const now = source.now();
		if (now - this.#at < this.#intervalMs) return this.#sample;
		const { jobs } = source;
		const service = this.#service(jobs, now - this.#at);
		// A delta cannot remove a part.
		const isUsed = this.#sample.service !== undefined || Object.keys(service).length > 0;
		this.#sample = { conditions: serviceConditions(source, jobs), ...(isUsed && { service }) };
		this.#at = now;
		this.#intervalMs = Math.max(SAMPLE_MS, (jobs?.length ?? 0) * MS_PER_JOB);
		return this.#sample;
	}

	#service(jobs: StatusSource['jobs'], elapsedMs: number): LiveService {
		const source = this.#source;
		const { messages, registries, rateLimits } = source;
		const groups = groupsOf(source);
		const before = this.#traffic;
		this.#traffic = new Map(messages?.members.map((each) => [each.name, each]));
		const topicsBefore = elapsedMs > RATE_MS_MAX ? undefined : this.#topics;
		this.#topics = messages?.topics;
		return {
			...(jobs && {
				jobs: { ...excerpt(jobs, jobRank, liveJob), down: jobs.filter(({ downSince }) => downSince).length },
			}),
			...(groups.length > 0 && { groups: excerpt(groups, () => 0, liveGroup) }),
			...(registries && { registries: excerpt(registries, ({ unsynced }) => (unsynced[0] ? 0 : 1), liveRegistry) }),
			...(rateLimits?.[0] && { counters: excerpt(rateLimits, countersRank, liveCounters) }),
			...(messages?.topics && { topics: liveTopics(messages.topics, topicsBefore, elapsedMs) }),
			...(messages && {
				messages: excerpt(messages.members, trafficRank, (each) => liveTraffic(each, before.get(each.name), elapsedMs)),
				missed: liveMissed(messages, source),
				slowTopics: excerpt(
					messages.slowTopics ?? [],
					() => 0,
					({ topic, running }) => ({ topic: label(topic), running }),
				),
				stalledTopics: excerpt(
					messages.stalledTopics,
					({ since }) => since,
					({ topic, since, running, dropped }) => ({
						topic: label(topic),
						since: source.wallMs(since),
						running,
						dropped,
					}),
				),
			}),
		};
	}
}

/** Lowest rank first. Few ranks and a stable sort keep the rows in their places. */
function excerpt<T, Row>(all: readonly T[], rank: (item: T) => number, row: (item: T) => Row): ListExcerpt<Row> {
	const selected = all.toSorted((a, b) => rank(a) - rank(b)).slice(0, ROWS_MAX);
	return { total: all.length, rows: selected.map(row) };
}

function liveJob(job: JobStatus): LiveJob {
	const { key, group, quorum, owner, standIn, state, reason, since, downSince, schedule } = job;
	const wallMs = (time: string | null | undefined): number | null => (time ? Date.parse(time) : null);
	return {
		key: label(key),
		group: label(tagsText(group), 40),
		quorum,
		owner: owner && label(owner),
		...(standIn && { standIn: label(standIn.member) }),
		state,
		reason,
		detail: detailOf(job),
		down: downSince !== undefined,
		since: wallMs(downSince ?? since),
		nextDueAt: wallMs(schedule?.nextDueAt),
		...(schedule?.runs && { runs: schedule.runs.map(liveRun) }),
	};
}

/** Prefers the failure to the local detail, because the failure is the same on every member. */
function detailOf(job: JobStatus): string | null {
	const { failure, detail, reason, downSince } = job;
	const problem = failure
		? `it failed on ${label(failure.member)}: ${label(failure.error)}; ${jobAdvice(null)}`
		: detail && label(detail) + (downSince === undefined ? '' : `; ${jobAdvice(reason)}`);
	return [standInText(job), problem].filter(Boolean).join('; ') || null;
}

function liveRun({ dueAt, runner, outcome, durationMs }: RunStatus): LiveRun {
	return { dueAt: Date.parse(dueAt), runner: runner && label(runner), outcome, durationMs };
}

function countersRank({ checks, evicted }: RateLimitStatus): number {
	return checks.local + evicted > 0 ? 0 : 1;
}

function liveCounters({ name, keys, holders, checks, evicted }: RateLimitStatus): LiveCounters {
	const { first, second, local } = checks;
	return {
		name: label(name),
		keys,
		holders: label(listText(holders)),
		checks: first + second + local,
		localChecks: local,
		evicted,
	};
}

function liveMissed({ missed, missedEvents = [] }: MessagesStatus, { wallMs }: StatusSource): LiveMissedMessages {
	const events = missedEvents.map(({ from, count, at }) => ({ from: from && label(from), count, at: wallMs(at) }));
	return { messages: missed, events };
}

function liveGroup({ tags, spread, members, ring }: Placement): LiveGroup {
	return {
		tags: tagsText(tags),
		spread: spread === undefined ? null : label(spread),
		members: members.length,
		owners: ownerCount(ring, members),
		names: label(listText(members.map(({ name }) => name))),
	};
}

function liveRegistry({ name, read, entries, ownEntries, unsynced }: RegistryStatus): LiveRegistry {
	return { name: label(name), entries: read ? entries : null, ownEntries, unsynced: label(listText(unsynced)) };
}

function trafficRank({ lost, missed, queuedMessages }: Traffic): number {
	return lost + missed > 0 || queuedMessages >= LONG_QUEUE ? 0 : 1;
}

function liveTraffic(traffic: Traffic, before: Traffic | undefined, elapsedMs: number): LiveTraffic {
	const { name, queuedMessages, queuedBytes, lost, missed } = traffic;
	const rate = (field: 'sent' | 'received'): number | null => {
		if (!before || elapsedMs > RATE_MS_MAX) return null;
		// The counts start again when the member restarts.
		const count = traffic[field] - (traffic[field] < before[field] ? 0 : before[field]);
		return Number(((count * 1_000) / elapsedMs).toPrecision(3));
	};
	const rates = { sentPerS: rate('sent'), receivedPerS: rate('received') };
	return { member: label(name), ...rates, queuedMessages, queuedBytes, lost, missed };
}

function tagsText(tags: Member['tags']): string {
	const pairs = Object.entries(tags).map(([tag, value]) => `${tag}=${value}`);
	return label(pairs.join(' '));
}
