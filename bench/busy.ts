// Measures failure detection and requests among members whose event loops are busy.
//   npm run bench -- busy [--members 4] [--seconds 20] [--limit 60] [--only <regular expression>] [--against COMMIT] [--json]
//   npm run bench -- busy crashes [--members 4] [--runs 8] [--limit 60] [--against COMMIT] [--json]
//   npm run bench -- busy simulated [--members 12] [--runs 30] [--json]
// The first two run real processes, and need Linux.

import type { ChildProcess } from 'node:child_process';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { quantile } from '../src/base/index.ts';
import { crashAmongBusy } from '../test/support/busy-crash.ts';
import { buildBaseline } from './support/baseline.ts';
import { type MemberMessage, type MemberRole, runMember, type Work } from './support/busy-member.ts';
import { end, forkRole, machineMs, role } from './support/fork.ts';
import { Report, type Row, round, spread } from './support/report.ts';

/** A CPU limit of 0.1 cores: the kernel stops the process for the rest of each period. */
const QUOTA_MS = 10;
const QUOTA_PERIOD_MS = 100;
const START_LIMIT_MS = 60_000;
/** The time for the members to open their connections and place their jobs. */
const SETTLE_MS = 5_000;
/** The processes mostly wait, so clusters share the host. More would saturate two cores, and lengthen the turns. */
const PROCESSES_AT_ONCE = 16;

const LOADS: Readonly<Record<string, Work>> = {
	'300 ms': { kind: 'even', turnMs: 300 },
	'0 to 300 ms': { kind: 'irregular', turnMs: 300 },
	'10 ms on 0.1 CPU': { kind: 'cpu', turnMs: 10 },
	'1 s': { kind: 'even', turnMs: 1_000 },
};

const CRASH_LOAD = '300 ms';
const SIMULATED_TURNS_MS = [100, 150, 200, 300];

const { values, positionals } = parseArgs({
	allowPositionals: true,
	options: {
		json: { type: 'boolean', default: false },
		members: { type: 'string' },
		runs: { type: 'string' },
		seconds: { type: 'string', default: '20' },
		limit: { type: 'string', default: '60' },
		only: { type: 'string', default: '' },
		against: { type: 'string' },
	},
});

interface Version {
	readonly version: string | undefined;
	readonly script: string | undefined;
}

interface Scenario extends Version {
	readonly busy: 'one' | 'all';
	readonly work: string;
}

interface Sizes {
	readonly members: number;
	readonly steadyMs: number;
	readonly limitMs: number;
}

class Member {
	readonly name: string;
	readonly child: ChildProcess;
	messages: MemberMessage[] = [];
	address: string | undefined;
	isRunning = true;

	constructor(given: MemberRole, script: string | undefined) {
		this.name = given.name;
		const receive = (message: MemberMessage): void => {
			if (message.type === 'listening') this.address = message.address;
			else this.messages.push(message);
		};
		this.child = forkRole(given, receive, script);
	}

	get isReady(): boolean {
		return this.messages.some(({ type }) => type === 'ready');
	}

	hasDeclaredDead(name: string): boolean {
		return this.messages.some((message) => message.type === 'dead' && message.member === name);
	}

	async limitCpu(): Promise<void> {
		while (this.isRunning) {
			this.child.kill('SIGSTOP');
			await setTimeout(QUOTA_PERIOD_MS - QUOTA_MS);
			if (this.isRunning) this.child.kill('SIGCONT');
			await setTimeout(QUOTA_MS);
		}
	}

	stop(signal: NodeJS.Signals): void {
		this.isRunning = false;
		this.child.kill(signal);
	}
}

/** The seconds until the condition holds; infinite if it does not within the limit. */
async function secondsUntil(condition: () => unknown, limitMs: number): Promise<number> {
	const startedAt = machineMs();
	while (!condition()) {
		if (machineMs() - startedAt > limitMs) return Number.POSITIVE_INFINITY;
		await setTimeout(20);
	}
	return Number(((machineMs() - startedAt) / 1_000).toFixed(1));
}

