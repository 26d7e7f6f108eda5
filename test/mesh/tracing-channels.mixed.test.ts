// The tracing channels of messages and runs: their events, their headers, and that they change nothing else.

import { AsyncLocalStorage } from 'node:async_hooks';
import { describe, expect, it } from 'vitest';
import type { Mesh, TraceContexts } from '../../src/mesh/index.ts';
import { createAdapter } from '../../src/socket-io/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { slowIt } from '../support/slow.ts';
import { createServer } from '../support/socket-io/packages.ts';
import { followHeaders, onTrace } from '../support/traces.ts';

const EVENTS = ['start', 'end', 'error', 'asyncStart', 'asyncEnd'] as const;

/** Resolves to the codes of the warnings. */
async function withPair(test: (a: Mesh, b: Mesh, cluster: TestCluster) => Promise<void>): Promise<string[]> {
	const warnings: string[] = [];
	await runCluster({ onWarning: ({ code }) => warnings.push(code) }, async (cluster) => {
		const [a, b] = [await cluster.start({ name: 'a' }), await cluster.start({ name: 'b' })];
		await Promise.all([a, b].map((mesh) => mesh.ready({ members: 2 })));
		await test(a, b, cluster);
	});
	return warnings;
}

function eventsOf(name: keyof TraceContexts): string[] {
	const events: string[] = [];
	for (const event of EVENTS) onTrace(name, event, () => events.push(event));
	return events;
}

const fail = (): never => {
	throw new Error('no');
};

describe('tracing channels', () => {
	it.each([
		['returns', () => 1, 'start end asyncStart asyncEnd'],
		['resolves', async () => 1, 'start end asyncStart asyncEnd'],
		['throws', fail, 'start error end asyncStart asyncEnd'],
		['rejects', async () => fail(), 'start end error asyncStart asyncEnd'],
	])('publish each event once for a handler that %s', async (_, handler, expected) => {
		await withPair(async (a, b) => {
			const [sent, received] = [eventsOf('longbow-mesh:send'), eventsOf('longbow-mesh:receive')];
			b.handle('ask', handler);
			const [result] = await Promise.allSettled([a.request('b', 'ask')]);
			expect(result.status).toBe(expected.includes('error') ? 'rejected' : 'fulfilled');
			expect(received.join(' ')).toBe(expected);
			expect(sent.join(' ')).toBe(expected.replace('error end', 'end error'));
		});
	});

	it('carry the headers of each method to each recipient, including the sender', () =>
		withPair(async (a, b) => {
			const received = followHeaders(({ method, to }) => ({ sent: `${method} ${to}` }));
			for (const mesh of [a, b]) {
				mesh.subscribe('note', () => undefined);
				mesh.handle('ask', () => undefined);
			}
			await a.publish('note');
			await a.send(b.self, 'note');
			await a.request(b.self, 'ask');
			await a.query('ask');
			expect(received.map(({ node, headers }) => `${node}: ${headers.sent}`).sort()).toEqual([
				'a: publish undefined',
				'a: query undefined',
				'b: publish undefined',
				'b: query undefined',
				'b: request b',
				'b: send b',
			]);
		}));

	it('carry the headers of the first message to a member that has restarted', () =>
		withPair(async (a, _, cluster) => {
			const received = followHeaders(() => ({ id: '1' }));
			await a.send('b', 'note');
			cluster.kill('b');
			const b = await cluster.restart('b');
			b.subscribe('note', () => undefined);
			await b.ready({ members: 2 });
			await b.send('a', 'note');
			await cluster.sleep(2_000);
			await a.send('b', 'note');
			expect(received).toMatchObject([{ node: 'b', headers: { id: '1' } }]);
		}));

	it('drop a header that is too large with one warning, and deliver the largest message', async () => {
		const warnings = await withPair(async (a, b) => {
			const fits = 'x'.repeat(500);
			const received = followHeaders(() => ({ large: 'x'.repeat(600), fits }));
			const topic = 't'.repeat(128);
			b.handle(topic, ({ bytes }) => bytes.length);
			for (const length of [0, 8 * 2 ** 20])
				expect((await a.request('b', topic, new Uint8Array(length))).json()).toBe(length);
			expect(received.map(({ headers }) => headers)).toEqual([{ fits }, { fits }]);
		});
		expect(warnings).toEqual(['MESH_HEADERS_DROPPED']);
	});

	it('name the topic of a lost message with headers', () =>
		withPair(async (a, _, cluster) => {
			followHeaders(() => ({ id: '1' }));
			cluster.partition('a', 'b');
			await a.send('b', 'evict');
			expect(a.status.messages?.lastLoss).toMatchObject({ topic: 'evict' });
		}));

	it('end a publish when it is queued, and do not expose its receipt', () =>
		withPair(async (a) => {
			const ended: unknown[] = [];
			onTrace('longbow-mesh:send', 'asyncEnd', ({ result }) => ended.push(result));
			const receipt = a.publish('note');
			expect(ended).toEqual([undefined]);
			expect(await receipt).toEqual({ told: 1, of: 1 });
		}));

	it('run a lazy query that a subscriber returns only once', () =>
		withPair(async (a, b) => {
			eventsOf('longbow-mesh:receive');
			let runs = 0;
			// biome-ignore lint/suspicious/noThenProperty: query builders return such objects.
			b.subscribe('note', () => ({ then: (resolve: (runs: number) => void) => resolve(++runs) }));
			await a.publish('note');
			expect(runs).toBe(1);
		}));

	it.each([
		['handler', (mesh: Mesh, leave: () => Promise<void>) => mesh.handle('stop', leave) && mesh.request('a', 'stop')],
		['job', (mesh: Mesh, leave: () => Promise<void>) => mesh.own('stop', leave)],
	])('let a %s await leave without a delay', (_, start) =>
		runCluster({}, async (cluster) => {
			for (const name of ['longbow-mesh:receive', 'longbow-mesh:run'] as const) eventsOf(name);
			const mesh = await cluster.start({ name: 'a' });
			let tookMs: number | undefined;
			const leave = async (): Promise<void> => {
				const { now } = cluster;
				await mesh.leave();
				tookMs = cluster.now - now;
			};
			void Promise.allSettled([start(mesh, leave)]);
			await cluster.until(() => tookMs !== undefined);
			expect(tookMs).toBeLessThan(500);
		}),
	);

	it('publish each event that a starting Socket.IO server has held in the async context of its caller', () =>
		withPair(async (_a, _b, cluster) => {
			const io = createServer({ adapter: createAdapter(await cluster.start({ name: 'c' })) }).sockets;
			const storage = new AsyncLocalStorage<string>();
			const callers: (string | undefined)[] = [];
			onTrace('longbow-mesh:send', 'start', ({ method }) => method === 'publish' && callers.push(storage.getStore()));
			for (const caller of ['first', 'second']) storage.run(caller, () => io.emit(caller));
			expect(callers).toEqual([]);
			await cluster.sleep(2_000);
			storage.disable();
			expect(callers.slice(-2)).toEqual(['first', 'second']);
		}));

	it('publish the runs of jobs and schedules, which get their usual arguments', () =>
		runCluster({}, async (cluster) => {
			const runs: TraceContexts['longbow-mesh:run'][] = [];
			onTrace('longbow-mesh:run', 'asyncEnd', (trace) => runs.push(trace));
			const mesh = await cluster.start({ name: 'a' });
			mesh.own(Uint8Array.of(1, 255), (...given) => given);
			mesh.schedule('report', 10_000, ({ dueAt }) => dueAt);
			await cluster.until(() => runs.length === 2);
			const [job, schedule] = runs;
			expect(job).toMatchObject({ node: 'a', method: 'own', key: '01ff', dueAt: undefined, result: [job!.signal] });
			expect(schedule).toMatchObject({ method: 'schedule', key: 'report', dueAt: schedule!.result });
			expect(schedule!.dueAt).toBeInstanceOf(Date);
		}));
});

