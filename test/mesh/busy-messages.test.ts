// Messages and requests while an event loop is busy or stalls.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { startNodes } from '../support/simulated.ts';

const TURN_MS = 200;
const LARGE = new Uint8Array(50_000);

const loopOf = (cluster: TestCluster, name: string) => (cluster as SimCluster).process(name).loop;

/** Starts a and b, which reply to `get`. With `hasLink`, a large request opens a link. */
async function startPair(cluster: TestCluster, hasLink: boolean): Promise<[Mesh, Mesh]> {
	const [a, b] = await startNodes(cluster, ['a', 'b']);
	for (const mesh of [a, b]) mesh.handle('get', () => 'ok');
	await a.request('b', 'get', hasLink ? LARGE : undefined);
	await cluster.sleep(1_000);
	return [a, b];
}

describe.each([
	['packets', false],
	['a link', true],
])('over %s', (_, hasLink) => {
	it('a busy process delivers a message before the work of that turn', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startPair(cluster, hasLink);
			const order: string[] = [];
			a.subscribe('t', (message) => order.push(message.text()));
			cluster.busy('a', { turnMs: TURN_MS });
			await cluster.sleep(1);
			void b.send('a', 't', 'small');
			await cluster.sleep(5);
			if (hasLink) void b.send('a', 't', 'large'.padEnd(10_000));
			await cluster.sleep(5);
			loopOf(cluster, 'a').run('io', () => order.push('application'));
			await cluster.until(() => order.includes('application'));
			expect(order.map((text) => text.trim())).toEqual(['small', ...(hasLink ? ['large'] : []), 'application']);
		}));

	it('replies that alternate with messages take few turns, and each caller continues before the next message', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startPair(cluster, hasLink);
			const order: string[] = [];
			b.handle('count', (message) => void b.send('a', 'before', message.json()));
			a.subscribe('before', (message) => order.push(`message ${message.text()}`));
			cluster.busy('a', { turnMs: TURN_MS });
			const startedAt = cluster.now;
			const call = async (number: number): Promise<void> => {
				await a.request('b', 'count', number);
				for (let depth = 0; depth < 20; depth++) await undefined;
				order.push(`caller ${number}`);
			};
			const numbers = Array.from({ length: 100 }, (_, number) => number);
			await Promise.all(numbers.map(call));
			expect(order).toEqual(numbers.flatMap((number) => [`message ${number}`, `caller ${number}`]));
			expect(cluster.now - startedAt).toBeLessThan(10 * TURN_MS);
		}));

	it.each([
		['request', (a: Mesh) => a.request('b', 'get', 1, { timeoutMs: 250 }).then((reply) => reply.text()), 'ok'],
		['send', (a: Mesh) => a.send('b', 't', 1, { timeoutMs: 250 }).then(({ told }) => told), 1],
		['publish', (a: Mesh) => a.publish('t', 1, { timeoutMs: 250 }).then(({ told }) => told), 1],
	])('%s gets the response that has arrived during a stall of its caller', (_, call, expected) =>
		runCluster({ network: { delayMs: 2 } }, async (cluster) => {
			const [a] = await startPair(cluster, hasLink);
			const result = call(a);
			await cluster.sleep(1);
			cluster.pause('a');
			await cluster.sleep(400);
			cluster.resume('a');
			expect(await result).toBe(expected);
		}),
	);
});

it('a busy process responds to the first packet of a turn at once, and to the others with one packet', () =>
	runCluster({}, async (cluster) => {
		const [a, b] = await startPair(cluster, false);
		cluster.busy('a', { turnMs: TURN_MS });
		const { packetsSent } = a.status.counters.traffic.user;
		const replies: Promise<unknown>[] = [];
		for (let count = 0; count < 4; count++) {
			await cluster.sleep(5);
			replies.push(b.request('a', 'get'));
		}
		await Promise.all(replies);
		expect(a.status.counters.traffic.user.packetsSent - packetsSent).toBe(2);
	}));

it('handlers that need a tenth of the time keep up in a busy process', () =>
	runCluster({}, async (cluster) => {
		const [a, b] = await startPair(cluster, true);
		b.handle('work', () => loopOf(cluster, 'b').block(1));
		cluster.busy('b', { turnMs: TURN_MS });
		const calls: Promise<unknown>[] = [];
		for (let count = 0; count < 1_000; count++) {
			calls.push(a.request('b', 'work', undefined, { timeoutMs: 5 * TURN_MS }).catch(String));
			await cluster.sleep(10);
		}
		expect((await Promise.all(calls)).filter((result) => typeof result === 'string')).toEqual([]);
	}));

it('a rare message that is not awaited is acknowledged at once, and a frequent one with the next tick', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startPair(cluster, true);
		const queuedAfter = async (pauseMs: number): Promise<number | undefined> => {
			await cluster.sleep(pauseMs);
			void a.send('b', 't');
			await cluster.sleep(10);
			return a.status.sizes.queuedMessages;
		};
		expect([await queuedAfter(100), await queuedAfter(0), await queuedAfter(100)]).toEqual([0, 1, 0]);
	}));

it('a process that has not answered an open connection gets no further one, and one retransmission a second', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startNodes(cluster, ['a', 'b'], { protocolPeriodMs: 60_000, ackTimeoutMs: 30_000 });
		await a.send('b', 't');
		const sent = (): number[] => [a.status.counters.streamsOpened, a.status.counters.traffic.user.packetsSent];
		cluster.pause('b');
		const receipt = a.send('b', 't');
		await cluster.until(() => a.status.sizes.links === 1);
		const [streams, packets] = sent() as [number, number];
		await cluster.sleep(3_500);
		expect(sent()).toEqual([streams, packets + 3]);
		cluster.resume('b');
		expect(await receipt).toMatchObject({ told: 1 });
	}));