async function startCluster(all: Member[], size: number, script: string | undefined): Promise<string[]> {
	const first = new Member({ name: 'n0', seeds: [] }, script);
	all.push(first);
	await secondsUntil(() => first.address, START_LIMIT_MS);
	const seeds = [first.address!];
	while (all.length < size) all.push(new Member({ name: `n${all.length}`, seeds }, script));
	const seconds = await secondsUntil(() => all.every(({ isReady }) => isReady), START_LIMIT_MS);
	if (!Number.isFinite(seconds)) throw new Error('the idle cluster did not start');
	await setTimeout(SETTLE_MS);
	return all.map(({ address }) => address!);
}

/** What has happened since the messages were last cleared, although no process has failed. */
function steadyFigures(all: readonly Member[]): Row {
	const messages = all.flatMap((member) => member.messages);
	const requests = messages.filter((message) => message.type === 'request');
	const latencies = requests.map(({ ms }) => ms).sort((a, b) => a - b);
	const turns = messages.flatMap((message) => (message.type === 'turn' ? message.ms : [])).sort((a, b) => a - b);
	return {
		'turn p90 ms': round(quantile(turns, 0.9) ?? 0),
		'false deaths': new Set(messages.flatMap((message) => (message.type === 'dead' ? message.member : []))).size,
		missed: messages.filter(({ type }) => type === 'missed').length,
		'aborted jobs': messages.filter(({ type }) => type === 'abort').length,
		requests: requests.length,
		failed: requests.filter(({ hasFailed }) => hasFailed).length,
		'p99 ms': round(quantile(latencies, 0.99) ?? 0),
	};
}

/** Sends the signal to the victim. Returns the seconds until it is dead in every view. */
function detect(all: readonly Member[], victim: Member, signal: NodeJS.Signals, limitMs: number): Promise<number> {
	victim.stop(signal);
	return secondsUntil(() => all.every((each) => !each.isRunning || each.hasDeclaredDead(victim.name)), limitMs);
}

async function endCluster(all: readonly Member[]): Promise<void> {
	for (const member of all) member.stop('SIGKILL');
	await Promise.all(all.map(({ child }) => end(child)));
}

async function measure({ busy, work: title, version, script }: Scenario, sizes: Sizes): Promise<Row> {
	const work = LOADS[title]!;
	const all: Member[] = [];
	try {
		const seeds = await startCluster(all, sizes.members, script);
		for (const member of all) member.messages = [];
		for (const member of busy === 'all' ? all : all.slice(0, 1)) {
			member.child.send(work);
			if (work.kind === 'cpu') void member.limitCpu();
		}
		await setTimeout(sizes.steadyMs);
		const steady = steadyFigures(all);
		for (const member of all) member.messages = [];
		const crash = await detect(all, all[1]!, 'SIGKILL', sizes.limitMs);
		const stopped = await detect(all, all[2]!, 'SIGSTOP', sizes.limitMs);
		const joiner = new Member({ name: 'new', seeds, work }, script);
		all.push(joiner);
		await secondsUntil(() => joiner.address, START_LIMIT_MS);
		if (work.kind === 'cpu') void joiner.limitCpu();
		const ready = await secondsUntil(() => joiner.isReady, sizes.limitMs);
		const times = { 'crash s': crash, 'stopped s': stopped, 'ready s': ready };
		return { ...(version && { version }), busy, work: title, ...steady, ...times };
	} finally {
		await endCluster(all);
	}
}

/** Returns the seconds until each failure is known in every view. All processes are busy. */
async function failInTurn({ script }: Version, { members, limitMs }: Sizes): Promise<Record<string, number>> {
	const work = LOADS[CRASH_LOAD]!;
	const all: Member[] = [];
	try {
		const seeds = await startCluster(all, members, script);
		for (const { child } of all) child.send(work);
		await setTimeout(SETTLE_MS);
		const newcomer = new Member({ name: 'new', seeds, work }, script);
		all.push(newcomer);
		await secondsUntil(() => newcomer.isReady, limitMs);
		const failures = [
			['crash of a newcomer', newcomer, 'SIGKILL'],
			['crash', all[1]!, 'SIGKILL'],
			['stopped', all[2]!, 'SIGSTOP'],
		] as const;
		const seconds: Record<string, number> = {};
		for (const [what, victim, signal] of failures) {
			await setTimeout(SETTLE_MS);
			seconds[what] = await detect(all, victim, signal, limitMs);
		}
		return seconds;
	} finally {
		await endCluster(all);
	}
}

