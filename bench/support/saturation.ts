// Compares the stores of a rate limiter while floods saturate the three processes of a service, which share one core.

import { type ChildProcess, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '../../test/support/ports.ts';
import { startRedisServer } from '../../test/support/redis.ts';
import { buildBaseline } from './baseline.ts';
import { end, forkRole } from './fork.ts';
import { type FloodResult, flood } from './http-flood.ts';
import { FRAMEWORKS, type ServerSetup } from './limited-server.ts';
import { type Report, round, spread } from './report.ts';

/** The connections to each process. */
const FLOODS: Readonly<Record<string, readonly number[]>> = {
	even: [100, 100, 100],
	uneven: [300, 30, 30],
	heavy: [300, 300, 300],
	// One process that is flooded suddenly among idle ones looks paused, so the limit is not exact.
	sudden: [300, 2, 2],
};
const WARM_UP = { connections: [2, 2, 2], ms: 700 };
/** Lets the processes become idle between two floods. */
const REST_MS = 700;
/** With longer turns, a check and its reply take longer than a check may wait. */
const TURN_MS_MAX = 5_000;

export interface SaturationOptions {
	readonly framework: string;
	readonly floods: readonly string[];
	readonly ms: number;
	readonly runs: number;
	/** Also measures this commit, alone and in a cluster with the current version. */
	readonly against: string | undefined;
}

interface Result extends FloodResult {
	readonly store: string;
	readonly flood: string;
	readonly turnMs: number;
}

export async function measureSaturation(report: Report, options: SaturationOptions): Promise<void> {
	const { against, floods, runs } = options;
	checkChoice('framework', options.framework, FRAMEWORKS);
	for (const name of floods) checkChoice('floods', name, FLOODS);
	const current = process.argv[1]!;
	const stores: Record<string, readonly string[]> = { mesh: [current, current, current] };
	stores.Redis = stores.mesh!;
	if (against) {
		const earlier = await buildBaseline('bench/counters.ts', against);
		stores[against] = [earlier, earlier, earlier];
		stores.mixed = [current, earlier, current];
	}
	const results: Result[] = [];
	for (let run = 1; run <= runs; run++) {
		for (const [store, programs] of Object.entries(stores)) {
			report.progress(`run ${run}: ${store}`);
			results.push(...(await floodService(store, programs, options)));
		}
	}
	for (const name of floods)
		for (const store of Object.keys(stores))
			addRow(
				report,
				results.filter((each) => each.flood === name && each.store === store),
			);
	const overloaded = results.filter(({ store, turnMs }) => store === 'mesh' && turnMs > TURN_MS_MAX).length;
	if (overloaded > 0) report.note(`floods with a turn above ${TURN_MS_MAX} ms; repeat the run`, overloaded);
}

function checkChoice(option: string, value: string, choices: object): void {
	if (!(value in choices))
		throw new RangeError(`--${option}: ${value} is not one of ${Object.keys(choices).join(', ')}`);
}

async function floodService(name: string, programs: readonly string[], options: SaturationOptions): Promise<Result[]> {
	const redis = name === 'Redis' ? await startRedisServer() : undefined;
	const store = redis
		? { redis: Number(new URL(redis.url).port) }
		: { mesh: await Promise.all(programs.map(freePort)) };
	const framework = options.framework as ServerSetup['framework'];
	const servers = programs.map((program, index) =>
		forkRole({ framework, index, store } satisfies ServerSetup, () => undefined, program),
	);
	try {
		const ports = await Promise.all(servers.map(async (server) => (await once(server, 'message'))[0].port));
		await flood(ports, WARM_UP.connections, WARM_UP.ms);
		shareOneCore(servers);
		const results: Result[] = [];
		for (const each of options.floods) {
			await sleep(REST_MS);
			const result = await flood(ports, FLOODS[each]!, options.ms);
			results.push({ ...result, store: name, flood: each, turnMs: await takeLongestTurn(servers) });
		}
		return results;
	} finally {
		await Promise.all([...servers.map(end), redis?.stop()]);
	}
}

function shareOneCore(servers: readonly ChildProcess[]): void {
	const [lastCore] = /\d+(?=\s*$)/.exec(execFileSync('taskset', ['-cp', `${process.pid}`], { encoding: 'utf8' }))!;
	for (const { pid } of servers) execFileSync('taskset', ['-acp', lastCore, `${pid}`]);
}

async function takeLongestTurn(servers: readonly ChildProcess[]): Promise<number> {
	for (const server of servers) server.send('turn');
	return Math.max(...(await Promise.all(servers.map(async (server) => (await once(server, 'message'))[0].turnMs))));
}

const excessPercent = ({ excess, due }: Result): number => (100 * excess) / due;
const most = (results: readonly Result[], of: (result: Result) => number): number =>
	round(Math.max(...results.map(of)));

function addRow(report: Report, runs: readonly Result[]): void {
	report.add({
		flood: runs[0]!.flood,
		store: runs[0]!.store,
		'excess admissions, %': most(runs, excessPercent),
		'false rejections': most(runs, ({ rejected }) => rejected),
		'p99 ms': round(spread(runs.map(({ p99Ms }) => p99Ms)).median),
		'longest turn, ms': most(runs, ({ turnMs }) => turnMs),
	});
}
