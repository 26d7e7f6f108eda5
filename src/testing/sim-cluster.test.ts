// The methods of `TestCluster`: starting nodes, process faults and network faults.

import { describe, expect, it } from 'vitest';
import { converged, startNodes } from '../../test/support/simulated.ts';
import type { DelegateHost } from '../mesh/index.ts';
import { type NodeProcess, runCluster, type TestCluster } from './index.ts';
import type { SimCluster } from './sim-cluster.ts';

/** Starts node `a` with a program that records the time every 100 ms. */
async function startTicker(cluster: TestCluster): Promise<readonly number[]> {
	const ticks: number[] = [];
	await cluster.start({ name: 'a' }, async (_, { sleep }) => {
		for (;;) {
			await sleep(100);
			ticks.push(cluster.now);
		}
	});
	return ticks;
}

/** Starts `a`, `b` and `c`. The returned function sends one UDP packet, and resolves to whether it arrived within 50 ms. */
async function startPacketSenders(
	cluster: TestCluster,
): Promise<(from: string, to: string, bytes?: number) => Promise<boolean>> {
	const hosts = new Map<string, DelegateHost>();
	let received = 0;
	for (const name of ['a', 'b', 'c'])
		await cluster.start({
			name,
			seeds: [],
			delegate: { attach: (host) => hosts.set(name, host), userMessage: () => received++ },
		});
	return async (from, to, bytes = 1) => {
		const before = received;
		hosts.get(from)!.send(cluster.node(to).address, new Uint8Array(bytes));
		await cluster.sleep(50);
		return received > before;
	};
}

describe('start', () => {
	it('joins the running nodes, unless seeds or discovery are given', () =>
		runCluster({}, async (cluster) => {
			await startNodes(cluster, ['a', 'b']);
			await cluster.start({ name: 'c', seeds: [] });
			await cluster.start({ name: 'd', discovery: [] });
			await cluster.start({ name: 'e', seeds: ['c'] });
			await cluster.sleep(5_000);
			expect(cluster.nodes.map(({ members }) => members.map(({ name }) => name).join(''))).toEqual([
				'ab',
				'ab',
				'ce',
				'd',
				'ce',
			]);
		}));

	it.each([
		[{}, '10.0.0.1', 7946],
		[{ ip: '192.0.2.1', port: 1 }, '192.0.2.1', 1],
		[{ advertise: '192.0.2.2' }, '192.0.2.2', 7946],
		[{ bindHost: '127.0.0.1', port: 0 }, '127.0.0.1', 32_768],
		[{ ip: 'FD00:0::1' }, 'fd00::1', 7946],
	])('with %j advertises %s, port %i', (options, host, port) =>
		runCluster({}, async (cluster) => {
			expect((await cluster.start({ name: 'a', ...options })).address).toEqual({ host, port });
		}),
	);

	it('fails while the address is in use', () =>
		runCluster({}, async (cluster) => {
			const a = await cluster.start({ name: 'a' });
			const options = { name: 'b', ip: a.address.host };
			await expect(cluster.start(options)).rejects.toMatchObject({ code: 'MESH_START_FAILED' });
			expect(cluster.nodes.map(({ name }) => name)).toEqual(['a']);
			await a.leave();
			await cluster.start(options);
			expect(cluster.nodes.map(({ name }) => name)).toEqual(['b']);
		}));

	it('shifts the wall clock by clockOffsetMs', () =>
		runCluster({}, async (cluster) => {
			await cluster.sleep(500);
			const { status } = await cluster.start({ name: 'a', clockOffsetMs: -60_000 });
			expect(new Date(status.wallMs(status.now())).toISOString()).toBe('2025-12-31T23:59:00.500Z');
		}));
});

describe('alias', () => {
	it('lets two processes have one member name, and selects one of them', () =>
		runCluster({}, async (cluster) => {
			const first = await cluster.start({ name: 'a' });
			await cluster.start({ name: 'a', alias: 'second' });
			const second = await cluster.restart('second');
			expect(second.name).toBe('a');
			expect(cluster.node('second')).toBe(second);
			expect(cluster.node('a')).toBe(first);
			await cluster.until(() => cluster.trace.some((line) => line.includes('name conflict for a, lost')));
			cluster.kill('second');
			expect(cluster.nodes.map(({ address }) => address)).toEqual([first.address]);
			await expect(cluster.start({ name: 'a', alias: '' })).rejects.toThrow("alias: '' is not a name");
		}));
});

