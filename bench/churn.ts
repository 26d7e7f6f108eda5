// Measures how long a node blocks the event loop while 2,000 members join, flap and leave.

import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { type Address, quantile } from '../src/base/index.ts';
import { createMesh } from '../src/mesh/index.ts';
import { totalTraffic } from '../src/swim/index.ts';
import { buildBaseline } from './support/baseline.ts';
import { Crowd, ROLE } from './support/crowd.ts';
import { end, forkRole, role, sendToParent } from './support/fork.ts';
import { Report, type Row, round } from './support/report.ts';
import { type Turn, Turns } from './support/turns.ts';

interface ServiceRole {
	readonly seeds: readonly string[];
	/** Requests per second that are routed, among all members and in a group. */
	readonly routesPerS: number;
}

interface ChildMessage {
	readonly address?: Address;
	readonly turns?: readonly Turn[];
	readonly members?: number;
}

const NAME = 'service';
/** Event loop turns longer than this noticeably delay a service's requests. */
const LONG_MS = 5;
const CHANGE_MS = 50;
const JOIN_MS = 5_000;

/** Runs a real node in its own process. Replies to each IPC message with its measurements. */
async function runService({ seeds, routesPerS }: ServiceRole): Promise<void> {
	const mesh = await createMesh({ name: NAME, bindHost: '127.0.0.1', port: 0, streams: false, seeds, tags: ROLE });
	let events = 0;
	mesh.status.onEvent(() => events++);
	const turns = new Turns(() => ({ packets: totalTraffic(mesh.status.counters, 'packetsReceived'), events }));
	const route = (): void => {
		for (const each of [mesh, mesh.group(ROLE)]) each.route(`user:${Math.random()}`);
	};
	if (routesPerS > 0) setInterval(route, 1_000 / routesPerS);
	mesh.on('rebalance', () => undefined);
	process.on('message', () => sendToParent({ turns: turns.take(), members: mesh.members.length }));
	sendToParent({ address: mesh.address });
}

/** Duration of a turn, excluding time spent waiting for a CPU. */
function ownMs({ ms, waitedMs }: Turn): number {
	return ms - waitedMs;
}

function percentShort(turns: readonly Turn[]): number {
	const short = turns.filter((turn) => ownMs(turn) <= LONG_MS);
	return (100 * short.length) / turns.length;
}

function rowOf(what: string, changes: number, { turns = [], members = 0 }: ChildMessage): Row {
	const times = turns.map(ownMs).sort((a, b) => a - b);
	const { did, collectedMs } = turns.reduce((one, other) => (ownMs(other) > ownMs(one) ? other : one));
	return {
		what,
		changes,
		members,
		turns: turns.length,
		[`at most ${LONG_MS} ms`]: `${percentShort(turns).toFixed(2)} %`,
		'p99.9 ms': round(quantile(times, 0.999)!),
		'longest ms': round(times.at(-1)!),
		'in it': `${did.packets} packets, ${did.events} events, ${round(collectedMs)} ms of garbage collection`,
	};
}

/** Returns the total duration of the turns after the join. */
async function measureChurn(
	report: Report,
	values: Readonly<Record<'members' | 'seconds' | 'routes', string>>,
	script?: string,
): Promise<number> {
	const crowd = new Crowd(Number(values.members));
	const waiting: ((message: ChildMessage) => void)[] = [];
	const next = (): Promise<ChildMessage> => new Promise((resolve) => waiting.push(resolve));
	const started = next();
	const given = { seeds: crowd.seeds, routesPerS: Number(values.routes) };
	const service = forkRole<ChildMessage>(given, (message) => waiting.shift()?.(message), script);
	crowd.surround(NAME, (await started).address!);
	const change = (act: () => void): Promise<number> => crowd.change(Number(values.seconds), CHANGE_MS, act);
	const phases: Readonly<Record<string, () => Promise<number>>> = {
		'others join': () => change(() => crowd.join()),
		'members flap': () => change(() => crowd.flap(2_000 + 8_000 * Math.random())),
		'members leave': () => change(() => crowd.leave()),
	};
	const measure = async (what: string, run: () => Promise<number>): Promise<readonly Turn[]> => {
		report.progress(what);
		const changes = await run();
		const message = next();
		service.send({});
		const answer = await message;
		report.add(rowOf(what, changes, answer));
		return answer.turns!;
	};
	await measure('the service joins', () => setTimeout(JOIN_MS, 1));
	const turns: Turn[] = [];
	for (const [what, run] of Object.entries(phases)) turns.push(...(await measure(what, run)));
	report.note(`turns of at most ${LONG_MS} ms after the join`, `${percentShort(turns).toFixed(2)} %`);
	report.note('simulation late by at most, ms', Math.round(crowd.lateMs));
	await end(service);
	crowd.close();
	return turns.reduce((sum, turn) => sum + ownMs(turn), 0);
}

async function runBench(): Promise<void> {
	const { values } = parseArgs({
		options: {
			members: { type: 'string', default: '2000' },
			/** Duration of each phase. */
			seconds: { type: 'string', default: '25' },
			routes: { type: 'string', default: '20' },
			against: { type: 'string' },
			json: { type: 'boolean', default: false },
		},
	});
	const report = new Report(
		`${values.members} members on loopback, of which some join, flap and leave, around one real node that routes ${values.routes} keys a second and listens for rebalance: duration of its event loop turns, excluding time spent waiting for a CPU. Its own join is the warm-up.`,
		values.json,
	);
	const script = values.against && (await buildBaseline('bench/churn.ts', values.against));
	const ms = await measureChurn(report, values);
	if (script) {
		const unprinted = new Report('', true);
		report.against('all turns after the join, ms', ms, await measureChurn(unprinted, values, script));
	}
	report.print();
	process.exit();
}

const given = role<ServiceRole>();
await (given === undefined ? runBench() : runService(given));
