// Compares start-up time, idle CPU and memory of one node: library, agent, bare Node.js and Go memberlist.

import { type ChildProcess, execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { start, stop } from '../test/support/peers/contender.ts';
import { buildMemberlist, findMemberlist, withFastGossip } from '../test/support/peers/memberlist.ts';
import { freePort } from '../test/support/ports.ts';
import { until } from '../test/support/until.ts';
import { TUNED } from './peers/comparison.ts';
import { Cluster } from './support/cluster.ts';
import { Report, type Row, round, spread } from './support/report.ts';

/** Relative to the repository root. */
const BINARY = 'dist/agent/longbow-mesh.js';
const LIBRARY = resolve('dist/esm/mesh.js');
const MB = 1e6;
const PERIOD_MS = 200;
/** Length of the window in which idle CPU time is measured. */
const WINDOW_MS = 30_000;

/** A program that prints a line when it is ready and then idles. */
interface Program {
	readonly what: string;
	readonly command?: string;
	readonly args: readonly string[];
	/** Text to write to its stdin. */
	readonly input?: string;
	/** Recognizes the output line that signals readiness. */
	readonly isReady?: (line: string) => boolean;
	/** Whether it joins the cluster. */
	readonly isMember: boolean;
	/** Requests each of its interfaces once, to load their code. */
	readonly look?: (line: string) => Promise<void>;
}

const IDLE_NODE: Program = {
	what: 'idle Node.js',
	args: ['-e', 'console.log("ready"); setInterval(() => {}, 1e6)'],
	isMember: false,
};
/** A baseline with the packet rate of a node: it sends and receives one ping and one ack per period. */
const ECHO: Program = {
	what: 'bare Node.js, same packets',
	args: [
		'-e',
		`const [ping, ack] = [Buffer.alloc(40), Buffer.alloc(30, 1)];
		const socket = require('node:dgram').createSocket('udp4');
		socket.on('message', (bytes, { port }) => bytes[0] === 0 && socket.send(ack, port, '127.0.0.1'));
		socket.bind(0, '127.0.0.1', () => {
			setInterval(() => socket.send(ping, socket.address().port, '127.0.0.1'), ${PERIOD_MS});
			console.log('ready');
		});`,
	],
	isMember: false,
};
const LIBRARY_ALONE: Program = {
	what: 'library',
	args: [
		'--input-type=module',
		'-e',
		`import { createMesh } from ${JSON.stringify(LIBRARY)}; await createMesh({ name: 'node-1001', bindHost: '127.0.0.1', port: 0 }); console.log('ready');`,
	],
	isMember: true,
};
const AGENT: Program = {
	what: 'agent',
	args: [BINARY, 'agent', '--log', 'json'],
	isReady: (line) => JSON.parse(line).event === 'ready',
	isMember: true,
	async look(line) {
		const { metrics, status } = JSON.parse(line);
		for (const path of ['/metrics', '/', '/api/v1/members']) await (await fetch(new URL(path, metrics))).text();
		execFileSync(process.execPath, [BINARY, 'members', '--addr', status], { stdio: 'ignore' });
	},
};

function memberlists(): Program[] {
	const program = buildMemberlist();
	const input = (name: string): string => `${JSON.stringify({ do: 'member', name, seeds: [] })}\n`;
	return [
		{ what: 'memberlist', ...program, input: input('node-1003'), isMember: true },
		{ what: TUNED, ...withFastGossip(program), input: input('node-1004'), isMember: true },
	];
}

class Running implements AsyncDisposable {
	readonly program: Program;
	/** The line that it printed when it was ready. */
	readonly line: string;
	/** Time from spawn to readiness. */
	readonly readyMs: number;
	readonly #child: ChildProcess;

	private constructor(program: Program, child: ChildProcess, line: string, readyMs: number) {
		this.program = program;
		this.line = line;
		this.readyMs = readyMs;
		this.#child = child;
	}

	static async start(program: Program): Promise<Running> {
		const { command = process.execPath, args, input = '', isReady = () => true } = program;
		const env = {
			PATH: process.env.PATH,
			LONGBOW_NODE_ID: 'node-1002',
			LONGBOW_GOSSIP_BIND_ADDR: '127.0.0.1',
			LONGBOW_GOSSIP_PORT: '0',
			LONGBOW_META_ADDR: `127.0.0.1:${await freePort()}`,
			LONGBOW_METRICS_ADDR: '127.0.0.1:0',
		};
		const startedAt = performance.now();
		const child = start({ command, args, env });
		child.stdin!.write(input);
		for await (const line of createInterface({ input: child.stdout! })) {
			if (isReady(line)) return new Running(program, child, line, performance.now() - startedAt);
		}
		throw new Error(`${program.what} ended before it was ready`);
	}

	/** CPU time of all threads, from the kernel's nanosecond counters. */
	get cpuMs(): number {
		const { pid } = this.#child;
		const times = readdirSync(`/proc/${pid}/task`).map((thread) => {
			const [nanoseconds] = readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8').split(' ');
			return Number(nanoseconds);
		});
		return times.reduce((sum, time) => sum + time, 0) / 1e6;
	}

	/** Resident memory. */
	get bytes(): number {
		const [, kib] = /^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${this.#child.pid}/status`, 'utf8')) ?? [];
		return 1_024 * Number(kib);
	}

	/** `host:port` of its UDP sockets. Read from /proc, because not every program prints it. */
	get gossip(): string {
		const { pid } = this.#child;
		const own = readdirSync(`/proc/${pid}/fd`).map((fd) => readlinkSync(`/proc/${pid}/fd/${fd}`));
		const sockets = readFileSync(`/proc/${pid}/net/udp`, 'utf8').trim().split('\n').slice(1);
		for (const fields of sockets.map((line) => line.trim().split(/\s+/))) {
			if (own.includes(`socket:[${fields[9]}]`)) return `127.0.0.1:${Number.parseInt(fields[1]!.split(':')[1]!, 16)}`;
		}
		throw new Error(`${this.program.what} has no UDP socket`);
	}

	[Symbol.asyncDispose](): Promise<void> {
		return stop(this.#child);
	}
}

interface Start {
	readonly readyMs: number;
	readonly cpuMs: number;
}

/** Resource use of one process in an idle cluster. */
interface Rest {
	/** Percent of one core at each of the `--minutes`. */
	readonly cpu: readonly number[];
	/** Resident memory at the last of the `--minutes`. */
	readonly bytes: number;
	/** Resident memory after each interface has been used; 0 for programs without interfaces. */
	readonly usedBytes: number;
}

/** Runs all programs concurrently in one cluster of `members` nodes, so that they see the same machine load. */
async function restTogether(
	programs: readonly Program[],
	members: number,
	minutes: readonly number[],
): Promise<Rest[]> {
	const running: Running[] = [];
	const cluster = new Cluster({ protocolPeriodMs: PERIOD_MS });
	try {
		for (const program of programs) running.push(await Running.start(program));
		const guests = running.filter(({ program }) => program.isMember);
		if (members <= guests.length) throw new RangeError(`--members ${members}: use at least ${guests.length + 1}`);
		await cluster.start(members - guests.length);
		await cluster.nodes[0]!.join(guests.map(({ gossip }) => gossip));
		await until('all know each other', () => cluster.nodes.every((mesh) => mesh.members.length === members), 60_000);
		const beganAt = performance.now();
		const cpu = running.map((): number[] => []);
		for (const minute of minutes) {
			await setTimeout(beganAt + minute * 60_000 - performance.now());
			const before = running.map(({ cpuMs }) => cpuMs);
			await setTimeout(WINDOW_MS);
			for (const [i, process] of running.entries()) cpu[i]!.push((100 * (process.cpuMs - before[i]!)) / WINDOW_MS);
		}
		const bytes = running.map((process) => process.bytes);
		const used: number[] = [];
		for (const process of running) {
			await process.program.look?.(process.line);
			used.push(process.program.look ? process.bytes : 0);
		}
		return running.map((_, i) => ({ cpu: cpu[i]!, bytes: bytes[i]!, usedBytes: used[i]! }));
	} finally {
		await cluster.close();
		for (const process of running) await process[Symbol.asyncDispose]();
	}
}

function rowOf(what: string, starts: readonly Start[], rests: readonly Rest[], minutes: readonly number[]): Row {
	const ready = spread(starts.map(({ readyMs }) => readyMs));
	const median = (of: (rest: Rest) => number): number => spread(rests.map(of)).median;
	const used = median(({ usedBytes }) => usedBytes) / MB;
	return {
		what,
		'ready ms': round(ready.median),
		'min–max': `${round(ready.min)}–${round(ready.max)}`,
		'CPU ms until then': round(spread(starts.map(({ cpuMs }) => cpuMs)).median),
		...Object.fromEntries(
			minutes.map((minute, i) => [
				i === minutes.length - 1 ? 'idle CPU %' : `CPU % after ${minute} min`,
				round(median(({ cpu }) => cpu[i]!)),
			]),
		),
		'memory MB': round(median(({ bytes }) => bytes) / MB),
		'after requests MB': used === 0 ? '–' : round(used),
	};
}

const { values } = parseArgs({
	options: {
		starts: { type: 'string', default: '11' },
		/** Number of idle runs. Each lasts until the last of the `--minutes`. */
		rests: { type: 'string', default: '1' },
		minutes: { type: 'string', default: '0.5,5' },
		members: { type: 'string', default: '50' },
		json: { type: 'boolean', default: false },
	},
});
const minutes = values.minutes.split(',').map(Number);
const report = new Report(
	`One process per program: started alternately, then idle together in one cluster of ${values.members}, all with a period of ${PERIOD_MS} ms. Idle CPU use and memory are measured after ${minutes.at(-1)} min, and each CPU use over ${WINDOW_MS / 1_000} s. Medians; MB are 10⁶ bytes, resident.`,
	values.json,
);
const found = findMemberlist();
report.note('memberlist', 'version' in found ? found.version : `missing: ${found.missing}`);
const programs = [IDLE_NODE, ECHO, LIBRARY_ALONE, AGENT, ...('version' in found ? memberlists() : [])];
const starts = programs.map((): Start[] => []);
for (let run = 0; run < Number(values.starts); run++) {
	for (const [i, program] of programs.entries()) {
		report.progress(`${program.what}: ${run + 1} of ${values.starts}`);
		await using running = await Running.start(program);
		starts[i]!.push({ readyMs: running.readyMs, cpuMs: running.cpuMs });
	}
}
const rests = programs.map((): Rest[] => []);
for (let run = 0; run < Number(values.rests); run++) {
	report.progress(`idle: ${run + 1} of ${values.rests}`);
	for (const [i, rest] of (await restTogether(programs, Number(values.members), minutes)).entries())
		rests[i]!.push(rest);
}
for (const [i, { what }] of programs.entries()) report.add(rowOf(what, starts[i]!, rests[i]!, minutes));
report.print();
process.exit();
