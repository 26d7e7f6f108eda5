// A backlog for callbacks that block the process: the node still answers probes, and makes all calls in order.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import type { NodeOptions, TestCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { simulated, startNodes } from '../support/simulated.ts';
import { chatOn } from '../support/socket-io/chats.ts';
import { namesOf } from '../support/socket-io/packages.ts';

const CALL_MS = 200;
const NUMBERS = Array.from({ length: 25 }, (_, i) => i);

interface Stage {
	readonly cluster: TestCluster;
	readonly slow: Mesh;
	readonly other: Mesh;
	/** Records its argument in `calls`, and blocks the slow node. */
	work(value: unknown): void;
	readonly calls: unknown[];
}

function withSlowNode(test: (stage: Stage) => unknown, options: Omit<NodeOptions, 'name'> = {}): () => Promise<void> {
	return simulated(
		async (cluster) => {
			const [slow, other] = await startNodes(cluster, ['slow', 'other', 'third'], options);
			await slow.setTags({ role: 'slow' });
			await cluster.sleep(1_500);
			const calls: unknown[] = [];
			const work = (value: unknown): void => {
				calls.push(value);
				block(cluster, 'slow');
			};
			await test({ cluster, slow, other, work, calls });
		},
		{ onWarning() {} },
	);
}

function block(cluster: TestCluster, name: string): void {
	(cluster as SimCluster).process(name).loop.block(CALL_MS);
}

function sendAll({ slow, other, work }: Stage): void {
	slow.subscribe('work', (message) => work(message.json()));
	for (const i of NUMBERS) void other.publish('work', i);
}

function requestAll({ slow, other, work }: Stage): void {
	slow.handle('work', (message) => work(message.json()));
	for (const i of NUMBERS) void other.request('slow', 'work', i, { timeoutMs: 30_000 }).catch(() => undefined);
}

function changeTags({ slow, work }: Stage): void {
	slow.on('update', ({ tags }) => work(Number(tags.load)));
	for (const i of NUMBERS) void slow.setTags({ load: `${i}` }).catch(() => undefined);
}

function ownAll({ slow, work }: Stage): void {
	for (const i of NUMBERS) slow.group({ role: 'slow' }).own(i, () => work(i));
}

function scheduleAll({ slow, work }: Stage): void {
	for (const i of NUMBERS) slow.group({ role: 'slow' }).schedule(i, 20_000, () => work(i));
}

function addEntries({ slow, other, work }: Stage): void {
	slow.registry('r').on('change', ({ key }) => work(Number(key)));
	for (const i of NUMBERS) other.registry('r').add(`${i}`);
}

it.each<[string, (stage: Stage) => void, Omit<NodeOptions, 'name'>?]>([
	['a subscriber', sendAll],
	['a handler', requestAll],
	['a subscriber in a Serf cluster', sendAll, { compat: 'serf' }],
	['a handler in a Serf cluster', requestAll, { compat: 'serf' }],
	['a listener of members', changeTags],
	['a listener of a registry', addEntries],
	['jobs', ownAll],
	['schedules', scheduleAll],
])('a backlog for %s causes no suspicion', (_, load, options) =>
	withSlowNode(async (stage) => {
		const { cluster, other, calls } = stage;
		const suspects: string[] = [];
		other.on('suspect', ({ name }) => suspects.push(name));
		load(stage);
		await cluster.until(() => calls.length >= NUMBERS.length);
		await cluster.sleep(NUMBERS.length * CALL_MS);
		// Serf does not keep the order of messages.
		if (options?.compat) calls.sort((a, b) => Number(a) - Number(b));
		expect({ suspects, calls }).toEqual({ suspects: [], calls: NUMBERS });
	}, options)(),
);

describe('while events wait for a slow listener', () => {
	it(
		'a new listener or stream gets only later events',
		withSlowNode(async (stage) => {
			const { slow } = stage;
			changeTags(stage);
			const seen: unknown[] = [];
			slow.on('update', ({ tags }) => seen.push(tags.load));
			const stream = slow.events();
			await slow.setTags({ load: 'last' });
			await slow.close();
			for await (const event of stream) if (event.type === 'update') seen.push(event.member.tags.load);
			expect(seen).toEqual(['last', 'last']);
		}),
	);

	it(
		'each change of the ring has its rebalance, which starts from the ring of the previous one',
		withSlowNode(async ({ slow, work, calls }) => {
			const weightIn = (ring: Mesh['ring']): unknown => ring.shares().find(({ member }) => member === 'slow')?.weight;
			slow.on('rebalance', (ring, before) => work([before, ring].map(weightIn).join()));
			await Promise.all([2, 3, 2, 1].map((weight) => slow.setWeight(weight)));
			await slow.ready();
			expect(calls).toEqual(['1,2', '2,3', '3,2', '2,1']);
		}),
	);

	it.each<[string, (mesh: Mesh) => Promise<unknown>]>([
		['ready', (mesh) => mesh.ready()],
		['join', (mesh) => mesh.join(['other'])],
		['leave', (mesh) => mesh.leave()],
		['close', (mesh) => mesh.close()],
	])('%s resolves after them', (_, call) =>
		withSlowNode(async (stage) => {
			changeTags(stage);
			await call(stage.slow);
			expect(stage.calls).toEqual(NUMBERS);
		})(),
	);

	it(
		'a request of Socket.IO waits for a server that has restarted meanwhile',
		withSlowNode(async (stage) => {
			const { cluster, slow, other, calls } = stage;
			const [{ io }] = await Promise.all([chatOn(slow), chatOn(other)]);
			changeTags(stage);
			await chatOn(await cluster.restart('other'));
			await cluster.until(() => slow.status.events.after(0).events.some(({ type }) => type === 'restart'));
			await cluster.until(() => calls.length === NUMBERS.length - 3);
			cluster.pause('other');
			const sockets = io.fetchSockets();
			await cluster.sleep(8 * CALL_MS);
			cluster.resume('other');
			expect(namesOf(await sockets)).toEqual(['other', 'slow']);
		}),
	);

	it(
		'at most 1,024 wait',
		withSlowNode(async ({ slow, work, calls }) => {
			slow.on('update', work);
			for (let i = 0; i < 1_030; i++) void slow.setTags({ load: `${i}` }).catch(() => undefined);
			expect(calls).toHaveLength(6);
		}),
	);
});

describe('while jobs wait for their start', () => {
	it(
		'one that is stopped ends at once, and is never called',
		withSlowNode(async (stage) => {
			const { cluster, slow, work, calls } = stage;
			ownAll(stage);
			const stop = slow.group({ role: 'slow' }).own('last', () => work('last'));
			await cluster.until(() => calls.length > 0);
			stop();
			await cluster.until(() => calls.length > 2);
			expect(slow.status.jobs).toHaveLength(NUMBERS.length);
			await cluster.sleep(NUMBERS.length * CALL_MS);
			expect(calls).toEqual(NUMBERS);
		}),
	);

	it.each(['leave', 'close'] as const)('%s still calls each scheduled run that has been announced', (method) =>
		withSlowNode(async (stage) => {
			const { cluster, slow, calls } = stage;
			scheduleAll(stage);
			await cluster.until(() => calls.length > 0);
			await slow[method]();
			expect(calls).toEqual(NUMBERS);
		})(),
	);
});
