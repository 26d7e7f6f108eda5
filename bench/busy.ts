// Measures failure detection and requests in real processes whose event loops are busy. Needs Linux.
//   npm run bench -- busy [--members 4] [--seconds 20] [--limit 60] [--only <regular expression>] [--against COMMIT] [--json]

import type { ChildProcess } from 'node:child_process';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { quantile } from '../src/status/index.ts';
import { buildBaseline } from './support/baseline.ts';
import { type MemberMessage, type MemberRole, runMember, type Work } from './support/busy-member.ts';
import { end, forkRole, machineMs, role } from './support/fork.ts';
import { Report, type Row, round } from './support/report.ts';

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

interface Scenario {
	readonly busy: 'one' | 'all';
	readonly work: string;
	readonly version: string | undefined;
	readonly script: string | undefined;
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

async function measure({ busy, work: title, version, script }: Scenario, sizes: Sizes): Promise<Row> {
	const work = LOADS[title]!;
	const all: Member[] = [];
	const detect = (victim: Member, signal: NodeJS.Signals): Promise<number> => {
		victim.stop(signal);
		const isKnown = (): boolean => all.every((each) => !each.isRunning || each.hasDeclaredDead(victim.name));
		return secondsUntil(isKnown, sizes.limitMs);
	};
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
		const crash = await detect(all[1]!, 'SIGKILL');
		const stopped = await detect(all[2]!, 'SIGSTOP');
		const joiner = new Member({ name: 'new', seeds, work }, script);
		all.push(joiner);
		await secondsUntil(() => joiner.address, START_LIMIT_MS);
		if (work.kind === 'cpu') void joiner.limitCpu();
		const ready = await secondsUntil(() => joiner.isReady, sizes.limitMs);
		const times = { 'crash s': crash, 'stopped s': stopped, 'ready s': ready };
		return { ...(version && { version }), busy, work: title, ...steady, ...times };
	} finally {
		for (const member of all) member.stop('SIGKILL');
		await Promise.all(all.map(({ child }) => end(child)));
	}
}

async function main(): Promise<void> {
	const { values } = parseArgs({
		options: {
			json: { type: 'boolean', default: false },
			members: { type: 'string', default: '4' },
			seconds: { type: 'string', default: '20' },
			limit: { type: 'string', default: '60' },
			only: { type: 'string', default: '' },
			against: { type: 'string' },
		},
	});
	const { against, json, only, seconds } = values;
	const sizes = { members: Number(values.members), steadyMs: 1_000 * +seconds, limitMs: 1_000 * +values.limit };
	if (!(sizes.members >= 4)) throw new RangeError(`--members: ${values.members} is not 4 or more; two of them fail`);
	const report = new Report(
		`${sizes.members} processes send ten requests a second each, while one or all have long turns of the event loop. The counts cover ${seconds} s without a fault. Then one process is killed, one is stopped for good, and a busy one starts; the times are until every view has the death, and until the new process is ready.`,
		json,
	);
	const versions: Pick<Scenario, 'version' | 'script'>[] = [{ version: against && 'current', script: undefined }];
	if (against) versions.push({ version: against, script: await buildBaseline('bench/busy.ts', against) });
	const scenarios = (['one', 'all'] as const)
		.flatMap((busy) => Object.keys(LOADS).flatMap((work) => versions.map((each) => ({ ...each, busy, work }))))
		.filter(({ busy, work }) => new RegExp(only).test(`${busy} ${work}`));
	const rows: Row[] = [];
	const queue = scenarios.entries();
	const runQueued = async (): Promise<void> => {
		for (const [index, scenario] of queue) {
			report.progress(`${index + 1} of ${scenarios.length}`);
			rows[index] = await measure(scenario, sizes);
		}
	};
	await Promise.all(Array.from({ length: Math.max(1, Math.floor(PROCESSES_AT_ONCE / sizes.members)) }, runQueued));
	for (const row of rows) report.add(row);
	report.print();
}

const given = role<MemberRole>();
await (given ? runMember(given) : main());
