// Ordered messages through network faults, restarts, key changes, overload and large clusters.

import { describe, expect, it } from 'vitest';
import { CHANNEL_LIMITS } from '../../src/mesh/channels/limits.ts';
import type { Mesh } from '../../src/mesh/index.ts';
import { type LinkOptions, type NodeOptions, runCluster } from '../../src/testing/index.ts';
import { converged, startNodes } from '../support/simulated.ts';
import { casesOfSuite, slowIt } from '../support/slow.ts';

const MIB = 1_048_576;
const [KEY, NEXT_KEY] = [new Uint8Array(16).fill(1), new Uint8Array(32).fill(2)];
const range = (length: number): number[] => Array.from({ length }, (_, i) => i);
const linksOf = (...meshes: Mesh[]): unknown[] => meshes.map(({ status }) => status.sizes.links);

function numbersAt(mesh: Mesh, result?: () => unknown): number[] {
	const numbers: number[] = [];
	mesh.subscribe('t', (message) => {
		numbers.push(Number(message.text()));
		return result?.();
	});
	return numbers;
}

/** Every tenth message is larger than a packet. Resolves to the number of acknowledgements. */
async function burst(mesh: Mesh, count: number, first = 0): Promise<number> {
	const receipts = await Promise.all(
		range(count).map((i) => mesh.publish('t', `${first + i}`.padEnd(i % 10 ? 0 : 2_000))),
	);
	return receipts.reduce((sum, { told = 0 }) => sum + told, 0);
}

describe('order', () => {
	it.each<[string, LinkOptions, Omit<NodeOptions, 'name'>?]>(
		casesOfSuite([
			['on a LAN', {}],
			['with a label and a key', {}, { label: 'blue', keys: [KEY] }],
			['with a round trip of 30 ms', { delayMs: 15 }],
			['without streams, at 10 % loss', { loss: 0.1 }, { streams: false }],
			['with TCP blocked and a small MTU', { tcp: false, mtuBytes: 1_252 }],
			['with UDP blocked', { loss: 1 }],
		]),
	)('a burst arrives completely and in order %s', (_, link, options = {}) =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b'], options);
			cluster.link('a', 'b', link);
			const received = [numbersAt(a), numbersAt(b)];
			expect(await burst(a, 3_000)).toBe(3_000);
			expect(received).toEqual([range(3_000), range(3_000)]);
			expect(a.status.counters.messages).toEqual({ received: 0, delivered: 3_000, lost: 0 });
			expect(a.status.sizes).toMatchObject({ queuedMessages: 0, queuedBytes: 0 });
		}),
	);

	it.each(casesOfSuite(range(4)))(
		'nothing is lost or repeated while both sides send and links go silent (seed %i)',
		(seed) =>
			runCluster({ seed }, async (cluster) => {
				const [a, b] = await startNodes(cluster, ['a', 'b']);
				const received = [numbersAt(a), numbersAt(b)];
				for (const round of range(6)) {
					const texts = range(50).map((i) => `${50 * round + i}`.padEnd(3_000));
					const sent = Promise.all(texts.flatMap((text) => [a.send('b', 't', text), b.send('a', 't', text)]));
					await cluster.sleep(round / 2);
					cluster.link('a', 'b', { tcp: false, oneWay: seed % 2 === 0 });
					await sent;
					cluster.heal();
					await cluster.sleep(5_000);
				}
				expect(received).toEqual([range(300), range(300)]);
			}),
	);

	it('carries 8 MiB in both directions', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b']);
			b.handle('echo', ({ bytes }) => bytes);
			const data = Buffer.alloc(8 * MIB, 'abcdefg');
			expect(data.equals((await a.request('b', 'echo', data)).bytes)).toBe(true);
		}));

	it('continues after a message has expired halfway', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b'], { suspicionTimeoutMs: 30_000 });
			const received = numbersAt(b);
			const large = a.publish('t', '1'.padEnd(5 * MIB));
			await cluster.until(() => b.status.counters.streamBytesReceived > MIB);
			cluster.partition('a', 'b');
			expect(await large).toEqual({ told: 0, of: 1 });
			cluster.heal();
			expect(await a.publish('t', 2)).toEqual({ told: 1, of: 1 });
			expect(received).toEqual([2]);
		}));
});

