// The options `to` and `timeoutMs` of publish and send.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { converged, startNodes } from '../support/simulated.ts';

interface Setup extends Readonly<Record<'a' | 'b' | 'c' | 'd', Mesh>> {
	readonly cluster: TestCluster;
	/** The name of a node for each message that it has received. */
	readonly received: string[];
	readonly warnings: string[];
}

/** Runs a test on four nodes that subscribe to `t`. The role of `b` and `c` is `web`. */
function withNodes(test: (setup: Setup) => unknown): Promise<void> {
	const [received, warnings]: [string[], string[]] = [[], []];
	return runCluster({ onWarning: ({ message }) => warnings.push(message) }, async (cluster) => {
		const start = (name: string, role: string): Promise<Mesh> =>
			cluster.start({ name, tags: { role } }, (mesh) => mesh.subscribe('t', () => received.push(name)));
		const [a, b] = [await start('a', 'api'), await start('b', 'web')];
		const [c, d] = [await start('c', 'web'), await start('d', 'api')];
		await converged(cluster);
		await test({ a, b, c, d, cluster, received, warnings });
	});
}

type Recipients = Iterable<string | Mesh['self']> | ReturnType<Mesh['group']>;

describe('publish with to', () => {
	it.each<[string, (a: Mesh) => Recipients, string, number, number]>([
		['one name', () => 'b', 'b', 1, 1],
		['names and members, each once', (a) => ['b', a.member('d')!, 'd'], 'bd', 2, 2],
		['a list with this node', () => new Set(['a', 'b']), 'ab', 1, 1],
		['only this node', () => ['a'], 'a', 0, 0],
		['an empty list', () => [], '', 0, 0],
		['a list with an unknown name', () => ['b', 'typo'], 'b', 1, 2],
		['a group', (a) => a.group({ role: 'web' }), 'bc', 2, 2],
		['a group with this node', (a) => a.group({ role: 'api' }), 'ad', 1, 1],
		['an empty group', (a) => a.group({ role: 'none' }), '', 0, 0],
		[
			'a proxy of a group',
			(a) => new Proxy(a.group({ role: 'web' }), { get: (to, key) => Reflect.get(to, key) }),
			'bc',
			2,
			2,
		],
		['the mesh', (a) => a, 'abcd', 3, 3],
	])('reaches %s', (_, to, names, told, of) =>
		withNodes(async ({ a, cluster, received }) => {
			expect(await a.publish('t', 1, { to: to(a) })).toEqual({ told, of });
			await cluster.sleep(1_000);
			expect(received.sort().join('')).toBe(names);
		}),
	);

	it('opens no channel to the other members', () =>
		withNodes(async ({ a, d }) => {
			await a.publish('t', 1, { to: ['b', 'c'] });
			expect(a.status.messages?.members.map(({ name }) => name)).toEqual(['b', 'c']);
			expect(d.status.messages).toBeUndefined();
		}));

	it('keeps the order with the other messages of its sender', () =>
		withNodes(async ({ a, b }) => {
			const order: string[] = [];
			b.subscribe('t', (message) => order.push(message.text()));
			await Promise.all([a.publish('t', 1), a.publish('t', 2, { to: 'b' }), a.send('b', 't', 3), a.publish('t', 4)]);
			expect(order).toEqual(['1', '2', '3', '4']);
		}));

	it('does not depend on the member objects that a group has handed out', () =>
		withNodes(async ({ a }) => {
			const web = a.group({ role: 'web' });
			for (const member of web.members) Object.assign(member, { name: 'edited' });
			expect(await a.publish('t', 1, { to: web })).toEqual({ told: 2, of: 2 });
		}));

	it.each<[string, (a: Mesh) => Recipients, number]>([
		['its name', () => ['b', 'c'], 1],
		['its group', (a) => a.group({ role: 'web' }), 1],
		['other names', () => ['b', 'd'], 0],
		['another group', (a) => a.group({ role: 'api' }), 0],
	])('counts a message to %s as missed by a dead member only if it was meant', (_, to, missed) =>
		withNodes(async ({ a, c, cluster }) => {
			cluster.pause('c');
			await cluster.until(() => a.member('c')?.state === 'dead');
			await a.publish('t', 1, { to: to(a) });
			cluster.resume('c');
			await converged(cluster);
			await cluster.sleep(1_000);
			expect(c.status.messages?.missed ?? 0).toBe(missed);
		}),
	);

	it.each([0, 1_500])('counts only its groups and its absence for a dead member, beside %i other groups', (others) =>
		withNodes(async ({ a, c, cluster, warnings }) => {
			const toWeb = (topic: string): unknown => a.publish(topic, 1, { to: a.group({ role: 'web' }) });
			cluster.kill('d');
			await cluster.until(() => a.member('d')?.state === 'dead');
			await toWeb('before');
			cluster.pause('c');
			await cluster.until(() => a.member('c')?.state === 'dead');
			for (let i = 0; i < 2; i++) await toWeb('during');
			for (let i = 0; i < others; i++) await a.publish('other', 1, { to: a.group({ customer: `${i}` }) });
			cluster.resume('c');
			await cluster.sleep(3_000);
			expect(c.status.messages?.missed).toBe(2);
			expect(warnings.filter((text) => text.includes('during'))).not.toEqual([]);
		}),
	);

	it('counts the messages to a group for a member that returns after it was forgotten', () =>
		runCluster({ onWarning: () => undefined }, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b'], { tags: { role: 'web' }, tombstoneMs: 1_000 });
			let events = 0;
			b.on('missed', () => events++);
			cluster.pause('b');
			await cluster.until(() => a.member('b') === undefined);
			await a.publish('t', 1, { to: a.group({ role: 'web' }) });
			cluster.resume('b');
			await cluster.until(() => b.status.messages?.missed === 1 && events > 0);
		}));

	it('rejects what is no member, and sends nothing', () =>
		withNodes(async ({ a, cluster, received }) => {
			await expect(a.publish('t', 1, { to: ['b', 7 as never] })).rejects.toThrow('publish: 7 is not a member');
			await expect(a.publish('t', 1, { to: [['b']] as never })).rejects.toThrow('pass a flat list');
			await cluster.sleep(1_000);
			expect(received).toEqual([]);
		}));

	it('counts only its recipients after the node has closed', () =>
		withNodes(async ({ a }) => {
			await a.close();
			expect(await a.publish('t', 1, { to: ['a', 'b'] })).toEqual({ told: 0, of: 1 });
		}));

	it('is rejected in a Serf cluster', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a', 'b'], { compat: 'serf' });
			await expect(a.publish('t', 1, { to: 'b' })).rejects.toThrow("with compat: 'serf' every event goes to all");
			expect(await a.publish('t', 1, { timeoutMs: 100 })).toEqual({ of: 1 });
		}));
});

