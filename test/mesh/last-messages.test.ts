// A node reads the last messages and replies of a process before it acts on the end of that process.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';

/** Longer than the other members need to declare a crash, and to gossip that. */
const DELAY_MS = 400;
const numbers = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

async function startFour(cluster: TestCluster, carrier: string): Promise<{ sender: Mesh; reader: Mesh }> {
	const [sender, reader] = await startNodes(cluster, ['sender', 'reader', 'c', 'd']);
	await cluster.sleep(6_000);
	await sender.send('reader', 'warm-up', carrier === 'a link' ? 'x'.repeat(50_000) : '');
	await cluster.sleep(100);
	return { sender, reader };
}

/** The simulator has one queue of input. With a delay, the data waits behind the gossip, as it can in another socket. */
function delayData(cluster: TestCluster): () => void {
	return cluster.link('sender', 'reader', { delayMs: DELAY_MS, oneWay: true });
}

function logOf(reader: Mesh): unknown[] {
	const log: unknown[] = [];
	reader.subscribe('line', (message) => log.push(message.json<{ line: number }>().line));
	for (const type of ['dead', 'leave', 'join', 'restart'] as const) reader.on(type, () => log.push(type));
	return log;
}

async function whilePaused(cluster: TestCluster, act: () => Promise<unknown>): Promise<void> {
	cluster.pause('reader');
	await act();
	await cluster.sleep(2 * DELAY_MS);
	cluster.resume('reader');
	await cluster.sleep(2_000);
}

describe.each(['packets', 'a link'])('in %s', (carrier) => {
	it.each([1, 2, 3])('the last messages precede the death of their sender, seed %i', (seed) =>
		runCluster({ seed }, async (cluster) => {
			const { sender, reader } = await startFour(cluster, carrier);
			const log = logOf(reader);
			delayData(cluster);
			await whilePaused(cluster, () => {
				for (const line of numbers(12)) void sender.send('reader', 'line', { line });
				return sender.close();
			});
			expect(log).toEqual([...numbers(12), 'dead']);
		}),
	);

	it('the last replies resolve their requests, also if they need several turns', () =>
		runCluster({}, async (cluster) => {
			const { sender, reader } = await startFour(cluster, carrier);
			const replies: (() => void)[] = [];
			sender.handle('ask', (message) => new Promise((resolve) => replies.push(() => resolve(message.text()))));
			const results = Promise.allSettled(numbers(1_200).map((each) => reader.request('sender', 'ask', each)));
			await cluster.until(() => replies.length === 1_200);
			delayData(cluster);
			await whilePaused(cluster, async () => {
				for (const reply of replies) reply();
				await cluster.sleep(1);
				await sender.close();
			});
			expect((await results).filter(({ status }) => status === 'rejected').length).toBe(0);
		}));

	it('the last messages precede the start of the next process, whose first request gets its reply', () =>
		runCluster({}, async (cluster) => {
			const { sender, reader } = await startFour(cluster, carrier);
			const log = logOf(reader);
			reader.handle('ask', () => {
				log.push('request');
				return 'answer';
			});
			const endDelay = delayData(cluster);
			let reply: Promise<string> | undefined;
			await whilePaused(cluster, async () => {
				for (const line of numbers(12)) void sender.send('reader', 'line', { line });
				await sender.close();
				await cluster.until(() => cluster.node('c').member('sender')?.state === 'dead');
				await cluster.sleep(100);
				endDelay();
				const next = await cluster.restart('sender', { newAddress: true, seeds: ['c'] });
				await cluster.until(() => next.member('reader'));
				await cluster.sleep(100);
				reply = next.request('reader', 'ask', '', { timeoutMs: 2_000 }).then((message) => message.text(), String);
			});
			expect(log).toEqual([...numbers(12), 'dead', 'join', 'restart', 'request']);
			expect(await reply).toBe('answer');
		}));
});

it('the last replies precede a restart that was too quick for a death', () =>
	runCluster({}, async (cluster) => {
		const { sender, reader } = await startFour(cluster, 'a link');
		sender.handle('ask', () => cluster.sleep(100).then(() => 'answer'));
		const reply = reader.request('sender', 'ask').then((message) => message.text(), String);
		await cluster.sleep(10);
		const log = logOf(reader);
		const endDelay = delayData(cluster);
		await whilePaused(cluster, async () => {
			await cluster.sleep(110);
			await sender.close();
			endDelay();
			await cluster.restart('sender');
		});
		expect([await reply, log]).toEqual(['answer', ['restart']]);
	}));

it('a flood delays a death by only a few turns', () =>
	runCluster({}, async (cluster) => {
		const names = ['reader', 'victim', 'c', 'd', 'e', 'f', 'g', 'h'];
		for (const name of names) await cluster.start({ name, streams: name !== 'reader' });
		await cluster.sleep(10_000);
		cluster.busy('reader', { turnMs: 100 });
		const isDead = (): boolean => cluster.node('reader').member('victim')?.state === 'dead';
		for (let ms = 0; ms < 3_000 && !isDead(); ms += 10) {
			if (ms === 1_000) cluster.kill('victim');
			for (const name of names.slice(2)) void cluster.node(name).send('reader', 'line', 'x'.repeat(1_000));
			await cluster.sleep(10);
		}
		expect(isDead()).toBe(true);
	}));

describe('a leave', () => {
	it('follows the messages that a stalled member has not acknowledged in time', () =>
		runCluster({}, async (cluster) => {
			const sender = await cluster.start({ name: 'sender', leaveTimeoutMs: 50 });
			const [reader] = await Promise.all(['reader', 'c'].map((name) => cluster.start({ name })));
			await cluster.sleep(6_000);
			await sender.send('reader', 'warm-up');
			const log = logOf(reader!);
			cluster.link('sender', 'reader', { delayMs: 1_500, oneWay: true });
			await whilePaused(cluster, async () => {
				void sender.send('reader', 'line', { line: 0 });
				await Promise.all([sender.leave(), cluster.sleep(1_000)]);
			});
			expect(log).toEqual([0, 'leave']);
		}));

	it('counts on a busy member as soon as that has acknowledged it', () =>
		runCluster({}, async (cluster) => {
			const { sender, reader } = await startFour(cluster, 'a link');
			cluster.busy('reader', { turnMs: 100 });
			await cluster.sleep(1_000);
			expect(await sender.leave()).toMatchObject({ told: 3 });
			expect(reader.member('sender')?.state).toBe('left');
		}));
});

it('the requests of a member that was wrongly declared dead run once, and get their replies', () =>
	runCluster({}, async (cluster) => {
		const { sender, reader } = await startFour(cluster, 'packets');
		const runs: number[] = [];
		reader.handle('ask', (message) => runs.push(message.json()));
		const others = ['reader', 'c', 'd'];
		cluster.partition(others, 'sender', { oneWay: true });
		const letOut = cluster.partition('sender', others, { oneWay: true });
		await cluster.until(() => reader.member('sender')?.state === 'dead');
		letOut();
		const replies = Promise.all(numbers(3).map((each) => sender.request('reader', 'ask', each)));
		await cluster.sleep(300);
		cluster.heal();
		await replies;
		expect(runs).toEqual(numbers(3));
	}));
