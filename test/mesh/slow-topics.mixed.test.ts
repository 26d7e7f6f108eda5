// Subscribers and handlers that are slow or hang: their topic slows down its senders, and costs other topics nothing.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';
import { casesOfSuite } from '../support/slow.ts';

const MIB = 1_048_576;
/** Two of these fill a topic, and 16 reach its memory limit. */
const LARGEST = new Uint8Array(8 * MIB);
const range = (length: number): number[] => Array.from({ length }, (_, i) => i);
const never = (): Promise<never> => new Promise(() => undefined);

interface Scene {
	readonly cluster: TestCluster;
	readonly a: Mesh;
	readonly b: Mesh;
	readonly c: Mesh;
	/** The codes of the warnings so far. */
	readonly warnings: Set<string>;
	/** Sends as many messages from `a` as fill the topic `row` of `b`. */
	fill(): Promise<unknown>;
	/** The time until the promise resolves. */
	msOf(promise: Promise<unknown>): Promise<number>;
}

function inScene(test: (scene: Scene) => Promise<void>): Promise<void> {
	const warnings = new Set<string>();
	return runCluster({ onWarning: ({ code }) => warnings.add(code) }, async (cluster) => {
		const [a, b, c] = await startNodes(cluster, ['a', 'b', 'c']);
		const fill = () => Promise.all(range(1_024).map(() => a.send('b', 'row')));
		const msOf = async (promise: Promise<unknown>): Promise<number> => {
			const began = cluster.now;
			await promise;
			return cluster.now - began;
		};
		await test({ cluster, a, b, c, warnings, fill, msOf });
	});
}

describe('a full topic', () => {
	it('is slow in the status from its warning until its calls have finished', () =>
		inScene(async ({ cluster, a, b, fill }) => {
			const finished = cluster.sleep(8_000);
			b.subscribe('row', () => finished);
			await fill();
			void a.send('b', 'row');
			await cluster.sleep(500);
			expect(b.status.messages?.slowTopics).toEqual([]);
			await cluster.sleep(2_000);
			expect(b.status.messages?.slowTopics).toEqual([{ topic: 'row', running: 1_024 }]);
			await cluster.sleep(6_000);
			expect(b.status.messages?.slowTopics).toEqual([]);
		}));

	it('slows down a sender that awaits, which loses nothing to a batch', () =>
		inScene(async ({ cluster, a, b, warnings }) => {
			const batches: number[] = [];
			let written: Promise<void> | undefined;
			b.subscribe('row', () => {
				if (written === undefined) batches.push(0);
				batches[batches.length - 1]!++;
				written ??= cluster.sleep(10_000).then(() => (written = undefined));
				return written;
			});
			for (const row of range(1_100)) await a.send('b', 'row', row);
			expect([batches, [...warnings]]).toEqual([[1_024, 76], ['MESH_TOPIC_SLOW']]);
		}));

	it.each([
		['row', 'a message', (a: Mesh) => a.send('b', 'evict')],
		['row', 'a request', (a: Mesh) => a.request('b', 'row')],
		['*', 'a message', (a: Mesh) => a.send('b', 'evict')],
	])('with a subscriber of %s delays %s of the same sender by 1 s, in order', (topic, _, sendOther) =>
		inScene(async ({ a, b, warnings, fill, msOf }) => {
			const order: string[] = [];
			b.subscribe(topic, (message) => order.push(message.topic) && never());
			b.subscribe('evict', () => order.push('other'));
			b.handle('row', () => order.push('other'));
			await fill();
			void a.send('b', 'row');
			expect(await msOf(sendOther(a))).toBeCloseTo(1_000, -2.5);
			expect([order.indexOf('other'), [...warnings]]).toEqual([1_025, ['MESH_TOPIC_SLOW']]);
		}),
	);

	it('does not delay other senders, and leaves later messages waiting', () =>
		inScene(async ({ cluster, a, b, c, fill, msOf }) => {
			let rows = 0;
			b.subscribe('row', () => ++rows && never());
			b.handle('count', () => rows);
			await fill();
			for (const topic of ['row', 'evict', 'row']) void a.send('b', topic);
			expect(await msOf(Promise.all([c.send('b', 'evict'), c.request('b', 'count')]))).toBeLessThan(50);
			await cluster.sleep(5_000);
			expect(rows).toBe(1_025);
		}));

	it('lets a sender take part while another keeps it above its limit', () =>
		inScene(async ({ a, b, c, fill, msOf }) => {
			b.subscribe('row', never);
			await fill();
			await Promise.all([a.send('b', 'row'), a.send('b', 'evict')]);
			for (const _ of range(2)) expect(await msOf(c.send('b', 'row'))).toBeCloseTo(1_000, -2.5);
		}));

	it('lets messages pass once no call has finished for 30 s', () =>
		inScene(async ({ a, b, fill, msOf }) => {
			b.subscribe('row', never);
			await fill();
			expect(await msOf(a.send('b', 'row'))).toBeCloseTo(30_000, -2.5);
			expect(await msOf(a.send('b', 'row'))).toBeLessThan(50);
		}));

	it('lets messages pass when its last subscriber is removed', () =>
		inScene(async ({ cluster, a, b, fill, msOf }) => {
			const remove = b.subscribe('row', never);
			await fill();
			void cluster.sleep(2_000).then(remove);
			expect(await msOf(a.send('b', 'row'))).toBeCloseTo(2_000, -2.5);
		}));

	it('lets messages pass when they have filled the queue of their sender', () =>
		inScene(async ({ a, b, fill, msOf }) => {
			b.subscribe('row', never);
			await fill();
			const receipts = Promise.all(range(3).map(() => a.send('b', 'row', LARGEST)));
			expect(await msOf(receipts)).toBeLessThan(500);
			expect((await receipts).map(({ told }) => told)).toEqual([1, 1, 0]);
		}));
});

