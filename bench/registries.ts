// Measures a registry on five processes: how fast a sixth has all entries, the longest turn of an event loop, and memory. Needs Linux.
//   npm run bench -- registries [--entries 20000] [--rate 200] [--runs 5] [--json]

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createMesh } from '../src/mesh/index.ts';
import { end, forkRole, role, sendToParent } from './support/fork.ts';
import { heapBytes, threadMs, watchTurns } from './support/load.ts';
import { Report, round, spread } from './support/report.ts';

const WRITERS = 5;

interface Setup {
	readonly name: string;
	readonly seeds: readonly string[];
	/** Of this process, and of the whole cluster. */
	readonly entries: number;
	readonly total: number;
	readonly rate: number;
}

type Command = 'sample' | 'memory' | 'leave';

type Completion = Record<'completeMs' | 'cpuMs', number>;

/** Since the previous sample. */
type Sample = Record<'turnMs' | 'suspicions', number>;

async function child({ name, seeds, entries, total, rate }: Setup): Promise<void> {
	const emptyBytes = heapBytes();
	const sample: Sample = { turnMs: 0, suspicions: 0 };
	const [startedAt, startCpuMs] = [performance.now(), threadMs()];
	const mesh = await createMesh({ name, seeds, bindHost: '127.0.0.1', port: 0 });
	const takeLongestTurn = watchTurns();
	mesh.on('suspect', () => sample.suspicions++);
	const registry = mesh.registry('online');
	let reported = 0;
	registry.on('change', ({ added, removed }) => {
		reported += added.length - removed.length;
	});
	// About 90 bytes as an entry.
	const userOf = (serial: number): object => ({ user: `${name}-${serial}`, device: 'browser', since: Date.now() });
	const add = (serial: number): (() => void) => registry.add(`user:${name}:${serial}`, userOf(serial)).remove;
	const removers: (() => void)[] = [];
	while (removers.length < entries) if (removers.push(add(removers.length)) % 200 === 0) await sleep(1);
	sendToParent({ port: mesh.address.port });
	await mesh.ready();
	while (reported < total || registry.unsynced.length > 0) await sleep(5);
	const completeMs = performance.now() - startedAt;
	// A user leaves and another arrives: two changes.
	const churnedAt = performance.now();
	let serial = 0;
	const churn = (): void => {
		for (; serial < ((performance.now() - churnedAt) * rate) / 2_000; serial++) {
			removers[serial % entries]!();
			removers[serial % entries] = add(entries + serial);
		}
	};
	if (entries > 0) setInterval(churn, 5);
	process.on('message', (command: Command) => {
		sample.turnMs = takeLongestTurn();
		if (command === 'leave') void mesh.leave().then(() => process.exit());
		else
			sendToParent(command === 'memory' ? { ...mesh.status.registries![0], heap: heapBytes() - emptyBytes } : sample);
		sample.suspicions = 0;
	});
	sendToParent({ completeMs, cpuMs: threadMs() - startCpuMs });
}

/** Starts a process, and resolves when it has added its entries. */
async function start(setup: Setup): Promise<{ node: ChildProcess; seed: string; complete: Promise<Completion> }> {
	const node = forkRole(setup, () => undefined);
	const complete = new Promise<Completion>((resolve) => {
		node.on('message', (message: Completion) => 'completeMs' in message && resolve(message));
	});
	const [{ port }] = await once(node, 'message');
	return { node, seed: `127.0.0.1:${port}`, complete };
}

async function ask<Reply>(node: ChildProcess, command: Command): Promise<Reply> {
	node.send(command);
	return (await once(node, 'message'))[0];
}

async function main(): Promise<void> {
	const { values } = parseArgs({
		options: {
			entries: { type: 'string', default: '20000' },
			rate: { type: 'string', default: '200' },
			runs: { type: 'string', default: '5' },
			json: { type: 'boolean' },
		},
	});
	const [entries, rate, runs] = [Number(values.entries), Number(values.rate), Number(values.runs)];
	const claim = `${WRITERS} processes with ${entries} entries and ${rate} changes a second each; turns in CPU time.`;
	const report = new Report(claim, !!values.json);
	const total = WRITERS * entries;
	const writers: Awaited<ReturnType<typeof start>>[] = [];
	const seeds = (): string[] => writers.map(({ seed }) => seed);
	for (let i = 0; i < WRITERS; i++) writers.push(await start({ name: `n${i}`, seeds: seeds(), entries, total, rate }));
	await Promise.all(writers.map(({ complete }) => complete));
	const nodes = writers.map(({ node }) => node);
	const record = async (phase: string, of: readonly ChildProcess[], join?: Completion): Promise<void> => {
		const samples = await Promise.all(of.map((node) => ask<Sample>(node, 'sample')));
		report.add({
			phase,
			'complete, ms': join ? round(join.completeMs) : '',
			'its CPU time, ms': join ? round(join.cpuMs) : '',
			'longest turn, ms': round(Math.max(...samples.map(({ turnMs }) => turnMs))),
			suspicions: samples.reduce((sum, { suspicions }) => sum + suspicions, 0),
		});
	};
	await record('the writers start', nodes);
	await sleep(5_000);
	await record('steady changes', nodes);
	const times: number[] = [];
	for (let run = 1; run <= runs; run++) {
		const { node, complete } = await start({ name: `joiner${run}`, seeds: seeds(), entries: 0, total, rate });
		const join = await complete;
		times.push(join.completeMs);
		await record(`join ${run}`, [...nodes, node], join);
		const { heap, bytes, entries: listed } = await ask<Record<'heap' | 'bytes' | 'entries', number>>(node, 'memory');
		report.note('bytes per listed entry, encoded', round(bytes / listed));
		report.note('bytes per listed entry, on the heap', round(heap / listed));
		node.send('leave');
		await once(node, 'exit');
	}
	const leaver = nodes.pop()!;
	leaver.send('leave');
	await once(leaver, 'exit');
	await sleep(1_000);
	await record('a writer leaves', nodes);
	const { median, max } = spread(times);
	report.note('until a joining process is complete', `median ${round(median)} ms, at worst ${round(max)} ms`);
	await Promise.all(nodes.map(end));
	report.print();
}

const setup = role<Setup>();
await (setup ? child(setup) : main());
