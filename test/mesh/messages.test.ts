// Messages when members die, are overloaded, or lack a capability.

import { expect, it } from 'vitest';
import type { Message } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { converged, startNodes } from '../support/simulated.ts';

it('a request fails when the recipient dies or this node closes', () =>
	runCluster({}, async (cluster) => {
		const [a, b] = await startNodes(cluster, ['a', 'b']);
		b.handle('never', () => new Promise(() => undefined));
		const toTheDead = a.request('b', 'never', undefined, { timeoutMs: 60_000 });
		await b.close();
		await expect(toTheDead).rejects.toMatchObject({ code: 'MESH_NO_ANSWER' });
		a.handle('never', () => new Promise(() => undefined));
		const toItself = a.request('a', 'never', undefined, { timeoutMs: 60_000 });
		await a.close();
		await expect(toItself).rejects.toMatchObject({ code: 'MESH_STOPPED' });
		await expect(a.request('a', 'never')).rejects.toMatchObject({ code: 'MESH_STOPPED' });
		expect(await a.publish('late')).toEqual({ told: 0, of: 0 });
	}));

it('a member with slow subscribers defers their messages, and answers a later request after them', () =>
	runCluster({}, async (cluster) => {
		const [a, b] = await startNodes(cluster, ['a', 'b']);
		let finish = (): void => undefined;
		const slow = new Promise<void>((resolve) => {
			finish = resolve;
		});
		const received: Message[] = [];
		b.subscribe('work', (message) => {
			received.push(message);
			return slow;
		});
		b.handle('ask', () => received.length);
		await Promise.all(Array.from({ length: 1_024 }, () => a.publish('work')));
		const late = a.publish('work', 'late');
		const answer = a.request('b', 'ask');
		await cluster.sleep(500);
		expect(received).toHaveLength(1_024);
		finish();
		expect(await late).toEqual({ told: 1, of: 1 });
		expect((await answer).json()).toBe(1_025);
	}));

it.each([{ extensions: false }, { compat: 'serf' }] as const)(
	'publish() skips a member with %j, and request() fails',
	(options) =>
		runCluster({}, async (cluster) => {
			const a = await cluster.start({ name: 'a' });
			const b = await cluster.start({ name: 'b', ...options });
			await cluster.until(() => a.members.length === 2 && b.members.length === 2);
			expect(await a.publish('t')).toEqual({ told: 0, of: 0 });
			await expect(a.request('b', 't')).rejects.toMatchObject({ code: 'MESH_NO_HANDLER' });
		}),
);

it('a message for a process that restarts does not reach its successor', () =>
	runCluster({}, async (cluster) => {
		const received: string[] = [];
		const a = await cluster.start({ name: 'a' });
		await cluster.start({ name: 'b' }, (b) => b.subscribe('t', (message) => received.push(message.text())));
		await converged(cluster);
		await a.send('b', 't', 'first');
		cluster.pause('b');
		const sent = a.send('b', 't', 'for the old process');
		await cluster.restart('b');
		expect(await sent).toEqual({ told: 0, of: 1 });
		await a.send('b', 't', 'for the new process');
		expect(received).toEqual(['first', 'for the new process']);
	}));

it('a message to a dead member is reported on both sides when that member returns', () =>
	runCluster({}, async (cluster) => {
		const warnings: string[] = [];
		const [a] = await startNodes(cluster, ['a', 'b'], { onWarning: ({ message }) => warnings.push(message) });
		cluster.partition('a', 'b');
		await cluster.until(() => a.member('b')?.state === 'dead');
		await a.send('b', 'evict');
		cluster.heal();
		await converged(cluster);
		await cluster.sleep(1_000);
		expect(warnings.filter((warning) => warning.includes('evict'))).toEqual([
			'a message to b for "evict" was dropped, because that member was declared dead',
			'a message from a for "evict" was dropped, because the sender had declared this node dead',
		]);
	}));

it('`missed` follows the return of a dead member, which may have published in the meantime', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startNodes(cluster, ['a', 'b']);
		cluster.pause('b');
		await cluster.until(() => a.member('b')?.state === 'dead');
		await cluster.sleep(1_000);
		const missed: unknown[] = [];
		a.on('missed', ({ from }) => missed.push(from));
		cluster.resume('b');
		await converged(cluster);
		await cluster.sleep(1_000);
		expect(missed).toEqual(['b']);
	}));

it('a subscriber that is added during a delivery gets only later messages', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startNodes(cluster, ['a']);
		const received: string[] = [];
		const unsubscribe = a.subscribe('t', () => {
			for (const topic of ['t', '*']) a.subscribe(topic, (message) => received.push(`${topic} ${message.text()}`));
			unsubscribe();
		});
		await a.send('a', 't', 'first');
		await a.send('a', 't', 'second');
		expect(received).toEqual(['t second', '* second']);
	}));
