// Registries on simulated clusters: the API, what membership events do to entries, repairs and limits.

import { describe, expect, it, onTestFinished } from 'vitest';
import { metricsText } from '../../src/exports/metrics.ts';
import type { Mesh, Registry, RegistryChange } from '../../src/mesh/index.ts';
import { REGISTRY_LIMITS } from '../../src/mesh/registries/protocol.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';
import { slowIt } from '../support/slow.ts';

const values = (registry: Registry, key = 'k'): unknown[] =>
	registry
		.get(key)
		.map(({ value }) => value)
		.sort();

/** Starts a node with a ready registry for each name. */
async function open<const Names extends readonly string[]>(cluster: TestCluster, names: Names) {
	const registries = (await startNodes(cluster, names)).map((mesh: Mesh) => mesh.registry('online'));
	await Promise.all(registries.map((registry) => registry.ready()));
	return registries as { [I in keyof Names]: Registry };
}

/** Collects the changes as text, such as `k +new -old`. */
function changesOf(registry: Registry): string[] {
	const changes: string[] = [];
	const text = ({ key, added, removed }: RegistryChange): string =>
		[key, ...added.map(({ value }) => `+${value}`), ...removed.map(({ value }) => `-${value}`)].join(' ');
	registry.on('change', (change) => changes.push(text(change)));
	return changes;
}

function withWarnings(test: (cluster: TestCluster, warnings: string[]) => unknown): Promise<unknown> {
	const warnings: string[] = [];
	const onWarning = ({ node, code, message }: Record<'node' | 'code' | 'message', string>): void =>
		void (/REGISTRY|LISTENER/.test(code) && warnings.push(`${node} ${code}: ${message}`));
	return runCluster({ onWarning }, (cluster) => test(cluster, warnings));
}

describe('entries', () => {
	it('are listed by their owner at once, and with equal ids by all members', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await open(cluster, ['a', 'b']);
			const changes = [changesOf(a), changesOf(b)];
			const entry = a.add('k', 'tab');
			a.add('k', 'tab');
			b.add('__proto__');
			const [{ id } = { id: '' }] = a.get('k');
			expect([values(a), changes[0]]).toEqual([['tab', 'tab'], []]);
			entry.update('away');
			entry.update('away');
			await cluster.sleep(10);
			expect(b.get('k')).toContainEqual({ id, member: 'a', key: 'k', value: 'away' });
			expect([a.keys().sort(), a.members('k'), values(a, '__proto__')]).toEqual([
				['__proto__', 'k'],
				['a'],
				[undefined],
			]);
			entry.remove();
			entry.remove();
			entry.update('gone');
			await cluster.sleep(10);
			for (const each of changes)
				expect(each.filter((text) => text.startsWith('k'))).toEqual(['k +tab', 'k +tab', 'k +away -tab', 'k -away']);
			expect(new Set([...b.get('k'), ...b.get('__proto__')].map((each) => each.id).concat(id)).size).toBe(3);
		}));

	it('are copies of their values, with any characters', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await open(cluster, ['a', 'b']);
			const [key, value] = ['\n\ud800"é', { text: '\n\u2028', at: new Date(0) }];
			a.add(key, value);
			value.text = 'changed';
			await cluster.sleep(10);
			for (const each of [a, b]) expect(values(each, key)).toEqual([{ text: '\n\u2028', at: value.at.toJSON() }]);
		}));

	it('reach no subscriber, and pass busy ones', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await open(cluster, ['a', 'b']);
			const topics = new Set<string>();
			cluster.node('b').subscribe('*', ({ topic }) => new Promise(() => topics.add(topic)));
			for (let i = 0; i < 1_500; i++) void cluster.node('a').publish('hung');
			a.add('k', 1);
			await cluster.sleep(100);
			expect([values(b), [...topics]]).toEqual([[1], ['hung']]);
		}));

	it('are not sent to a writer or to a member without the registry, which delay nobody', () =>
		runCluster({}, async (cluster) => {
			const [a, b, c] = await startNodes(cluster, ['a', 'b', 'c']);
			const [reader, writer] = [a.registry('online'), b.registry('online', { read: false })];
			writer.add('k', 'b');
			const start = cluster.now;
			await Promise.all([a.ready(), b.ready()]);
			expect([cluster.now - start < 200, reader.unsynced, writer.unsynced]).toEqual([true, [], []]);
			await cluster.sleep(500);
			const sent = { ...a.status.counters.traffic.user };
			reader.add('k', 'a');
			await cluster.sleep(10_000);
			expect([values(reader), values(writer), c.status.registries]).toEqual([['a', 'b'], ['b'], undefined]);
			expect(a.status.counters.traffic.user).toEqual(sent);
		}));

	it('cost nodes without registries no traffic', () =>
		runCluster({}, async (cluster) => {
			for (const { status } of await startNodes(cluster, ['a', 'b']))
				expect([status.counters.traffic.user.packetsSent, status.registries]).toEqual([0, undefined]);
		}));

	it('are complete when mesh.ready resolves, also while they change during a large snapshot', () =>
		runCluster({}, async (cluster) => {
			const [a] = await open(cluster, ['a']);
			const entries = Array.from({ length: 1_000 }, (_, i) => a.add(`k${i}`, 'x'.repeat(1_000)));
			const b = await cluster.start({ name: 'b' });
			const registry = b.registry('online');
			const sizes = new Set<number>();
			registry.on('change', () => sizes.add(b.status.registries![0]!.entries));
			for (let i = 0; registry.keys().length === 0; i++) {
				entries[(i * 37) % 1_000]!.update(i);
				await cluster.sleep(0.5);
			}
			await b.ready();
			for (const key of a.keys()) expect(registry.get(key)).toEqual(a.get(key));
			expect([...sizes]).toEqual([1_000]);
		}));
});