function realSizes(): Sizes {
	const members = Number(values.members ?? 4);
	if (!(members >= 4)) throw new RangeError(`--members: ${values.members} is not 4 or more; two of them fail`);
	return { members, steadyMs: 1_000 * Number(values.seconds), limitMs: 1_000 * Number(values.limit) };
}

async function versions(): Promise<Version[]> {
	const { against } = values;
	const current = { version: against && 'current', script: undefined };
	return against ? [current, { version: against, script: await buildBaseline('bench/busy.ts', against) }] : [current];
}

/** Measures several clusters at once. The results have the order of the cases. */
async function measureAll<Case, Result>(
	report: Report,
	cases: readonly Case[],
	sizes: Sizes,
	measureOne: (each: Case, sizes: Sizes) => Promise<Result>,
): Promise<Result[]> {
	const results: Result[] = [];
	const queue = cases.entries();
	const runQueued = async (): Promise<void> => {
		for (const [index, each] of queue) {
			report.progress(`${index + 1} of ${cases.length}`);
			results[index] = await measureOne(each, sizes);
		}
	};
	await Promise.all(Array.from({ length: Math.max(1, Math.floor(PROCESSES_AT_ONCE / sizes.members)) }, runQueued));
	return results;
}

async function measureService(): Promise<Report> {
	const sizes = realSizes();
	const report = new Report(
		`${sizes.members} processes send ten requests a second each, while one or all have long turns of the event loop. The counts cover ${values.seconds} s without a fault. Then one process is killed, one is stopped for good, and a busy one starts; the times are until every view has the death, and until the new process is ready.`,
		values.json,
	);
	const compared = await versions();
	const scenarios = (['one', 'all'] as const)
		.flatMap((busy) => Object.keys(LOADS).flatMap((work) => compared.map((each) => ({ ...each, busy, work }))))
		.filter(({ busy, work }) => new RegExp(values.only).test(`${busy} ${work}`));
	for (const row of await measureAll(report, scenarios, sizes, measure)) report.add(row);
	return report;
}

async function measureCrashes(): Promise<Report> {
	const sizes = realSizes();
	const report = new Report(
		`${sizes.members} processes and a newcomer, which joins during the load, all have long turns. The newcomer is killed, then another process, and a third is stopped for good. The times are until every view has the death.`,
		values.json,
	);
	for (const each of await versions()) {
		const cases = Array.from({ length: Number(values.runs ?? 8) }, () => each);
		const results = await measureAll(report, cases, sizes, failInTurn);
		for (const what of Object.keys(results[0]!)) {
			const { runs, median, min, max } = spread(results.map((seconds) => seconds[what]!));
			const times = { 'median s': round(median), 'min s': min, 'max s': max };
			report.add({ ...(each.version && { version: each.version }), what, work: CRASH_LOAD, runs, ...times });
		}
	}
	return report;
}

async function simulateCrashes(): Promise<Report> {
	const [members, runs] = [Number(values.members ?? 12), Number(values.runs ?? 30)];
	const report = new Report(
		`One of ${members} processes crashes while all have long turns. The times are in turns, until every view has the death, from ${runs} seeds.`,
		values.json,
	);
	for (const turnMs of SIMULATED_TURNS_MS) {
		for (const isNewcomer of [false, true]) {
			const joined = isNewcomer ? 'during the load' : 'before the load';
			report.progress(`${turnMs} ms, ${joined}`);
			const turns: number[] = [];
			for (let seed = 1; seed <= runs; seed++)
				turns.push((await crashAmongBusy({ members, turnMs, isNewcomer, seed })) / turnMs);
			const { median, p95, max } = spread(turns);
			report.add({ 'turn ms': turnMs, joined, median: round(median), p95: round(p95), max: round(max) });
		}
	}
	return report;
}

const PARTS: Readonly<Record<string, () => Promise<Report>>> = { crashes: measureCrashes, simulated: simulateCrashes };

async function main(): Promise<void> {
	const [name] = positionals;
	const measurePart = name === undefined ? measureService : PARTS[name];
	if (!measurePart) throw new RangeError(`${name} is none of ${Object.keys(PARTS).join(', ')}`);
	(await measurePart()).print();
}

const given = role<MemberRole>();
await (given ? runMember(given) : main());
