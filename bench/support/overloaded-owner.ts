// The table of `peak-load owner`: the timely replies and the recovery of an owner, without and with a limit.

import type { OwnerCell } from '../../test/support/peak-load/cell.ts';
import { RECOVERY_LIMIT_MS, runOwnerCell, WORK_MS } from '../../test/support/peak-load/owner.ts';
import { Report, type Row } from './report.ts';

type Case = Pick<OwnerCell, 'work' | 'load' | 'callers'>;

const CASES: readonly Case[] = (['blocks', 'waits'] as const).flatMap((work) => [
	...[1, 2, 4].map((load) => ({ work, load, callers: 3 })),
	{ work, load: 4, callers: 16 },
]);

function describeCase({ work, load, callers }: Case): Row {
	return { handler: work, load: `${load} ×`, callers };
}

async function measureCell(cell: OwnerCell): Promise<Row> {
	const { timelyShare, recoveryMs } = await runOwnerCell(process.argv[1]!, cell);
	const name = cell.hasLimit ? 'with limit' : 'no limit';
	return {
		[`${name}: timely %`]: Math.round(100 * timelyShare),
		[`${name}: recovery s`]:
			recoveryMs === undefined ? `over ${RECOVERY_LIMIT_MS / 1_000}` : Number((recoveryMs / 1_000).toFixed(1)),
	};
}

/** The work of the owners uses no CPU time, so all cells run at once. */
export async function measureOwners(seconds: number, only: RegExp, json: boolean): Promise<void> {
	const report = new Report(
		`An owner serves one call at a time, in ${WORK_MS} ms: its handler blocks the process, or waits as for one database connection. For ${seconds} s, it gets a multiple of that capacity through \`requestByKey\`, with the default timeout of 5 s and no retries, and then half of it. *Timely* is the replies to the second half of that peak, as a share of the capacity. *Recovery* is the time from the end of the peak until no new request fails. Each cell is one run.`,
		json,
	);
	const chosen = CASES.filter((each) => only.test(Object.values(describeCase(each)).join(' ')));
	const rows = chosen.map(async (each): Promise<Row> => {
		const cells = await Promise.all([false, true].map((hasLimit) => measureCell({ ...each, hasLimit, seconds })));
		return Object.assign({}, describeCase(each), ...cells);
	});
	for (const row of await Promise.all(rows)) report.add(row);
	report.print();
}
