// Messages when members die, are overloaded, or lack a capability.

import { expect, it } from 'vitest';
import type { Message } from '../../src/mesh/index.ts';
import { converged, simulated, startNodes } from '../support/simulated.ts';

it(
	'a request fails when the recipient dies or this node closes',
	simulated(async (cluster) => {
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
	}),
);

it(
	'a member with slow subscribers defers messages and rejects requests as busy',
	simulated(async (cluster) => {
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
		b.handle('ask', () => 1);
		await Promise.all(Array.from({ length: 1_024 }, () => a.publish('work')));
		const late = a.publish('work', 'late');
		await expect(a.request('b', 'ask')).rejects.toMatchObject({ code: 'MESH_BUSY' });
		expect(received).toHaveLength(1_024);
		finish();
		expect(await late).toEqual({ told: 1, of: 1 });
		await cluster.until(() => received.length === 1_025);
		expect((await a.request('b', 'ask')).json()).toBe(1);
	}),
);

it(
	'a large message to a member without channels needs streams',
	simulated(async (cluster) => {
		const a = await cluster.start({ name: 'a', streams: false });
		await cluster.start({ name: 'b', streams: false, compat: 'serf' });
		await converged(cluster);
		await expect(a.publish('t', 'x'.repeat(1_400))).rejects.toThrow(/^data of 1400 bytes does not fit a packet/);
		expect(await a.publish('t', 'x'.repeat(1_000))).toEqual({ told: 1, of: 1 });
	}),
);

it(
	'a message that is too large for one member reaches the others, and counts it as not told',
	simulated(async (cluster) => {
		const a = await cluster.start({ name: 'a', streams: false, onWarning: () => undefined });
		await cluster.start({ name: 'b', streams: false, compat: 'serf' });
		const c = await cluster.start({ name: 'c', streams: false });
		c.handle('t', () => 1);
		await converged(cluster);
		expect(await a.publish('t', 'x'.repeat(2_000))).toEqual({ told: 1, of: 2 });
		const results = await a.query('t', 'x'.repeat(2_000), { to: ['b', 'c'] });
		expect(results.map(({ status }) => status)).toEqual(['rejected', 'fulfilled']);
	}),
);

it(
	'members without the message extension are skipped by publish() and fail request()',
	simulated(async (cluster) => {
		const a = await cluster.start({ name: 'a' });
		const b = await cluster.start({ name: 'b', extensions: false });
		await cluster.until(() => a.members.length === 2 && b.members.length === 2);
		expect(await a.publish('t')).toEqual({ told: 0, of: 0 });
		await expect(a.request('b', 't')).rejects.toMatchObject({ code: 'MESH_NO_HANDLER' });
	}),
);
