// What is wrong for the service on a node: its isolation, its jobs and its messages.

import { countText, formatAddress, label, plural } from '../../base/index.ts';
import type { JobStatus } from '../job-status.ts';
import type { MessagesStatus } from '../messages-status.ts';
import { libraryTitle } from '../service/library-topics.ts';
import { standInText } from '../service/runs.ts';
import type { StatusSource } from '../source.ts';
import { displacingConflict } from '../why/causes/self.ts';
import type { Condition, ServiceCondition } from './condition.ts';

/** A loss is reported for this long, as by the alert `LongbowMessagesLost`. */
const LOSS_MS = 300_000;
/** Leaves room for the cause in the one line below the headline. */
const NAME_MAX = 32;

/** Causes come before their effects. Pass `jobs` if you have read them, because that is expensive for many. */
export function serviceConditions(source: StatusSource, jobs: StatusSource['jobs'] = source.jobs): ServiceCondition[] {
	const { messages } = source;
	const stalled = topicStalled(source, messages);
	const found = [
		displaced(source) ?? isolated(source),
		unreachable(source),
		jobDown(jobs ?? []),
		stalled,
		unanswered(source, messages),
		stalled ? undefined : lost(source, messages),
	];
	return found.filter((condition) => condition !== undefined);
}

/** The condition that keeps this node, or the member with this name, out of the cluster. */
export function isolationOf(source: StatusSource, name: string = source.config.name): ServiceCondition | undefined {
	return serviceConditions(source, []).find(
		({ code, unreachable = source.config.name }) => code === 'isolated' && unreachable === name,
	);
}

function displaced(source: StatusSource): ServiceCondition | undefined {
	const conflict = displacingConflict(source);
	if (!conflict) return undefined;
	const cause = `another process at ${formatAddress(conflict.claimed)} uses its name`;
	const advice = 'give each process its own name, or stop this one if it was replaced';
	return { code: 'isolated', title: 'this node is isolated', cause, advice, at: source.wallMs(conflict.at) };
}

function isolated(source: StatusSource): ServiceCondition | undefined {
	const { isolation } = source;
	if (!isolation) return undefined;
	const { problem, advice, since } = isolation;
	return { code: 'isolated', title: 'this node is isolated', cause: problem, advice, at: source.wallMs(since) };
}

function unreachable(source: StatusSource): ServiceCondition | undefined {
	const { unreachable: found, config } = source;
	if (!found) return undefined;
	const { member, problem, advice, since } = found;
	const title = `${member === config.name ? 'this node' : 'a member'} is not reachable`;
	return { code: 'isolated', unreachable: member, title, cause: problem, advice, at: source.wallMs(since) };
}

function jobDown(jobs: readonly JobStatus[]): ServiceCondition | undefined {
	const all = jobs.filter(({ downSince }) => downSince !== undefined);
	if (all.length === 0) return undefined;
	const idle = all.filter(({ standIn }) => !standIn);
	const down = idle.length > 0 ? idle : all;
	const oldest = down.reduce((a, b) => (b.downSince! < a.downSince! ? b : a));
	const { key, state, reason, detail, failure } = oldest;
	const problem = failure ? `failed on ${label(failure.member, NAME_MAX)}` : state === 'failed' ? 'failed' : 'waits';
	const cause = `the job ${label(key, NAME_MAX)} ${problem}: ${label(failure?.error ?? detail ?? '')}`;
	return {
		code: 'job-down',
		...(failure && { member: failure.member }),
		title:
			idle.length > 0
				? plural(down.length, 'job does not run', 'jobs do not run')
				: plural(down.length, 'job keeps failing', 'jobs keep failing'),
		cause: idle.length > 0 ? cause : `${cause}; ${standInText(oldest)}`,
		advice: jobAdvice(failure ? null : reason),
		at: Date.parse(oldest.downSince!),
	};
}

const FIX_THE_ERROR = 'fix the error, which the warning MESH_LISTENER_FAILED has logged';

const JOB_ADVICE: Partial<Record<NonNullable<JobStatus['reason']>, string>> = {
	'no-owner': 'check the tags and weights of the members',
	'not-registered': 'register it on a member that owns keys; if its owner has stopped it, remove it on the others too',
	'group-too-small': 'start more members, or check for a partition',
	'not-ready': 'see mesh.readiness',
	'hand-over': 'give its I/O a timeout, and return promptly when the signal aborts',
	overrun: 'give its I/O a timeout, or use a longer period',
	votes: 'check this node and the other members for stalls, and then the network between them',
	unconfirmed: 'check whether that member is reachable, and whether it keeps restarting',
	clock: 'synchronize the clocks',
	retry: FIX_THE_ERROR,
	'not-due': FIX_THE_ERROR,
};

