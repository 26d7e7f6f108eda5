// Measures the packets and system calls saved by sending five updates per packet instead of one. Target: 75 % fewer.

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { DEFAULTS, totalTraffic } from '../src/swim/index.ts';
import { until } from '../test/support/until.ts';
import { Cluster } from './support/cluster.ts';
import { forkRole, role, sendToParent } from './support/fork.ts';
import { Report, type Row, round, spread } from './support/report.ts';

interface NodesRole {
	readonly nodes: number;
	/** Members that change a tag at the same time. */
	readonly changes: number;
	readonly updatesPerPacket: number;
	readonly seconds: number;
}

/** Totals of all nodes while the updates spread. */
interface Traffic {
	/** Time until every view had every change; 0 if there were no changes. */
	readonly tookMs: number;
	readonly packets: number;
	readonly bytes: number;
	readonly cpuSeconds: number;
}

/** System calls of a traced run, by name. */
type Calls = ReadonlyMap<string, number>;

/** Wait for the startup gossip to finish before measuring. */
const SETTLE_MS = 15_000;

async function runNodes({ nodes, changes, updatesPerPacket, seconds }: NodesRole): Promise<void> {
	const cluster = new Cluster({ updatesPerPacket });
	await cluster.start(nodes);
	await cluster.complete(nodes);
	await setTimeout(SETTLE_MS);
	let received = 0;
	for (const mesh of cluster.nodes) mesh.on('update', () => received++);
	const sent = (key: 'packetsSent' | 'bytesSent'): number =>
		cluster.nodes.reduce((sum, mesh) => sum + totalTraffic(mesh.status.counters, key), 0);
	sendToParent({ ready: true });
	await once(process, 'message');
	const before = { packets: sent('packetsSent'), bytes: sent('bytesSent'), cpu: process.cpuUsage() };
	const startedAt = performance.now();
	for (const mesh of cluster.nodes.slice(0, changes)) void mesh.setTags({ change: 'x'.repeat(16) });
	await until('every view has every change', () => received >= changes * (nodes - 1), seconds * 1_000, 2);
	const tookMs = performance.now() - startedAt;
	await setTimeout(seconds * 1_000 - tookMs);
	const { user, system } = process.cpuUsage(before.cpu);
	sendToParent({
		tookMs,
		packets: sent('packetsSent') - before.packets,
		bytes: sent('bytesSent') - before.bytes,
		cpuSeconds: (user + system) / 1e6,
	} satisfies Traffic);
}

/** Measures one run in a child process. `trace` is awaited just before the measurement starts. */
async function measure(given: NodesRole, trace?: (child: ChildProcess) => Promise<void>): Promise<Traffic> {
	let traffic: Traffic | undefined;
	const child = forkRole(given, (message: Traffic | { ready: true }) => {
		if ('ready' in message) {
			void Promise.resolve(trace?.(child)).then(() => child.send({ go: true }));
			return;
		}
		traffic = message;
		child.disconnect();
	});
	await once(child, 'exit', { signal: AbortSignal.timeout(SETTLE_MS + given.seconds * 1_000 + 60_000) });
	if (traffic === undefined) throw new Error(`${given.nodes} nodes ended before they had measured`);
	return traffic;
}

/** Repeats the run under strace to count system calls. Its timings are discarded, because strace slows it down. */
async function trace(given: NodesRole): Promise<Calls> {
	let summary: Promise<string> | undefined;
	await measure(given, async ({ pid }) => {
		const strace = spawn('strace', ['-f', '-c', '-U', 'calls,name', '-p', String(pid)], {
			stdio: ['ignore', 'ignore', 'pipe'],
		});
		// strace prints a line once it has attached to all threads.
		const [attached] = await once(strace.stderr, 'data');
		summary = text(strace.stderr);
		if (!/attached/.test(String(attached))) throw new Error(`strace: ${attached}`);
	});
	return callsOf((await summary) ?? '');
}

function callsOf(summary: string): Calls {
	const lines = [...summary.matchAll(/^\s*(\d+)\s+(\w+)\s*$/gm)];
	return new Map(lines.map(([, calls, name]) => [name as string, Number(calls)]));
}

function rowOf(what: string, given: NodesRole, runs: readonly Traffic[], calls: Calls | undefined): Row {
	const median = (of: (traffic: Traffic) => number): number => spread(runs.map(of)).median;
	const perNode = (count: number): number => count / given.nodes / given.seconds;
	const counted = (...names: readonly string[]): number | string =>
		calls === undefined ? '–' : round(perNode(names.reduce((sum, name) => sum + (calls.get(name) ?? 0), 0)));
	return {
		what,
		'all views ms': given.changes > 0 ? round(median(({ tookMs }) => tookMs)) : '–',
		'packets/s': round(perNode(median(({ packets }) => packets))),
		'bytes/s': round(perNode(median(({ bytes }) => bytes))),
		'CPU %': round(100 * perNode(median(({ cpuSeconds }) => cpuSeconds))),
		'sends/s': counted('sendmsg', 'sendmmsg', 'sendto'),
		'receives/s': counted('recvmsg', 'recvmmsg', 'recvfrom'),
		'system calls/s': counted('total'),
	};
}

async function runBench(): Promise<void> {
	const { values } = parseArgs({
		options: {
			/** Small enough for the process to keep up under strace. */
			nodes: { type: 'string', default: '50' },
			changes: { type: 'string', default: '20' },
			seconds: { type: 'string', default: '10' },
			runs: { type: 'string', default: '3' },
			json: { type: 'boolean', default: false },
		},
	});
	const [nodes, changes, seconds] = [Number(values.nodes), Number(values.changes), Number(values.seconds)];
	const report = new Report(
		`Statistic ${nodes} nodes in one process ${changes} change a tag at the same time: five updates per packet against one, on real sockets. Means per node over ${seconds} s; medians of the runs.`,
		values.json,
	);
	const rest: NodesRole = { nodes, seconds, changes: 0, updatesPerPacket: DEFAULTS.updatesPerPacket };
	const cases: readonly (readonly [string, NodesRole])[] = [
		['idle', rest],
		['five updates per packet', { ...rest, changes }],
		['one update per packet', { ...rest, changes, updatesPerPacket: 1 }],
	];
	const runs = cases.map((): Traffic[] => []);
	for (let run = 0; run < Number(values.runs); run++) {
		for (const [at, [what, given]] of cases.entries()) {
			report.progress(`${what}: ${run + 1} of ${values.runs}`);
			runs[at]?.push(await measure(given));
		}
	}
	const canTrace = spawnSync('strace', ['-V']).status === 0;
	for (const [at, [what, given]] of cases.entries()) {
		report.progress(`${what}: system calls`);
		report.add(rowOf(what, given, runs[at] as Traffic[], canTrace ? await trace(given) : undefined));
	}
	report.print();
	if (!canTrace) console.error('system calls were not counted: there is no strace');
}

const given = role<NodesRole>();
await (given === undefined ? runBench() : runNodes(given));