describe('faults', () => {
	it.each([
		['dead', (cluster: TestCluster) => cluster.kill('b')],
		['leave', (cluster: TestCluster) => cluster.node('b').leave()],
		['restart', (cluster: TestCluster) => cluster.restart('b')],
	] as const)('entries are removed before the listeners of %s run', (event, end) =>
		runCluster({}, async (cluster) => {
			const [a, b] = await open(cluster, ['a', 'b', 'c']);
			const changes = changesOf(a);
			for (const value of [1, 2]) b.add('k', value);
			await cluster.sleep(3_000);
			const listed = new Promise((resolve) => cluster.node('a').on(event, () => resolve(a.keys())));
			await end(cluster);
			expect([await listed, changes]).toEqual([[], ['k +1', 'k +2', 'k -1 -2']]);
		}),
	);

	it('the entries of a restarted process appear once, and stay', () =>
		runCluster({}, async (cluster) => {
			const [a] = await open(cluster, ['a', 'c']);
			const changes = changesOf(a);
			let starts = 0;
			await cluster.start({ name: 'b' }, (mesh) => mesh.registry('online').add('k', ++starts));
			await cluster.until(() => changes.length === 1);
			await cluster.restart('b');
			await cluster.sleep(5_000);
			expect(changes).toEqual(['k +1', 'k -1', 'k +2']);
		}));

	it('a suspect keeps its entries, and a dead member brings them back', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await open(cluster, ['a', 'b', 'c']);
			b.add('k', 1);
			await cluster.sleep(10);
			const heal = cluster.partition('b', ['a', 'c']);
			await cluster.until(() => cluster.node('a').member('b')?.state === 'suspect');
			expect(values(a)).toEqual([1]);
			await cluster.until(() => cluster.node('a').member('b')?.state === 'dead');
			expect([values(a), values(b)]).toEqual([[], [1]]);
			heal();
			await cluster.until(() => values(a).length === 1);
		}));

	slowIt('a broken link causes one warning, and its repair reports only the difference', () =>
		withWarnings(async (cluster, warnings) => {
			const [a, b] = await open(cluster, ['a', 'b', 'c', 'd']);
			const [, changed, removed] = ['same', 'old', 'removed'].map((value) => a.add('k', value));
			await cluster.sleep(100);
			const changes = changesOf(b);
			const heal = cluster.partition('a', 'b');
			changed!.update('new');
			removed!.remove();
			await cluster.sleep(34_000);
			expect([a.unsynced, cluster.node('a').status.registries![0]!.unsynced, warnings]).toEqual([['b'], ['b'], []]);
			const start = cluster.now;
			await a.ready();
			expect(cluster.now - start).toBeCloseTo(5_000, -2);
			await cluster.sleep(40_000);
			heal();
			await cluster.until(() => a.unsynced.length === 0);
			expect(changes).toEqual(['k +new -old -removed']);
			expect(warnings).toEqual([expect.stringMatching(/^a MESH_REGISTRY_UNSYNCED: .*"online" .* with b for 30 s/)]);
		}),
	);

	slowIt('a burst that overflows the send queue is repaired', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await open(cluster, ['a', 'b']);
			const entry = a.add('k');
			for (let i = 1; i <= 20; i++) entry.update([i, 'x'.repeat(2_000_000)]);
			expect(a.unsynced).toEqual(['b']);
			await cluster.until(() => a.unsynced.length === 0, { timeoutMs: 5_000 });
			expect(values(b)).toEqual([[20, expect.any(String)]]);
		}),
	);

	it('a failing listener is reported, and the others still run', () =>
		withWarnings(async (cluster, warnings) => {
			const [a] = await open(cluster, ['a']);
			a.on('change', () => Promise.reject(new Error('later')));
			a.on('change', () => JSON.parse('{'));
			const changes = changesOf(a);
			a.add('k', 1);
			const late = changesOf(a);
			await cluster.sleep(1);
			expect([changes, late, warnings.length]).toEqual([['k +1'], [], 2]);
		}));

	it('ready rejects when the node closes or the signal aborts, and handles keep working', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a', 'b']);
			cluster.pause('b');
			const registry = a.registry('online');
			const entry = registry.add('k');
			const abort = new AbortController();
			const waits = Promise.allSettled([a.ready({ signal: abort.signal }), registry.ready()]);
			await cluster.sleep(50);
			abort.abort('enough');
			await cluster.sleep(50);
			await a.close();
			expect(await waits).toMatchObject([{ reason: 'enough' }, { reason: { code: 'MESH_STOPPED' } }]);
			entry.remove();
			expect(registry.keys()).toEqual([]);
		}));
});

