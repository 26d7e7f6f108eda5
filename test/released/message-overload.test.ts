// A released member and a current one overload each other, and neither is misled by the mechanisms of the other.

import { setTimeout } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { Mesh, MeshOptions } from '../../src/mesh/index.ts';
import { repository } from '../package/installed.ts';
import { agree, at, start } from '../support/mesh.ts';
import { createMeshOf } from './entry-points.ts';
import { release } from './release-build.ts';

const ENCRYPTED: MeshOptions = { label: 'prod', keys: [new Uint8Array(32).fill(7)] };
const range = (length: number): number[] => Array.from({ length }, (_, i) => i);
const never = (): Promise<never> => new Promise(() => undefined);

async function startPair(security: MeshOptions): Promise<{ old: Mesh; current: Mesh; warnings: string[] }> {
	const options = { ...security, suspicionTimeoutMs: 30_000 };
	const warnings: string[] = [];
	const onWarning = ({ message }: { message: string }) => warnings.push(message);
	const old = await start('old', options, await createMeshOf(release));
	const current = await start('current', { ...options, seeds: [at(old)], onWarning }, await createMeshOf(repository));
	await agree([old, current], 'current old');
	return { old, current, warnings };
}

/** Every hundredth message has the topic `other`. */
const topicOf = (number: number): string => (number % 100 === 99 ? 'other' : 'row');

/** Returns the numbers in the order of their delivery. The subscriber of `row` awaits `work`. */
function record(receiver: Mesh, work: () => unknown): number[] {
	const delivered: number[] = [];
	for (const topic of ['row', 'other']) {
		receiver.subscribe(topic, (message) => {
			if (message.from !== receiver.name) delivered.push(Number(message.text()));
			return topic === 'row' ? work() : undefined;
		});
	}
	return delivered;
}

/** Resolves to the numbers that were `told`. */
async function publishBursts(sender: Mesh, count: number): Promise<number[]> {
	const told: number[] = [];
	for (let first = 0; first < count; first += 1_000) {
		const receipts = await Promise.all(range(1_000).map((i) => sender.publish(topicOf(first + i), `${first + i}`)));
		told.push(...receipts.flatMap((receipt, i) => (receipt.told === 1 ? first + i : [])));
	}
	return told;
}

/**
 * Brings the hung topic `row` to its memory limit. Each pair of messages is followed by one of another topic, which
 * limits how long the pair waits.
 */
async function exhaust(mesh: Mesh): Promise<void> {
	const data = new Uint8Array(8_000_000);
	const send = (topic: string) => mesh.send(mesh.name, topic, topic === 'row' ? data : '');
	while (!mesh.status.messages?.stalledTopics.length) await Promise.all(['row', 'row', 'other'].map(send));
}

it('a released member has its requests answered behind messages that wait for a full topic', async () => {
	const { old, current } = await startPair({});
	const delivered = record(current, never);
	current.handle('count', async () => delivered.length);
	await Promise.all(range(1_024).map((i) => old.publish('row', `${i}`)));
	for (const i of range(100)) void old.publish('row', `${i}`);
	const replies = await Promise.all(range(900).map(() => old.request('current', 'count', '', { timeoutMs: 30_000 })));
	expect(new Set(replies.map((reply) => reply.json()))).toEqual(new Set([1_124]));
});

it('a released member acknowledges to a current member only what its hung subscriber has got', async () => {
	const { old, current } = await startPair({});
	const delivered = record(old, never);
	const told = await publishBursts(current, 2_000);
	expect(told.length).toBeGreaterThanOrEqual(1_000);
	expect(delivered).toEqual(expect.arrayContaining(told));
});

it('a released member gets all of 200 large replies from a current member', async () => {
	const { old, current } = await startPair(ENCRYPTED);
	current.handle('page', () => new Uint8Array(262_144));
	const replies = await Promise.all(range(200).map(() => old.request('current', 'page', '', { timeoutMs: 30_000 })));
	expect(replies.map(({ bytes }) => bytes.length)).toEqual(range(200).map(() => 262_144));
});

it('a released member exchanges messages with a current member while the subscribers of both are slow', async () => {
	const { old, current } = await startPair({});
	const delivered = [old, current].map((mesh) => record(mesh, () => setTimeout(200)));
	const told = await Promise.all([current, old].map((mesh) => publishBursts(mesh, 3_000)));
	expect([...told, ...delivered]).toEqual(range(4).map(() => range(3_000)));
});

it('a released member loses no message to a full topic', async () => {
	const { old, current } = await startPair({});
	const delivered = record(current, never);
	expect(await publishBursts(old, 2_000)).toEqual(range(2_000));
	expect(delivered).toEqual(expect.arrayContaining(range(2_000)));
});

it('a released member is never told of a message that a stalled topic has dropped, and can still use other topics', async () => {
	const { old, current, warnings } = await startPair(ENCRYPTED);
	const delivered = record(current, never);
	await exhaust(current);
	const told = await publishBursts(old, 1_000);
	expect(delivered.filter((i) => topicOf(i) === 'row')).toEqual([]);
	expect(delivered).toEqual(expect.arrayContaining(told));
	expect(delivered).toEqual(range(1_000).filter((i) => topicOf(i) === 'other'));
	expect(warnings).toContainEqual(expect.stringMatching(/from old.* for "row"/));
	expect(await old.publish('other', '-1')).toEqual({ told: 1, of: 1 });
	expect(delivered).toContain(-1);
});
