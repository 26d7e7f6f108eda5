// Measures 10,000 jobs on three processes that share one core: their start, their idle cost, and a tag update. Needs Linux.
//   npm run bench -- jobs [--count 10000] [--only <regular expression>] [--json]

import { type ChildProcess, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createMesh } from '../src/mesh/index.ts';
import { until } from '../test/support/until.ts';
import { end, forkRole, role, sendToParent } from './support/fork.ts';
import { Report, round } from './support/report.ts';

const KINDS = ['no jobs', 'schedules, not due', 'schedules with a quorum, due at once', 'own with a quorum'] as const;
const PROCESSES = 3;
const IDLE_MS = 5_000;
const UPDATES = 50;
const START_MS_MAX = 30_000;

interface Setup {
	readonly kind: (typeof KINDS)[number];
	readonly count: number;
	readonly name: string;
	readonly seeds: readonly string[];
	readonly dueAt: number;
}

type Sample = Record<'started' | 'cpuMs' | 'bytes', number>;

async function child({ kind, count, name, seeds, dueAt }: Setup): Promise<void> {
	const mesh = await createMesh({ name, seeds, bindHost: '127.0.0.1', port: 0, suspicionTimeoutMs: 30_000 });
	sendToParent({ port: mesh.address.port });
	await mesh.ready({ members: PROCESSES });
	let started = 0;
	const run = (): number => started++;
	for (let i = 0; i < count; i++) {
		if (kind === 'own with a quorum') mesh.own(i, run, { quorum: 2 });
		else if (kind === 'schedules, not due') mesh.schedule(i, () => new Date(dueAt + 86_400_000), run, { quorum: 2 });
		else if (kind !== 'no jobs')
			mesh.schedule(i, (after) => (+after < dueAt ? new Date(dueAt) : null), run, { quorum: 2 });
	}
	process.on('message', async (command: 'sample' | 'update') => {
		if (command === 'update') for (let i = 0; i < UPDATES; i++) await mesh.setTags({ load: `${i}` });
		const { user, system } = process.cpuUsage();
		const { traffic, streamBytesSent } = mesh.status.counters;
		sendToParent({ started, cpuMs: (user + system) / 1_000, bytes: traffic.user.bytesSent + streamBytesSent });
	});
	sendToParent({});
}

async function ask(node: ChildProcess, command: 'sample' | 'update'): Promise<Sample> {
	node.send(command);
	return (await once(node, 'message'))[0];
}

async function measure(report: Report, kind: Setup['kind'], count: number): Promise<void> {
	const nodes: ChildProcess[] = [];
	const seeds: string[] = [];
	let messages = 0;
	const forkedAt = Date.now();
	const dueAt = forkedAt + 15_000;
	for (let i = 0; i < PROCESSES; i++) {
		nodes.push(forkRole({ kind, count, name: `n${i}`, seeds, dueAt }, () => messages++));
		seeds.push(`127.0.0.1:${(await once(nodes[i]!, 'message'))[0].port}`);
	}
	await until('all have registered their jobs', () => messages === 2 * PROCESSES, 60_000);
	const total = async (): Promise<Sample> => {
		const samples = await Promise.all(nodes.map((node) => ask(node, 'sample')));
		const sum = (field: keyof Sample): number => samples.reduce((all, sample) => all + sample[field], 0);
		return { started: sum('started'), cpuMs: sum('cpuMs'), bytes: sum('bytes') };
	};
	const starts = kind.includes('quorum');
	if (starts) await until('all jobs start', async () => (await total()).started >= count, 120_000, 100);
	const startMs = Date.now() - (kind === 'own with a quorum' ? forkedAt : dueAt);
	await sleep(IDLE_MS);
	const before = await total();
	await sleep(IDLE_MS);
	const idle = await total();
	await ask(nodes[0]!, 'update');
	const updated = await total();
	const bytesPerS = (1_000 * (idle.bytes - before.bytes)) / IDLE_MS / PROCESSES;
	report.rows.push({
		jobs: kind,
		starts: idle.started,
		'all started, s': starts ? round(startMs / 1_000) : '',
		'idle CPU, ms/s': round((1_000 * (idle.cpuMs - before.cpuMs)) / IDLE_MS / PROCESSES),
		'idle, sent B/s': round(bytesPerS),
		'tag update, CPU ms': round((updated.cpuMs - idle.cpuMs) / UPDATES / PROCESSES),
	});
	if (starts) report.target(`${kind}: all start within 30 s`, `${round(startMs / 1_000)} s`, startMs <= START_MS_MAX);
	else report.target(`${kind}: nothing is sent`, `${round(bytesPerS)} B/s`, bytesPerS === 0);
	await Promise.all(nodes.map(end));
}

async function main(): Promise<void> {
	const { values } = parseArgs({
		options: {
			count: { type: 'string', default: '10000' },
			only: { type: 'string', default: '' },
			json: { type: 'boolean' },
		},
	});
	const report = new Report(
		`${values.count} jobs on three processes that share one core; costs per process.`,
		!!values.json,
	);
	// The children inherit the core.
	const [, core] = /Cpus_allowed_list:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))!;
	execFileSync('taskset', ['--cpu-list', '--pid', core!, `${process.pid}`]);
	for (const kind of KINDS) if (new RegExp(values.only).test(kind)) await measure(report, kind, Number(values.count));
	report.print();
}

const setup = role<Setup>();
await (setup ? child(setup) : main());
