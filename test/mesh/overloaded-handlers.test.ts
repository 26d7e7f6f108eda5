// An overloaded handler keeps answering in time, and a load that only looks like an overload gets no refusal.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { createMetrics } from '../../src/serve/metrics/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { errorOf, KEY, never, PATIENT, withOwners } from '../support/key-owners.ts';

const TIMEOUT_MS = 2_000;
/** The time in which each of the handlers finishes one call. */
const CALL_MS = 40;

interface Scene {
	readonly cluster: TestCluster;
	readonly owner: Mesh;
	readonly callers: readonly [Mesh, Mesh];
	/** The numbers of the requests that the handler has started. */
	readonly started: number[];
	sleep(ms: number): Promise<void>;
	block(ms: number): void;
	/** Runs one call at a time, each for `ms`. */
	queue(ms: number): Promise<void>;
	/** The outcome is `reply`, or the code of the error. */
	ask(timeoutMs?: number): Promise<string>;
	/** Asks at intervals for so long. */
	flow(gapMs: number, ms: number, timeoutMs?: number): Promise<Promise<string>[]>;
}

type Work = (scene: Scene, number: number) => unknown;

/** The owner has all keys. */
function withOwner(work: Work, test: (scene: Scene) => Promise<unknown>, streams = true): Promise<void> {
	return runCluster({ onWarning: () => undefined }, async (cluster) => {
		let sleep!: Scene['sleep'];
		const owner = await cluster.start({ name: 'owner', streams }, (_, tools) => (sleep = tools.sleep));
		const start = (name: string): Promise<Mesh> => cluster.start({ name, streams, weight: 0 });
		const callers = [await start('a'), await start('b')] as const;
		await cluster.sleep(2_000);
		let [line, count] = [Promise.resolve(), 0];
		const scene: Scene = {
			cluster,
			owner,
			callers,
			started: [],
			sleep,
			block: (ms) => (cluster as SimCluster).process('owner').loop.block(ms),
			queue: (ms) => (line = line.then(() => sleep(ms))),
			ask: (timeoutMs = TIMEOUT_MS) =>
				outcomeOf(callers[count % 2]!.requestByKey('key', 'work', count++, { timeoutMs })),
			async flow(gapMs, ms, timeoutMs) {
				const outcomes: Promise<string>[] = [];
				for (const end = cluster.now + ms; cluster.now < end; await cluster.sleep(gapMs))
					outcomes.push(scene.ask(timeoutMs));
				return outcomes;
			},
		};
		owner.handle('work', (message) => {
			scene.started.push(message.json() as number);
			return work(scene, message.json() as number);
		});
		await test(scene);
	});
}

function outcomeOf(reply: Promise<unknown>): Promise<string> {
	return reply.then(() => 'reply').catch(({ code }) => code);
}

async function countOf(outcomes: Promise<string>[], wanted: string): Promise<number> {
	return (await Promise.all(outcomes)).filter((outcome) => outcome === wanted).length;
}

const HANDLERS = {
	blocks: ({ block }) => block(CALL_MS),
	'computes after a timer': ({ sleep, block }) => sleep(3).then(() => block(CALL_MS)),
	'computes after a resolved promise': ({ block }) => Promise.resolve().then(() => block(CALL_MS)),
	'waits for a pool': ({ queue }) => queue(CALL_MS),
} satisfies Record<string, Work>;

describe.each(Object.entries(HANDLERS))('at four times its capacity, a handler that %s', (_, work) => {
	it.each([true, false])('serves 85 %% of it in order, refuses the rest, and recovers; with TCP: %s', (streams) =>
		withOwner(
			work,
			async ({ cluster, owner, flow, started }) => {
				const early = await flow(CALL_MS / 4, 14_000);
				const late = await flow(CALL_MS / 4, 8_000);
				const ending = await flow(2 * CALL_MS, 1_000);
				const after = await flow(2 * CALL_MS, 2_000);
				const outcomes = await Promise.all([...early, ...late, ...ending, ...after]);
				expect((await countOf(late, 'reply')) * CALL_MS).toBeGreaterThan(0.85 * 8_000);
				expect(await countOf(late, 'MESH_NO_ANSWER')).toBe(0);
				expect(await countOf(after, 'reply')).toBe(after.length);
				expect(started.filter((number) => outcomes[number] === 'MESH_BUSY')).toEqual([]);
				const ofOneCaller = started.filter((number) => number % 2 === 0);
				expect(ofOneCaller).toEqual(ofOneCaller.toSorted((a, b) => a - b));
				expect(cluster.nodes.map(({ members }) => members.length)).toEqual([3, 3, 3]);
				const refused = owner.status.messages?.refused;
				expect(refused).toBeGreaterThanOrEqual(outcomes.filter((outcome) => outcome === 'MESH_BUSY').length);
				expect(await createMetrics(owner.status).page()).toContain(`\ngossip_requests_refused_total ${refused}\n`);
			},
			streams,
		),
	);
});

it('one caller, who withdraws each request just before the handler would find it expired, gets its replies', () =>
	withOwner(HANDLERS.blocks, async ({ cluster, callers: [caller] }) => {
		cluster.link('a', 'owner', { delayMs: 20 });
		const outcomes: Promise<string>[] = [];
		for (; outcomes.length < 500; await cluster.sleep(CALL_MS / 2))
			outcomes.push(outcomeOf(caller.request('owner', 'work', 0, { timeoutMs: TIMEOUT_MS })));
		expect(await countOf(outcomes.slice(200), 'MESH_NO_ANSWER')).toBe(0);
	}));