describe('restart', () => {
	it('replaces the process and runs the setup function again', () =>
		runCluster({}, async (cluster) => {
			const ticks = await startTicker(cluster);
			await cluster.sleep(150);
			expect(await cluster.restart('a')).toBe(cluster.node('a'));
			await cluster.sleep(210);
			expect(ticks).toEqual([100, 250, 350]);
		}));

	it('keeps the address and the options, including earlier changes', () =>
		runCluster({}, async (cluster) => {
			const { address } = await cluster.start({ name: 'a', port: 0, weight: 2 });
			await cluster.restart('a', { tags: { version: '2' } });
			expect((await cluster.restart('a')).self).toMatchObject({ address, tags: { w: '2', version: '2' } });
		}));

	it.each(['10.0.0.', 'fd00::'])('with newAddress keeps the disk and the IP family of %s1', (prefix) =>
		runCluster({}, async (cluster) => {
			const a = await cluster.start({ name: 'a', ip: `${prefix}1` });
			await cluster.start({ name: 'b', ip: `${prefix}2`, stateDir: 'state' });
			await cluster.sleep(3_000);
			await cluster.restart('b', { newAddress: true, seeds: [] });
			await converged(cluster);
			expect(a.member('b')?.address.host).toBe(`${prefix}3`);
		}),
	);
});

describe('process faults', () => {
	it.each([
		['kill', 0, 2_000],
		['vanish', 5_000, 40_000],
	] as const)('%s stops all code, and is detected after %i to %i ms', (fault, minMs, maxMs) =>
		runCluster({}, async (cluster) => {
			const ticks = await startTicker(cluster);
			const [b] = await startNodes(cluster, ['b', 'c'], { weight: 0 });
			const signal = await new Promise<AbortSignal>((resolve) => cluster.node('a').own('job', resolve));
			await cluster.sleep(5_050 - cluster.now);
			cluster[fault]('a');
			expect(cluster.nodes.map(({ name }) => name)).toEqual(['b', 'c']);
			await cluster.until(() => b.member('a')?.state === 'dead', { timeoutMs: maxMs });
			expect(cluster.now - 5_050).toBeGreaterThan(minMs);
			expect([ticks.at(-1), signal.aborted]).toEqual([5_000, false]);
		}),
	);

	it('pause delays timers until resume', () =>
		runCluster({}, async (cluster) => {
			const ticks = await startTicker(cluster);
			cluster.pause('a');
			await cluster.sleep(1_000);
			expect(cluster.nodes).toHaveLength(1);
			cluster.resume('a');
			await cluster.sleep(150);
			expect(ticks).toEqual([1_000, 1_100]);
		}));

	it('pause delays received requests until resume', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b']);
			b.handle('time', () => cluster.now);
			cluster.pause('b');
			const reply = a.request('b', 'time');
			await cluster.sleep(1_000);
			const resumedAt = cluster.now;
			cluster.resume('b');
			expect((await reply).json()).toBe(resumedAt);
		}));

	it('suspend stops timers and the monotonic clock, but not the wall clock', () =>
		runCluster({}, async (cluster) => {
			const ticks = await startTicker(cluster);
			const { status } = cluster.node('a');
			await cluster.sleep(130);
			cluster.suspend('a');
			await cluster.sleep(1_000);
			expect(status.now()).toBe(130);
			cluster.resume('a');
			await cluster.sleep(200);
			expect(ticks).toEqual([100, 1_200, 1_300]);
			expect([100, status.now()].map((at) => status.wallMs(at) - status.wallMs(0))).toEqual([100, 1_330]);
		}));

	it.each(['resume', 'restart'] as const)('a suspended host does not respond until %s', (end) =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a', 'b', 'c']);
			await cluster.sleep(2_000.5);
			cluster.suspend('b');
			await cluster.until(() => a.member('b')?.state === 'dead');
			await cluster[end]('b');
			await converged(cluster);
		}),
	);

	it('a callback that blocks advances the clock, and delays its reply and other timers', () =>
		runCluster({}, async (cluster) => {
			const ticks = await startTicker(cluster);
			const [b] = await startNodes(cluster, ['b']);
			const { loop } = (cluster as SimCluster).process('a');
			cluster.node('a').handle('work', () => {
				const before = loop.now;
				loop.block(150);
				return Math.round(loop.now - before);
			});
			await cluster.sleep(5_010 - cluster.now);
			expect((await b.request('a', 'work')).json()).toBe(150);
			for (const at of [cluster.now, ticks.at(-1)]) expect(at).toBeCloseTo(5_160, -1);
		}));

	it('a process receives between callbacks that block', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b']);
			const process = (cluster as SimCluster).process('a');
			const work = (): void => {
				process.loop.block(5);
				process.afterIo(work);
			};
			work();
			a.handle('ping', () => 'pong');
			expect((await b.request('a', 'ping', undefined, { timeoutMs: 50 })).text()).toBe('pong');
		}));

	it("a process's sleep rejects with the reason of its signal", () =>
		runCluster({}, async (cluster) => {
			const { sleep } = await new Promise<NodeProcess>(
				(resolve) => void cluster.start({ name: 'a' }, (_, process) => resolve(process)),
			);
			const abort = new AbortController();
			void cluster.sleep(10).then(() => abort.abort('stop'));
			await expect(sleep(1_000, { signal: abort.signal })).rejects.toBe('stop');
			await expect(sleep(1_000, { signal: abort.signal })).rejects.toBe('stop');
			expect(cluster.now).toBe(10);
		}));
});