describe('timeoutMs', () => {
	it.each<[string, (a: Mesh) => Promise<unknown>, object]>([
		['publish', (a) => a.publish('t', 1, { timeoutMs: 100 }), { told: 2, of: 3 }],
		['publish with to', (a) => a.publish('t', 1, { to: ['b', 'c'], timeoutMs: 100 }), { told: 1, of: 2 }],
		['send', (a) => a.send('c', 't', 1, { timeoutMs: 100 }), { told: 0, of: 1 }],
	])('resolves %s with the acknowledgements so far, and the message still arrives', (_, call, receipt) =>
		withNodes(async ({ a, cluster, received }) => {
			cluster.pause('c');
			const began = cluster.now;
			expect(await call(a)).toEqual(receipt);
			expect(cluster.now - began).toBeCloseTo(100);
			cluster.resume('c');
			await cluster.until(() => received.includes('c'));
		}),
	);

	it('does not delay a message that all have acknowledged', () =>
		withNodes(async ({ a, cluster }) => {
			const began = cluster.now;
			expect(await a.publish('t', 1, { timeoutMs: 60_000 })).toEqual({ told: 3, of: 3 });
			expect(cluster.now - began).toBeLessThan(100);
		}));

	it.each([0, -1, Number.NaN, 2 ** 31, 'soon'])('rejects %s', (timeoutMs) =>
		withNodes(async ({ a }) => {
			await expect(a.publish('t', 1, { timeoutMs } as never)).rejects.toThrow(RangeError);
			await expect(a.send('b', 't', 1, { timeoutMs } as never)).rejects.toThrow(RangeError);
		}),
	);
});

describe('the place of the options', () => {
	it('may hold what map and forEach pass', () =>
		withNodes(async ({ a, cluster, received, warnings }) => {
			await Promise.all(['x', 'y'].map(a.publish.bind(a, 't')));
			await Promise.all(['x', 'y'].map(a.send.bind(a, 'b', 't')));
			new Set([{ to: 'ada', text: 'hi' }]).forEach(a.publish.bind(a, 't'));
			await cluster.sleep(1_000);
			expect([received.length, warnings]).toEqual([14, []]);
		}));

	it('causes a warning for the value of an option', () =>
		withNodes(async ({ a, b, warnings }) => {
			const { signal } = new AbortController();
			b.handle('t', () => 1);
			await a.publish('t', 1, a.group({ role: 'web' }) as never);
			await a.query('t', 1, new Set(['b']) as never);
			await a.send('b', 't', 1, signal as never);
			await a.request('b', 't', 1, signal as never);
			expect(warnings).toEqual([
				'publish: a list or group in place of the options is ignored; pass { to }',
				'query: a list or group in place of the options is ignored; pass { to }',
				'send: a signal in place of the options is ignored; pass { timeoutMs }',
				'request: a signal in place of the options is ignored; pass { signal }',
			]);
		}));

	it('causes a warning for an unknown option', () =>
		withNodes(async ({ a, warnings }) => {
			await a.publish('t', 1, { timeout: 100 } as never);
			await a.send('b', 't', 1, { to: 'c' } as never);
			expect(warnings).toEqual([
				'publish: unknown option "timeout" is ignored; did you mean timeoutMs?',
				'send: unknown option "to" is ignored; the options are timeoutMs',
			]);
		}));
});