it('bursts that fit into the timeout get no refusal after a peak', () =>
	withOwner(HANDLERS.blocks, async ({ cluster, flow }) => {
		void (await flow(CALL_MS / 4, 10_000));
		const outcomes: Promise<string>[] = [];
		for (let burst = 0; burst < 4; burst++) {
			await cluster.sleep(1_600);
			outcomes.push(...(await flow(1, 30)));
		}
		expect(await countOf(outcomes, 'reply')).toBe(outcomes.length);
	}));

it('requestByKey does not report a refusal if a crashed owner may have run the request', () =>
	withOwners({ handler: never }, async ({ cluster, caller, route: [owner, successor, third] }) => {
		for (const from of [caller, cluster.node(third)])
			for (let i = 0; i < 2_100; i++) from.request(successor, 'get', '', PATIENT).catch(() => undefined);
		await cluster.sleep(1_000);
		const call = errorOf(caller.requestByKey(KEY, 'get', '', PATIENT));
		await cluster.sleep(100);
		cluster.kill(owner);
		expect(await call).toMatchObject({ code: 'MESH_NO_ANSWER', member: owner });
	}));

it('requestByKey does not take a refused request to another member', () =>
	withOwner(HANDLERS['waits for a pool'], async ({ cluster, callers: [caller], flow }) => {
		void (await flow(CALL_MS / 4, 4_000));
		const runs: string[] = [];
		await cluster.start({ name: 'other' }, (mesh) => mesh.handle('work', (message) => void runs.push(message.text())));
		await cluster.sleep(500);
		const keys = Array.from({ length: 20 }, (_, i) => `${i}`).filter((key) => caller.route(key)[0].name === 'owner');
		const outcomes = keys.map((key) => outcomeOf(caller.requestByKey(key, 'work', 0, { timeoutMs: TIMEOUT_MS })));
		expect(await countOf(outcomes, 'MESH_BUSY')).toBeGreaterThan(2);
		expect(runs).toEqual([]);
	}));

describe('an expired request does not start', () => {
	it('behind messages', () =>
		withOwner(HANDLERS.blocks, async ({ cluster, owner, callers: [caller], started, block }) => {
			owner.subscribe('news', () => block(100));
			for (let number = 0; number < 10; number++) {
				void caller.send('owner', 'news');
				void outcomeOf(caller.request('owner', 'work', number, { timeoutMs: 500 }));
			}
			await cluster.sleep(3_000);
			expect(started).toEqual([0, 1, 2]);
		}));

	it('if it has spent part of its time in the queue of its caller', () =>
		withOwner(HANDLERS.blocks, async ({ cluster, owner, callers: [caller], started, block }) => {
			owner.subscribe('news', () => block(150));
			void caller.send('owner', 'news');
			void outcomeOf(caller.request('owner', 'work', 0, { timeoutMs: 300 }));
			void outcomeOf(caller.request('owner', 'work', 1, { timeoutMs: 600 }));
			(cluster as SimCluster).process('a').loop.block(200);
			await cluster.sleep(3_000);
			expect(started).toEqual([1]);
		}));
});

it('a handler that computes does not hold up the cheap topic of another caller', () =>
	withOwner(
		({ sleep, block }) => sleep(1_000).then(() => block(100)),
		async ({ cluster, owner, callers: [heavy, light] }) => {
			owner.handle('cheap', () => 'reply');
			const burst = (count: number): Promise<unknown> =>
				Promise.all(Array.from({ length: count }, () => heavy.request('owner', 'work', 0)));
			await burst(14);
			const paced = burst(12);
			await cluster.sleep(20);
			const askedAt = cluster.now;
			await light.request('owner', 'cheap');
			expect(cluster.now - askedAt).toBeLessThan(20);
			await paced;
		},
	));

it('calls that hang do not keep a limit in force', () => {
	let hangs = false;
	return withOwner(
		({ queue }, number) => (!hangs ? queue(CALL_MS) : number < 1_700 && new Promise(() => undefined)),
		async ({ flow }) => {
			void (await flow(CALL_MS / 4, 14_000));
			hangs = true;
			void (await flow(CALL_MS / 4, 5_000));
			const later = await flow(CALL_MS, 1_000);
			expect(await countOf(later, 'reply')).toBe(later.length);
		},
	);
});

describe('no call fails', () => {
	it.each<[string, Work, gapMs: number, ms: number]>([
		['in a burst that a pool works off just in time', HANDLERS['waits for a pool'], 2, 100],
		['in a burst that a blocking handler works off just in time', HANDLERS.blocks, 2, 98],
		[
			'with a fallback just before the timeout',
			({ queue, sleep }) => Promise.race([queue(100), sleep(1_900)]),
			10,
			6_000,
		],
		['with many slow calls', ({ sleep }) => sleep(1_800), 4, 4_000],
	])('%s', (_, work, gapMs, ms) =>
		withOwner(work, async ({ flow }) => {
			const outcomes = await flow(gapMs, ms);
			expect(await countOf(outcomes, 'reply')).toBe(outcomes.length);
		}),
	);
});

describe('timeouts without a queue cause no refusal of a call that is in time', () => {
	it.each<[string, (number: number) => number]>([
		['long polls', (number) => (number * 3_571) % 10_000],
		['a service that is slow for a while', (number) => (number < 200 ? 2_800 : 1_200)],
		['calls that hang for a while', (number) => (number < 500 ? 8_000 : 20)],
	])('%s', (_, msOf) =>
		withOwner(
			({ sleep }, number) => sleep(msOf(number)),
			async ({ flow }) => {
				const possible = (await flow(20, 16_000)).filter((_, number) => msOf(number) < 0.95 * TIMEOUT_MS);
				expect(await countOf(possible, 'reply')).toBe(possible.length);
			},
		),
	);
});
