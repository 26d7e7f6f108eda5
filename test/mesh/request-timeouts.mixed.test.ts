// Lasting refusals and timeouts reach the log, the status, the doctor and the headline; failures, bursts and long polls do not.

import { describe, expect, it } from 'vitest';
import { MeshError } from '../../src/mesh/api/errors.ts';
import type { Mesh } from '../../src/mesh/index.ts';
import { TIMEOUT_WATCHES_MAX } from '../../src/mesh/messages/request-timeouts.ts';
import { whyDocument } from '../../src/status/index.ts';
import { type NodeOptions, runCluster, type TestCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { doctor, headline } from '../support/conditions.ts';
import { casesOfSuite, slowIt } from '../support/slow.ts';

const ADVICE = 'the handler faster, or add members; see docs/troubleshooting.md#a-member-is-overloaded';

interface Scene {
	readonly cluster: TestCluster;
	readonly caller: Mesh;
	/** The texts of `MESH_TOPIC_SLOW`. */
	readonly warnings: string[];
	/** Makes `perSecond` calls a second for so long, and does not wait for their results. */
	repeat(perSecond: number, seconds: number, call: (count: number) => unknown): Promise<void>;
	/** Sends a request for `price` to the owner. Its handler does what `how` says. */
	ask(how: 'queue' | 'reply' | 'throw' | 'hang', timeoutMs?: number): Promise<unknown>;
}

/** The owner works off 20 queued calls a second. It gets all keys, and the other members handle the same topics. */
function withScene(test: (scene: Scene) => Promise<unknown>, options: Omit<NodeOptions, 'name'> = {}): Promise<void> {
	const warnings: string[] = [];
	return runCluster(
		{ onWarning: ({ code, message }) => code === 'MESH_TOPIC_SLOW' && warnings.push(message) },
		async (cluster) => {
			for (const name of ['caller', 'owner', 'other']) {
				await cluster.start({ ...options, name, weight: name === 'owner' ? 1 : 0 }, (mesh, { sleep }) => {
					let queue = Promise.resolve();
					mesh.handle('*', (message) => {
						const how = message.text();
						if (how === 'throw') throw new Error('no such product');
						if (how === 'queue') queue = queue.then(() => sleep(50));
						return how === 'queue' ? queue : sleep({ hang: 40_000, late: 6_000 }[how] ?? 0);
					});
				});
			}
			const caller = cluster.node('caller');
			await caller.ready({ members: 3 });
			await cluster.sleep(2_000);
			await test({
				cluster,
				caller,
				warnings,
				ask: (how, timeoutMs) => caller.request('owner', 'price', how, { timeoutMs }).catch(() => undefined),
				async repeat(perSecond, seconds, call) {
					for (let count = 0; count < perSecond * seconds; count++) {
						Promise.resolve(call(count)).catch(() => undefined);
						await cluster.sleep(1_000 / perSecond);
					}
				},
			});
		},
	);
}

function reported({ status }: Mesh): string[] | undefined {
	return status.messages?.timeouts?.map(({ member, topic }) => `${member} ${topic}`);
}

/** Aborts in simulated time, with the reason of `AbortSignal.timeout` or of `abort()`. */
function abortedAfter(cluster: TestCluster, ms: number, name: 'TimeoutError' | 'AbortError'): AbortSignal {
	const controller = new AbortController();
	void cluster.sleep(ms).then(() => controller.abort(new DOMException('aborted', name)));
	return controller.signal;
}

it('names an overloaded owner and its topic once in the log, and in the doctor and the headline while it lasts', () =>
	withScene(async ({ cluster, caller, warnings, repeat }) => {
		await repeat(40, 30, (count) => caller.requestByKey(`${count}`, 'price', 'queue'));
		expect(warnings).toEqual([`owner is overloaded, and refuses requests for "price"; make ${ADVICE}`]);
		const { refused } = caller.status.messages!.timeouts![0]!;
		expect(refused).toBe(cluster.node('owner').status.messages?.refused);
		const cause = `handler of price on owner has refused ${refused} requests`;
		expect(headline(caller)).toBe(
			`All 3 are alive, but owner is overloaded. The ${cause} (last at TIME). Make ${ADVICE}.`,
		);
		expect(await doctor(caller, 'messages')).toMatchObject({
			result: 'warn',
			text: expect.stringContaining(cause),
			try: [`make ${ADVICE}`],
		});
		expect(whyDocument(caller.status, 'owner')?.likely.text).toContain(cause);
		await cluster.sleep(25_000);
		expect(caller.status.messages).not.toHaveProperty('timeouts');
		expect(headline(caller)).toMatch(/^All 3 members are alive\./);
		expect(await doctor(caller, 'messages')).toMatchObject({ result: 'pass' });
		expect(warnings).toHaveLength(1);
	}));

it('begins a report 15 s after the first timeout, and keeps it through a short break', () =>
	withScene(async ({ caller, warnings, repeat, ask }) => {
		await repeat(5, 15.8, () => ask('hang', 1_000));
		expect(warnings).toEqual([]);
		await repeat(5, 0.4, () => ask('hang', 1_000));
		expect(warnings).toEqual([
			'most requests to owner for "price" time out, although it is alive; check what the handler waits for; see docs/troubleshooting.md#requests-time-out',
		]);
		const [first] = caller.status.messages!.timeouts!;
		expect(first!.at - first!.since).toBeCloseTo(15_000, -2);
		for (let breaks = 0; breaks < 2; breaks++) {
			await repeat(5, 10, () => ask('reply'));
			await repeat(5, 10, () => ask('hang', 1_000));
		}
		expect(caller.status.messages?.timeouts).toMatchObject([{ since: first!.since }]);
		expect(warnings).toHaveLength(1);
	}));

describe('reports the timeouts of', () => {
	it('requests to the node itself', () =>
		withScene(async ({ caller, repeat }) => {
			await repeat(2, 22, () => caller.request('caller', 'price', 'hang'));
			expect(reported(caller)).toEqual(['caller price']);
		}));

	it('requests by key that are repeated at a successor', () =>
		withScene(async ({ cluster, caller, repeat }) => {
			await cluster.node('other').setWeight(1);
			const load = repeat(10, 25, (count) => caller.requestByKey(`${count}`, 'price', 'hang'));
			await cluster.sleep(2_000);
			cluster.vanish('owner');
			await load;
			expect(reported(caller)).toEqual(['other price']);
		}));

	it('a handler that computes, whose member acknowledges requests only after their timeout', () =>
		withScene(async ({ cluster, caller, repeat }) => {
			const { loop } = (cluster as SimCluster).process('owner');
			cluster.node('owner').handle('render', () => loop.block(50));
			await repeat(80, 25, () => caller.request('owner', 'render', undefined, { timeoutMs: 1_000 }));
			expect(reported(caller)).toEqual(['owner render']);
		}));

	it('a query, for each member', () =>
		withScene(async ({ caller, repeat }) => {
			await repeat(2, 22, () => caller.query('price', 'hang', { to: ['owner', 'other'] }));
			expect(reported(caller)).toEqual(['owner price', 'other price']);
			expect(headline(caller)).toMatch(/requests to 2 members time out\. .* from owner in time/);
		}));

	it('calls that AbortSignal.timeout ends', () =>
		withScene(async ({ cluster, caller, repeat }) => {
			const signal = (): AbortSignal => abortedAfter(cluster, 1_000, 'TimeoutError');
			await repeat(5, 18, () => caller.requestByKey('key', 'price', 'hang', { signal: signal() }));
			expect(reported(caller)).toEqual(['owner price']);
		}));

	slowIt('a handler that is full, and rejects most requests with MESH_BUSY', () =>
		withScene(async ({ caller, repeat }) => {
			let rejected = 0;
			await repeat(150, 16, () => caller.request('owner', 'price', 'queue').catch(() => undefined));
			await repeat(80, 30, () =>
				caller.request('owner', 'price', 'queue').catch((error) => {
					if (error instanceof MeshError && error.code === 'MESH_BUSY') rejected++;
				}),
			);
			expect(rejected).toBeGreaterThan(40 * 30);
			expect(reported(caller)).toEqual(['owner price']);
		}),
	);

	it('one topic among very many that time out once', () =>
		withScene(async ({ caller, repeat, ask }) => {
			const flood = repeat(60, 25, (count) => caller.request('owner', `room:${count}`, 'hang', { timeoutMs: 1_000 }));
			await Promise.all([flood, repeat(5, 25, (count) => count > 30 && ask('hang', 1_000))]);
			expect(reported(caller)).toEqual(['owner price']);
		}));

	slowIt('a limited number of topics, whose warnings come at a limited rate', () =>
		withScene(async ({ caller, warnings, repeat }) => {
			const topics = Array.from({ length: TIMEOUT_WATCHES_MAX + 10 }, (_, i) => `room:${i}`);
			const askAll = (): unknown => Promise.allSettled(topics.map((topic) => caller.request('owner', topic, 'late')));
			await repeat(1, 22, askAll);
			expect(reported(caller)).toHaveLength(TIMEOUT_WATCHES_MAX);
			expect(warnings).toHaveLength(8);
			await repeat(1, 10, askAll);
			expect(new Set(warnings).size).toBe(16);
		}),
	);
});

it('reports a loss of messages beside the timeouts', () =>
	withScene(async ({ cluster, caller, repeat, ask }) => {
		cluster.vanish('other');
		void caller.send('other', 'evict');
		await repeat(2, 22, () => ask('hang'));
		const { text } = (await doctor(caller, 'messages'))!;
		expect(text).toMatch(/^requests to owner time out: .*; messages were lost: messages of evict to other/);
	}));

type Case = readonly [title: string, act: (scene: Scene) => Promise<unknown>, options?: Omit<NodeOptions, 'name'>];

/** The owner stays alive or suspect through any fault of these tests. */
const PATIENT = { protocolPeriodMs: 10_000, ackTimeoutMs: 5_000, suspicionTimeoutMs: 60_000 };

/** Ordinary requests go on during the fault. */
function during(fault: (cluster: TestCluster, scene: Scene) => unknown): Case[1] {
	return (scene) => {
		const { cluster, repeat, ask } = scene;
		return Promise.all([repeat(4, 35, () => ask('queue')), cluster.sleep(1_000).then(() => fault(cluster, scene))]);
	};
}

async function pause(cluster: TestCluster, name: string, ms: number): Promise<void> {
	cluster.pause(name);
	await cluster.sleep(ms);
	cluster.resume(name);
}

async function rollOut(cluster: TestCluster): Promise<void> {
	for (const name of ['owner', 'other', 'owner']) {
		await cluster.node(name).leave();
		await cluster.restart(name);
		await cluster.sleep(5_000);
	}
}

function burst({ ask }: Scene, count: number, ...call: Parameters<Scene['ask']>): Promise<unknown> {
	return Promise.all(Array.from({ length: count }, () => ask(...call)));
}

async function pollInLoop({ cluster, ask }: Scene, timeoutMs: number): Promise<void> {
	for (const end = cluster.now + 30_000; cluster.now < end;) await ask('hang', timeoutMs);
}

const HARMLESS: readonly Case[] = [
	['a long pause of a member that stays alive', during((cluster) => pause(cluster, 'owner', 28_000)), PATIENT],
	['a burst', during((_, scene) => burst(scene, 150, 'queue'))],
	['a loop of long polls', (scene) => pollInLoop(scene, 2_000)],
	['timeouts among more replies', ({ repeat, ask }) => repeat(5, 25, (i) => ask(i % 5 < 2 ? 'hang' : 'reply'))],
	['timeouts among more errors', ({ repeat, ask }) => repeat(5, 25, (i) => ask(i % 5 < 2 ? 'hang' : 'throw'))],
	[
		'calls that their caller aborts',
		({ cluster, caller, repeat }) =>
			repeat(5, 20, () =>
				caller.request('owner', 'price', 'hang', { signal: abortedAfter(cluster, 1_000, 'AbortError') }),
			),
	],
	[
		'a topic of the library',
		({ caller, repeat }) => repeat(2, 25, () => caller.request('owner', 'longbow-mesh/counters/api', 'hang')),
	],
	['a crash', during((cluster) => cluster.kill('owner'))],
	['a lost host', during((cluster) => cluster.vanish('owner')), PATIENT],
	['a pause', during((cluster) => pause(cluster, 'owner', 8_000))],
	['a pause of the caller', during((cluster) => pause(cluster, 'caller', 20_000)), PATIENT],
	['a cut', during((cluster) => cluster.partition('caller', 'owner'))],
	...(['caller', 'owner'] as const).map(
		(from): Case => [
			`a cut of what the ${from} sends, while the owner publishes`,
			during((cluster, { repeat }) => {
				cluster.partition(from, from === 'caller' ? 'owner' : 'caller', { oneWay: true });
				return repeat(10, 30, () => cluster.node('owner').publish('news'));
			}),
		],
	),
	['a Serf member whose handler throws', ({ repeat, ask }) => repeat(2, 25, () => ask('throw')), { compat: 'serf' }],
	['a rollout', during(rollOut)],
	['a burst every 20 s', during((_, scene) => scene.repeat(1 / 20, 40, () => burst(scene, 150, 'queue')))],
	['40 long polls every 10 s', during((_, scene) => scene.repeat(1 / 10, 40, () => burst(scene, 40, 'hang', 1_000)))],
	['ten long polls of 30 s', (scene) => Promise.all(Array.from({ length: 10 }, () => pollInLoop(scene, 29_000)))],
	['one long poll of 30 s in each 3 s', ({ repeat, ask }) => repeat(1 / 3, 60, () => ask('hang', 30_000))],
	['very short timeouts', ({ repeat, ask }) => repeat(10, 25, () => ask('hang', 20))],
];

it.for(casesOfSuite(HARMLESS, 7))('does not report %s', ([, act, options]) =>
	withScene(async (scene) => {
		await act(scene);
		await scene.cluster.sleep(10_000);
		expect(scene.caller.status.messages?.topics?.total.errors).toBeGreaterThan(0);
		expect(scene.warnings).toEqual([]);
	}, options),
);
