// The sample of a service: rates, bounds, and the conditions of messages.

import { expect, it } from 'vitest';
import { testSource } from '../../../test/support/status-source.ts';
import { serviceConditions } from '../conditions/service.ts';
import type { MessagesStatus } from '../messages-status.ts';
import { ServiceSampler } from './service-sampler.ts';

const NONE: MessagesStatus = { members: [], stalledTopics: [], missed: 0, lastLoss: null };
const IDLE = { name: 'b', sent: 0, received: 0, lost: 0, missed: 0, queuedMessages: 0, queuedBytes: 0 };

function sourceWith(messages: Partial<MessagesStatus>) {
	return Object.assign(testSource(), { messages: { ...NONE, ...messages } });
}

it('computes rates between samples, also across a restart, but not across a long pause', () => {
	const source = sourceWith({});
	const sampler = new ServiceSampler(source);
	const rateAfter = (ms: number, sent: number): unknown => {
		source.clock += ms;
		source.messages = { ...NONE, members: [{ ...IDLE, sent }] };
		return sampler.sample.service?.messages?.rows[0]?.sentPerS;
	};
	expect(rateAfter(0, 100)).toBeNull();
	expect(rateAfter(2_000, 150)).toBe(25);
	expect(rateAfter(100, 900)).toBe(25);
	expect(rateAfter(900, 7)).toBe(7);
	expect(rateAfter(600_000, 8_000)).toBeNull();
});

it('selects the members with a loss, and the oldest of 10,000 stalled topics', () => {
	const members = Array.from({ length: 3_000 }, (_, i) => ({ ...IDLE, name: `m${i}`, lost: i === 2_999 ? 1 : 0 }));
	const stalledTopics = Array.from({ length: 10_000 }, (_, i) => ({
		topic: `t\n${i}`,
		since: -i,
		running: 2,
		dropped: 1,
	}));
	const { service, conditions } = new ServiceSampler(sourceWith({ members, stalledTopics })).sample;
	expect(service).toMatchObject({
		messages: { total: 3_000, rows: { length: 50, 0: { member: 'm2999' }, 1: { member: 'm0' } } },
		stalledTopics: { total: 10_000, rows: { length: 50, 0: { topic: 't\\x0a9999' } } },
	});
	expect(conditions).toMatchObject([
		{ title: '10,000 topics are stalled', cause: expect.stringContaining('t\\x0a9999') },
	]);
});

it('counts all jobs that are down, and lists the counters with a problem first', () => {
	const job = { group: {}, quorum: null, owner: 'b', state: 'failed', reason: null, detail: 'no' } as const;
	const jobs = Array.from({ length: 60 }, (_, i) => ({ ...job, key: `j${i}`, downSince: '2026-11-22T14:00:00Z' }));
	const healthy = { name: 'api', holders: ['a', 'b'], keys: 7, evicted: 0, checks: { first: 5, second: 1, local: 0 } };
	const rateLimits = [healthy, { ...healthy, name: 'login', checks: { ...healthy.checks, local: 2 } }];
	expect(new ServiceSampler(Object.assign(testSource(), { jobs, rateLimits })).sample.service).toMatchObject({
		jobs: { down: 60, rows: { length: 50 } },
		counters: { rows: [{ name: 'login', keys: 7, holders: 'a, b', checks: 8, localChecks: 2 }, { name: 'api' }] },
	});
});

it.each([
	['outgoing', 'b', null, 'queue-full', 'messages to b were dropped: the send queue was full'],
	['incoming', 'b', null, 'dead', 'messages from b were dropped: the recipient was declared dead'],
	['incoming', null, 'evict', 'stalled-topic', 'messages of evict were dropped: its subscribers did not finish'],
] as const)('reports an %s loss of %s and %s for five minutes', (direction, member, topic, reason, cause) => {
	const source = sourceWith({ lastLoss: { at: 100_000, direction, member, topic, reason } });
	source.clock = 399_999;
	expect(serviceConditions(source)).toMatchObject([{ code: 'messages-lost', cause, at: source.wallMs(100_000) }]);
	source.clock++;
	expect(serviceConditions(source)).toEqual([]);
});

const UNUSED = { sent: 0, received: 0, requests: 0, requestMs: 0, handled: 0, errors: 0 };

it('computes the rates and the latency of a topic between samples, also after its counts have started again', () => {
	const source = sourceWith({});
	const sampler = new ServiceSampler(source);
	const rowAfter = (ms: number, counts: Partial<typeof UNUSED>): unknown => {
		const total = { ...UNUSED, ...counts };
		source.clock += ms;
		source.messages = { ...NONE, topics: { total, busiest: [{ topic: 'a\n', ...total }] } };
		return sampler.sample.service?.topics?.rows[0];
	};
	const first = { sent: 10, requests: 10, requestMs: 1_000 };
	expect(rowAfter(0, first)).toMatchObject({ topic: 'a\\x0a', ...first, messagesPerS: null, latencyMs: null });
	const second = { sent: 12, received: 4, requests: 14, requestMs: 1_010, handled: 6, errors: 1 };
	expect(rowAfter(2_000, second)).toMatchObject({ messagesPerS: 3, requestsPerS: 5, errorsPerS: 0.5, latencyMs: 2.5 });
	expect(rowAfter(1_000, second)).toMatchObject({ messagesPerS: 0, requestsPerS: 0, latencyMs: null });
	expect(rowAfter(1_000, { sent: 20 })).toMatchObject({ messagesPerS: 20, requestsPerS: 0 });
	expect(rowAfter(600_000, { sent: 30 })).toMatchObject({ messagesPerS: null });
});

it('selects the topics that are busy now, the busiest first', () => {
	const topicsWith = (sent: number): Pick<MessagesStatus, 'topics'> => {
		const former = Array.from({ length: 100 }, (_, i) => ({ ...UNUSED, topic: `t${i}`, sent: 1_000 + i }));
		return { topics: { total: UNUSED, busiest: [{ ...UNUSED, topic: 'new', sent }, ...former] } };
	};
	const source = sourceWith(topicsWith(1));
	const sampler = new ServiceSampler(source);
	expect(sampler.sample.service?.topics).toMatchObject({ total: 101, rows: { length: 20, 19: { topic: 't80' } } });
	source.clock += 1_000;
	source.messages = { ...NONE, ...topicsWith(2) };
	expect(sampler.sample.service?.topics?.rows).toMatchObject({ 0: { topic: 'new' }, 1: { topic: 't99' } });
});

it('calls a topic of the library by its title in a condition, and by its name in the data', () => {
	const stalledTopics = [{ topic: 'socket.io#9a921fd5', since: 0, running: 2, dropped: 1 }];
	const { service, conditions } = new ServiceSampler(sourceWith({ stalledTopics })).sample;
	expect(conditions[0]?.cause).toMatch(/^the messages of Socket\.IO are dropped/);
	expect(service?.stalledTopics?.rows[0]?.topic).toBe('socket.io#9a921fd5');
});
