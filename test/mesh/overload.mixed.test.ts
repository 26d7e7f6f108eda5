// Messages under overload: what is lost is reported on both sides, and one slow member costs only itself.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';
import { slowIt } from '../support/slow.ts';

const MIB = 1_048_576;
const range = (length: number): number[] => Array.from({ length }, (_, i) => i);

/** Resolves to the warnings. */
async function warningsOf(test: (cluster: TestCluster) => Promise<void>): Promise<string[]> {
	const warnings: string[] = [];
	await runCluster({ onWarning: ({ message }) => warnings.push(message) }, test);
	return warnings;
}

function missedAt(mesh: Mesh): unknown[] {
	const senders: unknown[] = [];
	mesh.on('missed', ({ from }) => senders.push(from));
	return senders;
}

/** A process that starts in the same second as its predecessor must take the death of that one for its own. */
const nextIncarnation = (cluster: TestCluster) => cluster.sleep(1_000);

describe('missed', () => {
	it('follows an expired message, although no later one does', async () => {
		const warnings = await warningsOf(async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b', 'c']);
			const missed = missedAt(b);
			const heal = cluster.partition('a', 'b');
			expect(await a.send('b', 'evict')).toEqual({ told: 0, of: 1 });
			await cluster.sleep(12_000);
			heal();
			await cluster.sleep(2_000);
			expect(missed).toEqual(['a']);
			expect(b.status.messages).toMatchObject({ missed: 1, lastLoss: { member: 'a', reason: 'expired' } });
		});
		expect(warnings).toEqual([
			'a message to b for "evict" was dropped, because no acknowledgement came for 5 s',
			'a message from a for "evict" was dropped, because the sender got no acknowledgement for 5 s',
		]);
	});

	it('follows what was published while the member was dead', async () => {
		const warnings = await warningsOf(async (cluster) => {
			const [a, , c] = await startNodes(cluster, ['a', 'b', 'c']);
			const missed = missedAt(c);
			cluster.pause('c');
			await cluster.until(() => a.member('c')?.state === 'dead');
			for (const key of range(3)) await a.publish('evict', key);
			cluster.resume('c');
			await cluster.sleep(5_000);
			expect(missed.length).toBeGreaterThan(0);
			expect(c.status.messages).toMatchObject({ missed: 3, lastLoss: { member: 'a', reason: 'dead' } });
		});
		expect(warnings).toContain(
			'3 messages from a, the last for "evict", were dropped, because the sender had declared this node dead',
		);
	});

	it('reaches a process that replaces a dead one, which does not warn of what its predecessor lost', async () => {
		const warnings = await warningsOf(async (cluster) => {
			const [a] = await startNodes(cluster, ['a', 'b']);
			cluster.kill('b');
			void a.publish('evict');
			await cluster.until(() => a.member('b')?.state === 'dead');
			await a.publish('evict');
			await nextIncarnation(cluster);
			const missed = missedAt(await cluster.restart('b'));
			await cluster.sleep(2_000);
			expect(missed).toEqual(['a']);
		});
		expect(warnings).toEqual([expect.stringMatching(/^a message to b /)]);
	});

	it.each([
		['its predecessor lost a message and a reply', true, ['a']],
		['its predecessor lost only a reply', false, []],
	])('is emitted by a successor only for a lost message: %s', (_, publishes, expected) =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b']);
			const isDead = () => a.member('b')?.state === 'dead';
			a.handle('slow', () => {
				cluster.kill('b');
				return cluster.until(isDead);
			});
			b.request('a', 'slow').catch(() => undefined);
			await cluster.until(isDead);
			await cluster.sleep(100);
			if (publishes) await a.publish('evict');
			await nextIncarnation(cluster);
			const missed = missedAt(await cluster.restart('b'));
			await cluster.sleep(2_000);
			expect(missed).toEqual(expected);
		}),
	);

	it('merges a burst, and sums up its warnings', async () => {
		const warnings = await warningsOf(async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b']);
			const missed = missedAt(b);
			for (const _ of range(2)) void a.send('b', 'filler', new Uint8Array(8 * MIB));
			for (const key of range(500)) void a.send('b', 'evict', key);
			await cluster.sleep(11_000);
			expect(missed).toEqual(['a']);
			expect(a.status.messages?.members).toMatchObject([{ name: 'b', sent: 2, lost: 500, queuedMessages: 0 }]);
		});
		expect(warnings).toEqual([
			expect.stringMatching(/^a message to b for "evict" was dropped, because the send queue was full/),
			expect.stringMatching(/^500 messages from a, the last for "evict", were dropped/),
			expect.stringMatching(/^499 more messages were lost within 10 s/),
		]);
	});
});

