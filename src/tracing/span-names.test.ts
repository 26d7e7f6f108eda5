// The names of spans do not grow with the topics.

import { expect, it } from 'vitest';
import { SpanNames } from './span-names.ts';

it.each([
	['cache.evict', 'cache.evict'],
	['orders/v2/s3-upload', 'orders/v2/s3-upload'],
	['room:42', 'room:{id}'],
	['user_7_feed', 'user_{id}_feed'],
	['doc/3F2504E0-4F89-11D3-9A0C-0305E82C3301/edit', 'doc/{id}/edit'],
	['doc:507f1f77bcf86cd799439011', 'doc:{id}'],
	['socket.io#1f0c3a9e', 'socket.io#{id}'],
	['chat#c3a9e', 'chat#{id}'],
	['news#feed', 'news#feed'],
])('names the topic %s as %s', (topic, name) => {
	expect(new SpanNames().of('publish', topic)).toBe(`publish ${name}`);
});

it('has 101 names for 10,000 topics, and keeps the first ones', () => {
	const names = new SpanNames();
	expect(new Set(Array.from({ length: 10_000 }, (_, i) => names.of('send', `t${i}`))).size).toBe(101);
	expect([names.of('process', 't0'), names.of('process', 't100')]).toEqual(['process t0', 'process']);
});