describe.each(casesOfSuite(['a topic at its memory limit'], 0))('%s', () => {
	/** Each message is followed by one of another topic, so that it waits for 1 s at most. */
	async function sendBeside({ a }: Scene, count: number): Promise<number[]> {
		const told: number[] = [];
		for (const _ of range(count))
			told.push((await Promise.all([a.send('b', 'row', LARGEST), a.send('b', 'evict')]))[0].told);
		return told;
	}

	it('loses no message of a sender that awaits each, if calls take 29 s', () =>
		inScene(async (scene) => {
			scene.b.subscribe('row', () => scene.cluster.sleep(29_000));
			expect(await sendBeside(scene, 18)).toEqual(range(18).map(() => 1));
		}));

	it('drops a flood if its calls hang, but not the message of another sender, and recovers', () =>
		inScene(async (scene) => {
			const { cluster, a, b, c, warnings, msOf } = scene;
			const missed: unknown[] = [];
			const hung = cluster.sleep(25_000);
			b.on('missed', ({ from }) => missed.push(from));
			b.subscribe('row', () => hung);
			await sendBeside(scene, 16);
			const receipts = Promise.all(['row', 'row', 'evict', 'row'].map((topic) => a.send('b', topic)));
			expect(await msOf(receipts)).toBeLessThan(1_200);
			expect((await receipts).map(({ told }) => told)).toEqual([0, 0, 1, 0]);
			expect(b.status.messages?.stalledTopics).toMatchObject([{ topic: 'row', running: 16, dropped: 3 }]);
			expect(await c.send('b', 'row')).toEqual({ told: 1, of: 1 });
			expect([missed, b.status.messages?.stalledTopics]).toEqual([['a'], []]);
			expect(warnings).toContain('MESH_TOPIC_STALLED');
		}));

	it('takes the bursts of many senders in turn while its calls finish', () =>
		inScene(async ({ cluster, a, b, c }) => {
			const senders = [
				a,
				c,
				...(await startNodes(
					cluster,
					range(8).map((i) => `sender-${i}`),
				)),
			];
			let [queue, running, peak] = [Promise.resolve(), 0, 0];
			b.subscribe('row', () => {
				peak = Math.max(peak, ++running);
				queue = queue.then(() => cluster.sleep(500)).then(() => void running--);
				return queue;
			});
			const data = new Uint8Array(3 * MIB);
			const burst = (mesh: Mesh) => [...range(5).map(() => mesh.send('b', 'row', data)), mesh.send('b', 'evict')];
			const receipts = await Promise.all(senders.flatMap(burst));
			expect([receipts.filter(({ told }) => told === 0), peak]).toEqual([[], 43]);
		}));
});

it('a full handler is stalled only if none of its calls finishes', () =>
	inScene(async ({ cluster, a, b }) => {
		const hung = cluster.sleep(6_000);
		b.handle('get', () => hung);
		const running = range(2).map(() => a.request('b', 'get', LARGEST, { timeoutMs: 10_000 }));
		await cluster.sleep(1_000);
		await expect(a.request('b', 'get')).rejects.toMatchObject({ code: 'MESH_BUSY' });
		expect(b.status.messages?.stalledTopics).toEqual([]);
		await cluster.sleep(4_000);
		await expect(a.request('b', 'get')).rejects.toThrow('too many calls of the handler of "get" have not finished');
		expect(b.status.messages?.stalledTopics).toMatchObject([{ topic: 'get', running: 2, dropped: 1 }]);
		await Promise.all(running);
		expect(b.status.messages?.stalledTopics).toEqual([]);
	}));

it.each(casesOfSuite([2_200], 0))(
	'%i Serf events reach a subscriber that hangs, and cost other topics nothing',
	(count) =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b'], { compat: 'serf' });
			let [rows, evictions] = [0, 0];
			b.subscribe('row', () => ++rows && never());
			b.subscribe('evict', () => evictions++);
			for (const i of range(count)) await a.publish(i % 100 === 0 ? 'evict' : 'row', i);
			await cluster.sleep(5_000);
			expect([rows + evictions, evictions]).toEqual([count, count / 100]);
		}),
);
