// The table of `peak-load owner`: the timely replies and the recovery of an owner with each kind of handler.

import { startPostgres } from '../../test/manual/postgres.ts';
import type { OwnerCell } from '../../test/support/peak-load/cell.ts';
import { CALL_MS, POOL_SIZE, RECOVERY_LIMIT_MS, runOwnerCell } from '../../test/support/peak-load/owner.ts';
import { Report, type Row } from './report.ts';

type Case = Pick<OwnerCell, 'work' | 'load' | 'callers'>;

const TIMEOUT_MS = 5_000;
const CASES: readonly Case[] = (['blocks', 'computes', 'pool'] as const).flatMap((work) =>
	[2, 4, 10].flatMap((load) => [1, 8].map((callers) => ({ work, load, callers }))),
);

function describeCase({ work, load, callers }: Case): Row {
	return { handler: work, load: `${load} ×`, callers };
}

async function measureCell(cell: OwnerCell): Promise<Row> {
	const { timelyShare, measuredFromMs, recoveryMs } = await runOwnerCell(process.argv[1]!, cell);
	return {
		...describeCase(cell),
		'from s': Math.round(measuredFromMs / 1_000),
		'timely %': Math.round(100 * timelyShare),
		'recovery s':
			recoveryMs === undefined ? `over ${RECOVERY_LIMIT_MS / 1_000}` : Number((recoveryMs / 1_000).toFixed(1)),
	};
}

/** The work of the owners uses no CPU time, so all cells run at once. */
export async function measureOwners(seconds: number, only: RegExp, json: boolean): Promise<void> {
	const poolSeconds = 2 * seconds;
	const report = new Report(
		`An owner can serve ${1_000 / CALL_MS} calls a second. Its handler blocks the process, computes after an \`await\`, or queries PostgreSQL through a pool of ${POOL_SIZE} connections. It gets a multiple of its capacity through \`requestByKey\`, with the default timeout of 5 s and no retries, and then half of it. *Timely* is the replies as a share of the capacity, in the second half of a peak of ${seconds} s. For the pool, it covers the ${poolSeconds} s after the calls that began before the first timeout, and the peak ends then. *Recovery* is the time from the end of the peak until no new request fails. Each cell is one run.`,
		json,
	);
	const chosen = CASES.filter((each) => only.test(Object.values(describeCase(each)).join(' ')));
	const postgres = chosen.some(({ work }) => work === 'pool') ? await startPostgres() : undefined;
	const shared = { timeoutMs: TIMEOUT_MS, database: postgres?.env };
	try {
		const cells = chosen.map((each) => ({ ...each, ...shared, seconds: each.work === 'pool' ? poolSeconds : seconds }));
		for (const row of await Promise.all(cells.map(measureCell))) report.add(row);
	} finally {
		await postgres?.stop();
	}
	report.print();
}
