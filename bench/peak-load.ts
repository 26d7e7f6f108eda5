// Measures false deaths and failed requests of a very busy member, with a group of UDP sockets and with one.
//   npm run bench -- peak-load [turns|http|scale-up] [--seconds 30] [--only <regular expression>] [--json]
// `owner` measures instead the timely replies and the recovery of an overloaded owner, and needs PostgreSQL.
//   npm run bench -- peak-load owner [--seconds 30] [--only <regular expression>] [--json]
// It runs real processes, and needs Linux. `--only` selects rows by their first columns.

import { parseArgs } from 'node:util';
import { createNodeTransport, socketControlOf, UDP_SOCKETS_MAX } from '../src/net/index.ts';
import { type Cell, HOST, runCell } from '../test/support/peak-load/cell.ts';
import { HAS_ROLE, runRole } from '../test/support/peak-load/roles.ts';
import { measureOwners } from './support/overloaded-owner.ts';
import { Report, type Row } from './support/report.ts';

const { values, positionals } = parseArgs({
	allowPositionals: true,
	options: {
		json: { type: 'boolean', default: false },
		seconds: { type: 'string', default: '30' },
		only: { type: 'string', default: '' },
	},
});

const IS_OWNER = positionals.join() === 'owner';
const SECONDS = Number(values.seconds);

type Case = Omit<Cell, 'udpSockets' | 'seconds'>;

interface Part {
	readonly cases: readonly Case[];
	/** Blocked turns use no CPU time, so their clusters can share two cores. */
	readonly cellsAtOnce: number;
}

function withAndWithoutTcp(cases: readonly Omit<Case, 'streams'>[]): Case[] {
	return [true, false].flatMap((streams) => cases.map((each) => ({ ...each, streams })));
}

const TURNS_MS = [100, 300, 1_000, 2_000, 3_000];

const PARTS: Readonly<Record<string, Part>> = {
	turns: {
		cases: withAndWithoutTcp([12, 100].flatMap((members) => TURNS_MS.map((turnMs) => ({ members, load: { turnMs } })))),
		cellsAtOnce: 6,
	},
	http: {
		cases: [200, 1_000].map((connections) => ({ members: 100, load: { connections }, streams: true })),
		cellsAtOnce: 1,
	},
	'scale-up': { cases: withAndWithoutTcp([{ members: 10, growsTo: 160, load: { turnMs: 550 } }]), cellsAtOnce: 2 },
};

function describeCase({ load, members, growsTo, streams }: Case): Row {
	return {
		load: 'turnMs' in load ? `turns of ${load.turnMs} ms` : `HTTP on ${load.connections} connections`,
		members: growsTo === undefined ? `${members}` : `${members} to ${growsTo}`,
		TCP: streams ? 'yes' : 'no',
	};
}

/** The rows have the order of the cases. */
async function measure({ cases, cellsAtOnce }: Part, report: Report): Promise<Row[]> {
	const chosen = cases.filter((each) => new RegExp(values.only).test(Object.values(describeCase(each)).join(' ')));
	const rows: Record<string, string | number>[] = chosen.map((each) => ({ ...describeCase(each) }));
	const cells = chosen.flatMap((each, row) =>
		[UDP_SOCKETS_MAX, 1].map((udpSockets) => ({ row, cell: { ...each, udpSockets, seconds: SECONDS } })),
	);
	const queue = cells.entries();
	const outcomes = new Array<Row>(cells.length);
	const runQueued = async (): Promise<void> => {
		for (const [index, { cell }] of queue) {
			report.progress(`${index + 1} of ${cells.length}`);
			outcomes[index] = await measureCell(cell);
		}
	};
	await Promise.all(Array.from({ length: cellsAtOnce }, runQueued));
	for (const [index, { row }] of cells.entries()) Object.assign(rows[row]!, outcomes[index]);
	return rows;
}

async function measureCell(cell: Cell): Promise<Row> {
	const { medianTurnMs, falseDeaths, failed } = await runCell(process.argv[1]!, cell);
	if (cell.udpSockets === 1) return { 'one socket: false deaths': falseDeaths, 'one socket: failed': failed };
	return { 'median turn ms': medianTurnMs, 'false deaths': falseDeaths, failed };
}

async function checkGroups(): Promise<void> {
	const transport = createNodeTransport({ host: HOST, port: 0, streams: false });
	await transport.open(() => undefined);
	const hasGroup = socketControlOf(transport).socketCount?.() === UDP_SOCKETS_MAX;
	await transport.close();
	if (!hasGroup) throw new Error(`Node.js ${process.version} on ${process.platform} cannot bind a group of sockets`);
}

async function main(): Promise<void> {
	if (IS_OWNER) return measureOwners(SECONDS, new RegExp(values.only), values.json);
	const names = positionals.length > 0 ? positionals : Object.keys(PARTS);
	const unknown = names.find((name) => !(name in PARTS));
	if (unknown) throw new RangeError(`${unknown} is none of ${Object.keys(PARTS).join(', ')}; owner runs alone`);
	await checkGroups();
	const report = new Report(
		`One member is busy, or both seeds in a cluster that grows. For ${SECONDS} s, the idle members send them ten requests a second in total, with a timeout of ten turns and at least 5 s. Each cell is one run. The busy members have ${UDP_SOCKETS_MAX} UDP sockets, except in the last two columns.`,
		values.json,
	);
	for (const name of names) for (const row of await measure(PARTS[name]!, report)) report.add(row);
	report.print();
}

await (HAS_ROLE ? runRole() : main());