/** What to do about a job that does not run. One that has failed has no reason. */
export function jobAdvice(reason: JobStatus['reason']): string {
	return reason === null ? FIX_THE_ERROR : (JOB_ADVICE[reason] ?? 'see mesh.status.jobs');
}

const FIX_THE_SUBSCRIBER = 'give the I/O of its subscribers and handlers a timeout';

function topicStalled(source: StatusSource, messages: MessagesStatus | undefined): ServiceCondition | undefined {
	const topics = messages?.stalledTopics ?? [];
	if (topics.length === 0) return undefined;
	const { topic, since, running } = topics.reduce((a, b) => (b.since < a.since ? b : a));
	return {
		code: 'topic-stalled',
		member: source.config.name,
		title: plural(topics.length, 'topic is stalled', 'topics are stalled'),
		cause: `the messages of ${topicText(topic)} are dropped: ${countText(running)} calls of its subscribers have not finished`,
		advice: FIX_THE_SUBSCRIBER,
		at: source.wallMs(since),
	};
}

export function topicSlow({ messages, config }: StatusSource): Condition | undefined {
	const topics = messages?.slowTopics ?? [];
	if (!topics[0] || messages?.stalledTopics[0]) return undefined;
	return {
		code: 'topic-slow',
		warning: true,
		member: config.name,
		title: plural(topics.length, 'topic is slow', 'topics are slow'),
		cause: `the messages of ${topicText(topics[0].topic)} wait`,
		advice: 'make its subscribers faster, or send less',
	};
}

export const OVERLOAD_ADVICE =
	'make the handler faster, or add members; see docs/troubleshooting.md#a-member-is-overloaded';
export const TIMEOUTS_ADVICE = 'check what the handler waits for; see docs/troubleshooting.md#requests-time-out';

/** Refusals, or else timeouts. They have no code of their own, because scripts rely on the documented set of codes. */
function unanswered(source: StatusSource, messages: MessagesStatus | undefined): ServiceCondition | undefined {
	const all = messages?.timeouts ?? [];
	const refusing = all.filter(({ refused }) => refused > 0);
	const cases = refusing.length > 0 ? refusing : all;
	if (!cases[0]) return undefined;
	const { member, topic, refused, at } = cases[0];
	const count = new Set(cases.map((each) => each.member)).size;
	const who = count === 1 ? label(member, NAME_MAX) : plural(count, 'member');
	const found = { code: 'messages-lost', warning: true, member, at: source.wallMs(at) } as const;
	if (refused > 0) {
		const cause = `the handler of ${topicText(topic)} on ${label(member)} has refused ${plural(refused, 'request')}`;
		return { ...found, title: `${who} ${count === 1 ? 'is' : 'are'} overloaded`, cause, advice: OVERLOAD_ADVICE };
	}
	const cause = `most requests for ${topicText(topic)} get no reply from ${label(member)} in time`;
	return { ...found, title: `requests to ${who} time out`, cause, advice: TIMEOUTS_ADVICE };
}

type Loss = NonNullable<MessagesStatus['lastLoss']>;

const LOSSES: Readonly<Record<Loss['reason'], readonly [cause: string, advice: string]>> = {
	'queue-full': ['the send queue was full', 'await publish and send, or make the subscribers faster'],
	expired: ['the send queue made no progress', 'check both members for stalls, and then the network between them'],
	'stalled-topic': ['its subscribers did not finish', FIX_THE_SUBSCRIBER],
	dead: ['the recipient was declared dead', 'find out why the recipient was declared dead'],
};

function lost(source: StatusSource, messages: MessagesStatus | undefined): ServiceCondition | undefined {
	const loss = messages?.lastLoss;
	if (!loss || source.now() - loss.at >= LOSS_MS) return undefined;
	const [cause, advice] = LOSSES[loss.reason];
	const topic = loss.topic === null ? '' : ` of ${topicText(loss.topic)}`;
	const member = loss.member === null ? '' : ` ${loss.direction === 'outgoing' ? 'to' : 'from'} ${label(loss.member)}`;
	return {
		code: 'messages-lost',
		warning: true,
		title: 'messages were lost',
		cause: `messages${topic}${member} were dropped: ${cause}`,
		advice,
		at: source.wallMs(loss.at),
	};
}

function topicText(topic: string): string {
	return label(libraryTitle(topic) ?? topic, NAME_MAX);
}