describe('network faults', () => {
	it('a partition splits the cluster, also after a restart at a new address, until heal()', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b', 'c']);
			cluster.partition(['a', 'b'], 'c');
			await cluster.restart('c', { newAddress: true });
			await cluster.until(() => a.members.length === 2 && b.members.length === 2);
			cluster.heal();
			await cluster.until(() => cluster.nodes.every(({ members }) => members.length === 3));
			expect(cluster.trace).toContainEqual(expect.stringContaining('end of partition a,b <-> c'));
		}));

	it('oneWay blocks one direction, and the returned function ends only its own fault', () =>
		runCluster({}, async (cluster) => {
			const arrives = await startPacketSenders(cluster);
			const end = cluster.partition('a', 'b', { oneWay: true });
			cluster.partition('a', 'c');
			expect([await arrives('a', 'b'), await arrives('b', 'a'), await arrives('b', 'c')]).toEqual([false, true, true]);
			end();
			expect([await arrives('a', 'b'), await arrives('a', 'c'), await arrives('c', 'a')]).toEqual([true, false, false]);
		}));

	it('loss drops that share of packets', () =>
		runCluster({}, async (cluster) => {
			const arrives = await startPacketSenders(cluster);
			cluster.link('a', 'b', { loss: 0.3 });
			let lost = 0;
			for (let i = 0; i < 1_000; i++) if (!(await arrives('a', 'b'))) lost++;
			expect(lost / 1_000).toBeCloseTo(0.3, 1);
		}));

	it('mtuBytes drops only larger packets', () =>
		runCluster({}, async (cluster) => {
			const arrives = await startPacketSenders(cluster);
			cluster.link('a', 'b', { mtuBytes: 500, oneWay: true });
			expect([await arrives('a', 'b', 450), await arrives('a', 'b', 550), await arrives('b', 'a', 550)]).toEqual([
				true,
				false,
				true,
			]);
		}));

	it('delayMs applies in each direction', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b']);
			b.handle('ping', () => undefined);
			cluster.link('a', 'b', { delayMs: 30 });
			const sentAt = cluster.now;
			await a.request('b', 'ping');
			expect(Math.floor((cluster.now - sentAt) / 30)).toBe(2);
		}));

	it('tcp: false blocks streams, but not packets', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b']);
			b.handle('size', ({ bytes }) => bytes.length);
			expect((await a.request('b', 'size', new Uint8Array(100_000))).json()).toBe(100_000);
			cluster.link('a', 'b', { tcp: false });
			const { streamBytesReceived } = b.status.counters;
			expect((await a.request('b', 'size', new Uint8Array(100_000))).json()).toBe(100_000);
			expect(b.status.counters).toMatchObject({ streamBytesReceived });
		}));
});
