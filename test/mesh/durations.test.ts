// Every call that takes a duration accepts and rejects the same kinds of values.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { createCounters } from '../../src/rate-limit/index.ts';
import { runCluster } from '../../src/testing/index.ts';

const CALLS: readonly [call: string, option: string, (mesh: Mesh, ms: number) => unknown][] = [
	['publish', 'timeoutMs', (mesh, timeoutMs) => mesh.publish('t', 1, { timeoutMs })],
	['request', 'timeoutMs', (mesh, timeoutMs) => mesh.request(mesh.name, 't', 1, { timeoutMs })],
	['schedule', 'lateMs', (mesh, lateMs) => mesh.schedule('k', 1_000, () => undefined, { lateMs })()],
	['add', 'windowMs', (mesh, windowMs) => createCounters(mesh, 'api').add('k', 1, windowMs)],
	['drain', 'minMs', (mesh, minMs) => mesh.drain({ minMs })],
	['drain', 'timeoutMs', (mesh, timeoutMs) => mesh.drain({ timeoutMs })],
];

describe.each(CALLS)('%s, for %s,', (_, option, call) => {
	it('accepts what converts to a number, and rejects the rest by name', () =>
		runCluster({}, async (cluster) => {
			const mesh = await cluster.start({ name: 'a' });
			mesh.handle('t', () => 'ok');
			const attempt = async (value: unknown): Promise<unknown> => call(mesh, value as number);
			for (const value of ['', ' ', '5s', null, false, [], {}, -1, Number.NaN]) {
				const error = { name: 'RangeError', message: expect.stringMatching(`${option}: .* is not a number`) };
				await expect(attempt(value), String(value)).rejects.toMatchObject(error);
			}
			for (const value of [300, 300.5, '300', ' 3e2 ', 300n, { valueOf: () => 300 }]) await attempt(value);
		}));
});

it('a duration as text has the effect of the number', () =>
	runCluster({}, async (cluster) => {
		const mesh = await cluster.start({ name: 'a' });
		const dueTimes: number[] = [];
		mesh.schedule('k', '2000' as never, ({ dueAt }) => dueTimes.push(dueAt.getTime()));
		await cluster.until(() => dueTimes.length === 2);
		expect(dueTimes[1]! - dueTimes[0]!).toBe(2_000);

		const startedAt = cluster.now;
		await mesh.drain({ minMs: '900' as never, timeoutMs: '1000' as never });
		expect(cluster.now - startedAt).toBe(900);
	}));