describe('restarts and pauses', () => {
	it('a request does not run again in a process that replaces its recipient', () =>
		runCluster({}, async (cluster) => {
			let runs = 0;
			const a = await cluster.start({ name: 'a' });
			await cluster.start({ name: 'b' }, (mesh) => mesh.handle('count', () => ++runs));
			await converged(cluster);
			cluster.partition('b', 'a', { oneWay: true });
			const failure = a.request('b', 'count').catch((error) => error);
			await cluster.until(() => runs === 1);
			await cluster.restart('b');
			cluster.heal();
			expect(await failure).toMatchObject({ code: 'MESH_NO_ANSWER', message: 'b restarted before it replied' });
			expect((await a.request('b', 'count')).json()).toBe(2);
		}));

	it('a request does not run in a member that has taken over the address', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b']);
			let runs = 0;
			cluster.kill('b');
			await cluster.start({ name: 'c', ip: b.address.host }, (mesh) => mesh.handle('count', () => ++runs));
			await expect(a.request('b', 'count', 'x'.repeat(2_000))).rejects.toMatchObject({ code: 'MESH_NO_ANSWER' });
			expect(runs).toBe(0);
		}));

	it.each([{}, { loss: 1 }])('requests a process id that a memberlist peer has dropped, with the faults %j', (link) =>
		runCluster({}, async (cluster) => {
			const options = { seeds: ['seed'], protocolPeriodMs: 10_000 };
			await cluster.start({ name: 'seed', extensions: false });
			const a = await cluster.start({ name: 'a', ...options });
			await cluster.sleep(3_000);
			const b = await cluster.start({ name: 'b', ...options });
			cluster.link('a', 'b', link);
			const received = numbersAt(a);
			await cluster.until(() => b.member('a'));
			expect(await burst(b, 20)).toBe(20);
			expect(received).toEqual(range(20));
		}),
	);

	it.each([
		['a', 8_000],
		['b', 4_000],
	])('nothing is lost if %s pauses for %i ms during a burst from a', (name, ms) =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b'], { suspicionTimeoutMs: 30_000 });
			const received = numbersAt(b);
			const told = burst(a, 500);
			await cluster.until(() => received.length > 0);
			cluster.pause(name);
			await cluster.sleep(ms);
			cluster.resume(name);
			expect([await told, received]).toEqual([500, range(500)]);
		}),
	);

	it('a handler that calls leave() still replies', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b']);
			b.handle('stop', () => void b.leave());
			expect((await a.request('b', 'stop')).from).toBe('b');
		}));
});

describe('back pressure', () => {
	slowIt('busy subscribers receive all messages later, and their requests are answered meanwhile', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b']);
			a.handle('lookup', () => 1);
			const received = numbersAt(b, () => cluster.sleep(3_000).then(() => b.request('a', 'lookup')));
			const told = burst(a, 3_000);
			await cluster.sleep(2_000);
			expect([received.length, a.status.counters.messages.delivered]).toEqual([1_024, 1_024]);
			expect([await told, received]).toEqual([3_000, range(3_000)]);
		}),
	);

	slowIt('subscribers that await a publish do not block its local delivery', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a', 'b']);
			a.subscribe('relay', ({ bytes }) => a.publish('t', bytes));
			const received = numbersAt(a);
			for (const i of range(3_000)) void a.publish('relay', i);
			await cluster.sleep(1_000);
			expect(received).toEqual(range(3_000));
		}),
	);

	it('a slow local subscriber slows down a sender that awaits publish', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a']);
			const received = numbersAt(a, () => cluster.sleep(1_000));
			for (const i of range(40)) await a.publish('t', `${i}`.padEnd(MIB));
			await cluster.sleep(2_000);
			expect(received).toEqual(range(40));
		}));

	it('a full queue affects only its member, and causes one warning', async () => {
		const warnings: string[] = [];
		await runCluster({ onWarning: ({ code }) => warnings.push(code) }, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b', 'c']);
			const received = numbersAt(b);
			cluster.pause('c');
			for (const _ of range(2)) void a.send('c', 't', new Uint8Array(8 * MIB));
			await expect(a.request('c', 't')).rejects.toMatchObject({ code: 'MESH_BUSY' });
			expect([await burst(a, 2_000), received]).toEqual([2_000, range(2_000)]);
		});
		expect(warnings).toEqual(['MESH_MESSAGES_DROPPED']);
	});

	slowIt('at the total limit, stalled members lose their messages and healthy ones do not', () =>
		runCluster({}, async (cluster) => {
			const stalled = range(9).map((i) => `stalled-${i}`);
			const [a] = await startNodes(cluster, ['a', 'b', ...stalled]);
			const data = new Uint8Array(8 * MIB);
			for (const name of stalled) cluster.pause(name);
			for (const name of [...stalled, ...stalled]) void a.send(name, 't', data);
			expect(a.status.sizes.queuedBytes).toBeLessThanOrEqual(CHANNEL_LIMITS.totalQueueBytes);
			await cluster.sleep(300);
			expect(await a.send('b', 't', data)).toEqual({ told: 1, of: 1 });
		}),
	);
});

describe('links', () => {
	it('open for frequent messages, not for rare ones, and close when idle', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b']);
			for (const _ of range(30)) await Promise.all([a.publish('t'), cluster.sleep(100)]);
			expect(linksOf(a, b)).toEqual([0, 0]);
			for (const _ of range(50)) await a.publish('t');
			expect(linksOf(a, b)).toEqual([1, 1]);
			await cluster.sleep(80_000);
			expect(linksOf(a, b)).toEqual([0, 0]);
		}));

	it('stay open through a key rotation', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b'], { keys: [KEY] });
			await burst(a, 100);
			const received = numbersAt(b);
			const { packetsSent } = a.status.counters.traffic.user;
			for (const [step, key] of [
				['add', NEXT_KEY],
				['use', NEXT_KEY],
				['remove', KEY],
			] as const) {
				for (const mesh of [a, b]) {
					mesh.keyring![step](key);
					await burst(a, 10, received.length);
				}
			}
			expect(received).toEqual(range(60));
			expect(a.status.counters.traffic.user).toMatchObject({ packetsSent });
		}));
});