describe('requests', () => {
	slowIt('wait for room for their replies, in both directions at once', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b']);
			const value = new Uint8Array(MIB);
			for (const mesh of [a, b]) mesh.handle('get', async () => value);
			const sizeOf = async (from: Mesh, to: Mesh) => (await from.request(to.name, 'get')).bytes.length;
			const sizes = await Promise.all(range(80).flatMap(() => [sizeOf(a, b), sizeOf(b, a)]));
			expect(new Set(sizes)).toEqual(new Set([MIB]));
		}),
	);

	it('outlast a silence of more than 5 s, and do not run after their timeout', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b', 'c']);
			const ran: string[] = [];
			b.handle('t', (message) => ran.push(message.text()));
			const heal = cluster.partition('a', 'b');
			const patient = a.request('b', 't', 'patient', { timeoutMs: 60_000 });
			await expect(a.request('b', 't', 'hasty', { timeoutMs: 7_000 })).rejects.toMatchObject({
				code: 'MESH_NO_ANSWER',
			});
			heal();
			await patient;
			await a.request('b', 't', 'later');
			expect(ran).toEqual(['patient', 'later']);
		}));

	it('fail as soon as the loss of their reply can be reported', async () => {
		await warningsOf(async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b', 'c']);
			b.handle('t', () => cluster.sleep(1_000));
			const failure = a.request('b', 't', undefined, { timeoutMs: 600_000 }).catch(({ message }) => message);
			await cluster.sleep(500);
			const heal = cluster.partition('a', 'b');
			await cluster.sleep(7_000);
			heal();
			expect(await Promise.race([failure, cluster.sleep(2_000)])).toBe('the reply of b to "t" was dropped');
		});
	});

	it('let their caller continue before a later message is delivered', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b']);
			const order: string[] = [];
			a.subscribe('evict', () => order.push('evict'));
			b.handle('get', () => 'old');
			b.subscribe('write', () => void b.send('a', 'evict'));
			await Promise.all(range(50).map(() => a.request('b', 'get', 'x'.repeat(2_000))));
			const read = a.request('b', 'get').then(async () => void order.push(await 'read'));
			await Promise.all([read, a.send('b', 'write'), cluster.sleep(100)]);
			expect(order).toEqual(['read', 'evict']);
		}));
});

slowIt('a burst of 100,000 tiny messages arrives', () =>
	runCluster({}, async (cluster) => {
		const [a, b] = await startNodes(cluster, ['a', 'b']);
		let received = 0;
		b.subscribe('evict', () => void received++);
		for (let i = 1; i < 100_000; i++) void a.publish('evict', 'user:42');
		await a.publish('evict', 'user:42');
		expect([received, a.status.sizes.queuedBytes]).toEqual([100_000, 0]);
	}),
);

slowIt('links are tried less and less often on a path that drops large packets', () =>
	runCluster({}, async (cluster) => {
		const [a, b] = await startNodes(cluster, ['a', 'b']);
		b.handle('echo', ({ bytes }) => bytes);
		cluster.link('a', 'b', { mtuBytes: 1_252, tcpMtuBytes: 1_252 });
		const late: number[] = [];
		for (const round of range(300)) {
			a.request('b', 'echo', new Uint8Array(3_000), { timeoutMs: 800 }).catch(() => round >= 50 && late.push(round));
			await cluster.sleep(200);
		}
		expect(late.length).toBeLessThan(12);
	}),
);
