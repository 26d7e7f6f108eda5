// The cells of the peak-load benchmark in which a member with one socket is declared dead or fails requests, and
// those in which an owner is overloaded.

import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { hasPostgres, startPostgres } from '../manual/postgres.ts';
import { type Cell, type OwnerCell, runCell } from '../support/peak-load/cell.ts';
import { runOwnerCell } from '../support/peak-load/owner.ts';
import { buildRecipe } from '../support/recipes.ts';

describe.runIf(process.platform === 'linux')(
	'with a group of sockets, no member is declared dead and no request fails',
	() => {
		let script: string;
		beforeAll(async () => {
			script = await buildRecipe('test/support/peak-load/program.ts');
		});

		it.each<[string, Omit<Cell, 'udpSockets'>]>([
			['one of 12 has turns of 1 s', { members: 12, load: { turnMs: 1_000 }, streams: true, seconds: 15 }],
			[
				'one of 100 has turns of 1 s, without TCP',
				{ members: 100, load: { turnMs: 1_000 }, streams: false, seconds: 15 },
			],
			[
				'10 grow to 160 through seeds with turns of 550 ms',
				{ members: 10, growsTo: 160, load: { turnMs: 550 }, streams: false, seconds: 12 },
			],
		])('if %s', async (_, cell) => {
			const outcome = await runCell(script, { ...cell, udpSockets: 16 });
			expect(outcome).toMatchObject({ falseDeaths: 0, failed: 0, requests: 10 * cell.seconds, isComplete: true });
		});
	},
);

it('an owner keeps replying in time at four times its capacity, refuses the rest, and recovers', async () => {
	const script = await buildRecipe('test/support/peak-load/program.ts');
	const postgres = hasPostgres() ? await startPostgres() : undefined;
	onTestFinished(() => postgres?.stop());
	const shared = { load: 4, callers: 3, timeoutMs: 1_500, database: postgres?.env };
	const cells: OwnerCell[] = [
		{ ...shared, work: 'blocks', seconds: 10 },
		{ ...shared, work: 'computes', seconds: 10 },
		...(postgres ? [{ ...shared, work: 'pool', seconds: 6 } as const] : []),
	];
	const outcomes = await Promise.all(cells.map((cell) => runOwnerCell(script, cell)));
	for (const { timelyShare, recoveryMs, codes } of outcomes) {
		// Without refusals, the share is near 0. The benchmark has the exact figures, which need an idle machine.
		expect(timelyShare).toBeGreaterThan(0.5);
		expect(recoveryMs).toBeDefined();
		expect(codes).toContain('MESH_BUSY');
	}
});