it('the metrics have four series, whatever the names and the number of registries', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startNodes(cluster, ['a', 'b']);
		const series = (): string[] => metricsText(a).match(/^gossip_registry.*/gm) ?? [];
		expect(series()).toEqual([]);
		for (const name of ['<b>"\n', '\x1b[2J', 'online']) a.registry(name).add('k', name.length);
		expect(series()).toEqual([
			'gossip_registry_entries 3',
			'gossip_registry_bytes 33',
			'gossip_registry_own_bytes_max 11',
			'gossip_registry_unsynced_members 1',
		]);
	}));

describe('limits and arguments', () => {
	it('a change beyond 2 MiB throws and changes nothing', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await open(cluster, ['a', 'b']);
			const large = a.add('large', 'é'.repeat(1_000_000));
			const entry = a.add('k', 1);
			const full = expect.objectContaining({ code: 'MESH_REGISTRY_FULL' });
			expect(() => entry.update('x'.repeat(100_000))).toThrow(full);
			expect(() => a.add('k', 'x'.repeat(100_000))).toThrow(full);
			large.remove();
			a.add('other', 'x'.repeat(100_000));
			await cluster.sleep(1_000);
			expect([values(a), values(b)]).toEqual([[1], [1]]);
			const status = { name: 'online', read: true, entries: 2, bytes: 100_027, unsynced: [] };
			expect(cluster.node('a').status.registries).toEqual([{ ...status, ownEntries: 2, ownBytes: 100_027 }]);
			expect(cluster.node('b').status.registries).toEqual([{ ...status, ownEntries: 0, ownBytes: 0 }]);
		}));

	it('a reader lists nothing of a member whose entries do not fit, until they do', () =>
		withWarnings(async (cluster, warnings) => {
			const { heldBytes } = REGISTRY_LIMITS;
			Object.assign(REGISTRY_LIMITS, { heldBytes: 10_000 });
			onTestFinished(() => void Object.assign(REGISTRY_LIMITS, { heldBytes }));
			const [a, b, c] = await startNodes(cluster, ['a', 'b', 'c']);
			const reader = a.registry('online');
			const first = b.registry('online', { read: false }).add('k', 'x'.repeat(6_000));
			await reader.ready();
			c.registry('online', { read: false }).add('k', 'x'.repeat(6_000));
			await cluster.sleep(1_000);
			expect([reader.members('k'), reader.unsynced]).toEqual([['b'], ['c']]);
			expect(warnings).toEqual([expect.stringMatching(/^a MESH_REGISTRY_FULL: .* no room for the entries of c/)]);
			// The snapshot is not sent again while it would not fit.
			await cluster.sleep(100_000);
			expect(warnings.filter((warning) => warning.includes('MESH_REGISTRY_FULL'))).toHaveLength(1);
			first.remove();
			await cluster.until(() => reader.unsynced.length === 0, { timeoutMs: 31_000 });
			expect(reader.members('k')).toEqual(['c']);
		}));

	it('invalid arguments throw with their value', () =>
		runCluster({}, async (cluster) => {
			const [mesh] = await startNodes(cluster, ['a']);
			const registry = mesh.registry('online');
			expect(mesh.registry('online', { read: true })).toBe(registry);
			const cases: [() => unknown, string][] = [
				[() => mesh.registry(7 as never), 'the name 7 is not a string'],
				[() => mesh.registry(''), 'is not 1 to 128 bytes long'],
				[() => mesh.registry('é'.repeat(65)), 'is not 1 to 128 bytes long'],
				[() => mesh.registry('x', { raed: false } as never), 'raed'],
				[() => mesh.registry('x', { read: 'no' } as never), "'no'"],
				[() => mesh.registry('x', null as never), 'null'],
				[() => mesh.registry('online', { read: false }), "'online' is open with read: true"],
				[() => registry.add(42 as never), 'add: the key 42 is not a string'],
				[() => registry.get(42 as never), 'get: the key 42 is not a string'],
				[() => registry.members(undefined as never), 'members: the key undefined is not a string'],
				[() => registry.add('k', new Set([1])), 'a value of type Set cannot be stored'],
				[() => registry.add('k', Buffer.alloc(1)), 'a value of type Uint8Array cannot be stored'],
				[() => registry.add('k', () => 1), 'a value of type Function cannot be stored'],
				[() => registry.add('k', 1n), 'BigInt'],
				[() => registry.on('changed' as never, () => 1), "'changed' is not change"],
				[() => registry.on('change', 1 as never), '1 is not a listener'],
			];
			for (const [call, text] of cases) expect(call).toThrow(text);
			expect([registry.keys(), mesh.status.registries?.length]).toEqual([[], 1]);
			for (let i = 1; i < REGISTRY_LIMITS.open; i++) mesh.registry(`r${i}`);
			expect(() => mesh.registry('more')).toThrow('exceeds the limit of 1024 registries');
		}));

	it.each([{ compat: 'serf' }, { extensions: false }] as const)('a registry is rejected with %j', (options) =>
		runCluster({}, async (cluster) => {
			const mesh = await cluster.start({ name: 'a', ...options });
			expect(() => mesh.registry('online')).toThrow(TypeError);
		}),
	);
});