describe('status.messages.topics', () => {
	it('counts messages, requests, their time and errors on both sides', () =>
		withPair(async (a, b, cluster) => {
			b.subscribe('note', (message) => (message.text() === 'throw' ? fail() : Promise.reject(new Error('no'))));
			b.handle('ask', (message) => (message.text() === 'throw' ? fail() : cluster.sleep(300)));
			await Promise.all([a.publish('note', 'throw'), a.send('b', 'note')]);
			await Promise.allSettled([a.request('b', 'ask'), a.request('b', 'ask', 'throw'), a.request('c', 'ask')]);
			expect(a.status.messages?.topics?.busiest).toMatchObject([
				{ topic: 'note', sent: 2, received: 0, errors: 0 },
				{ topic: 'ask', requests: 3, handled: 0, errors: 2, requestMs: expect.closeTo(300, -2) },
			]);
			expect(b.status.messages?.topics).toMatchObject({
				total: { errors: 3 },
				busiest: [
					{ topic: 'note', sent: 0, received: 2, errors: 2 },
					{ topic: 'ask', requests: 0, handled: 2, errors: 1 },
				],
			});
		}));

	it('counts a request that times out or is aborted once', () =>
		withPair(async (a, b, cluster) => {
			b.handle('ask', () => cluster.sleep(2_000));
			const abort = new AbortController();
			const requests = [{ timeoutMs: 1_000 }, { signal: abort.signal }].map((each) => a.request('b', 'ask', '', each));
			abort.abort();
			await Promise.allSettled([...requests, cluster.sleep(3_000)]);
			expect(a.status.messages?.topics?.total).toMatchObject({ requests: 2, errors: 2 });
		}));

	slowIt('stays bounded with 10,000 topics', () =>
		withPair(async (a, b) => {
			b.subscribe('*', () => undefined);
			await Promise.all(Array.from({ length: 10_100 }, (_, i) => a.publish(i % 101 ? `room:${i}` : 'busy')));
			const { total, busiest } = b.status.messages!.topics!;
			expect([total.received, busiest.length]).toEqual([10_100, 256]);
			expect(busiest.find(({ topic }) => topic === 'busy')?.received).toBe(100);
		}),
	);
});
