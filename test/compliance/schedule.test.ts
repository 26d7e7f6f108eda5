// Schedules on real sockets and the real clock.

import { expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';

it('runs no due time twice, and accounts for each, while every member is replaced', async () => {
	const periodMs = 100;
	const runs: number[] = [];
	const nodes: Mesh[] = [];
	const add = async (): Promise<void> => {
		const mesh = await start(`n${nodes.length}`, { seeds: nodes.slice(-1).map(at), suspicionTimeoutMs: 30_000 });
		nodes.push(mesh);
		await mesh.ready({ members: Math.min(nodes.length, 3) });
		mesh.schedule('report', periodMs, ({ dueAt }) => runs.push(+dueAt));
	};
	const nextRun = (count = runs.length): Promise<unknown> =>
		until('a due time runs', () => runs.length > count, 20_000);
	await add();
	await nextRun();
	const skipped = (): number => nodes.reduce((sum, { status }) => sum + status.dueTimes!.skipped, 0);
	const [first, skippedBefore] = [runs.length - 1, skipped()];
	await add();
	for (let i = 0; i < 3; i++) {
		await add();
		await nodes[i]!.leave();
		await nextRun();
	}
	expect(runs).toEqual([...new Set(runs)].sort());
	expect(runs.length - first + skipped() - skippedBefore).toBe((runs.at(-1)! - runs[first]!) / periodMs + 1);
}, 90_000);
