// Real processes with keys, journals, messages, groups and jobs under faults: `--minutes 30 --seed 1`. Needs root.

import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { build } from 'esbuild';
import { randomBelow, seededRandom } from '../../src/swim/index.ts';
import { type Host, Network } from '../netns/support/namespaces.ts';
import { Switchboard } from '../netns/support/switchboard.ts';
import { check, Ledger } from './everything/ledger.ts';
import { JOBS, now, type Snapshot, WORKER, WORKERS } from './everything/protocol.ts';
import { type Deployment, ServiceProcess } from './everything/service-process.ts';

const DURATIONS_MS = [1_000, 2_800, 6_000, 9_000, 15_000];
const RECOVERY_MS = 60_000;
const HEAP_GROWTH_MB_MAX = 16;

const { values } = parseArgs({
	options: { minutes: { type: 'string', default: '30' }, seed: { type: 'string', default: '1' } },
});
if (!(Number(values.minutes) > 0)) throw new RangeError(`--minutes: ${values.minutes} is not a number above 0`);
if (!/^\d+$/.test(values.seed)) throw new RangeError(`--seed: ${values.seed} is not a whole number`);
if (process.getuid?.() !== 0) throw new Error('this soak creates network namespaces; run it as root on Linux');

const random = seededRandom(Number(values.seed));
const network = await Network.create({ hosts: WORKERS + 1 });
const board = await Switchboard.install(network);
const directory = mkdtempSync(join(tmpdir(), 'longbow-soak-'));
const ledger = new Ledger();
const seeds = network.hosts.slice(0, 3).map(({ address }) => address);
const deployment: Deployment = { directory, program: join(directory, 'service.mjs'), ledger, seeds, key: newKey() };
/** Outside the group. It never restarts, so it shows leaks. */
const api = new ServiceProcess(deployment, 'api', network.hosts[0]!, { role: 'api' });
const workers = network.hosts
	.slice(1)
	.map((host, i) => new ServiceProcess(deployment, `w${i}`, host, { ...WORKER, zone: `z${i % 3}` }));
const all = [api, ...workers];

/** Receives the workers in random order. */
type Fault = (a: ServiceProcess, b: ServiceProcess, ...rest: ServiceProcess[]) => Promise<unknown>;

const PLANNED: Readonly<Record<string, Fault>> = {
	async 'rolling restart'(...order) {
		for (const worker of order) {
			await worker.leave();
			await worker.start();
			await eventually('owner-becomes-ready', (snapshots) => snapshots.some(({ isReady }) => !isReady) && worker.id);
		}
	},
	async 'key rotation'() {
		const [old, next] = [deployment.key, newKey()];
		for (const type of ['add', 'use', 'remove'] as const)
			for (const each of all) await each.request({ type, key: type === 'remove' ? old : next });
		deployment.key = next;
	},
};

const FAULTS: Readonly<Record<string, Fault>> = {
	kill: (a) => crash(a, duration()),
	'quick restart of two': (a, b) => Promise.all([crash(a, 0), crash(b, 0)]),
	pause: (a) => a.pause(duration()),
	'long pause and kill': (a, b) => Promise.all([a.pause(12_000), crash(b, duration())]),
	partition: (a, b) => board.part(...sides(a, b)).then(() => sleep(10_000 + duration())),
	'one-way partition': (a) => board.cut(...(shuffled(sides(a)) as [Host[], Host[]])).then(() => sleep(duration())),
	'blocked UDP': (a) => board.part(...sides(a), ['udp']).then(() => sleep(duration())),
	'packet loss and kill': (a) => board.lose(20).then(() => crash(a, duration())),
	async 'partition and restart of the majority'(a, b, ...rest) {
		await board.part(...sides(a, b));
		await Promise.all(rest.map((worker) => crash(worker, 0)));
		await sleep(duration());
	},
};

function newKey(): string {
	return randomBytes(32).toString('hex');
}

function duration(): number {
	return DURATIONS_MS[randomBelow(random, DURATIONS_MS.length)]!;
}

function shuffled<T>(items: readonly T[]): T[] {
	const rest = [...items];
	return items.flatMap(() => rest.splice(randomBelow(random, rest.length), 1));
}

function sides(...inside: ServiceProcess[]): [Host[], Host[]] {
	const hosts = inside.map(({ host }) => host);
	return [hosts, network.hosts.filter((host) => !hosts.includes(host))];
}

async function crash(worker: ServiceProcess, downMs: number): Promise<void> {
	await worker.kill();
	await sleep(downMs);
	await worker.start();
}

function snapshotAll(): Promise<Snapshot[]> {
	return Promise.all(all.map((each) => each.request()));
}

async function eventually(invariant: string, problem: (snapshots: Snapshot[]) => unknown): Promise<void> {
	for (const deadline = now() + RECOVERY_MS; ; await sleep(500)) {
		const found = problem(await snapshotAll());
		if (!found) return;
		check(invariant, now() < deadline, `after ${RECOVERY_MS} ms: ${JSON.stringify(found)}`);
	}
}

async function recover(): Promise<void> {
	await eventually('routes-agree', (snapshots) =>
		snapshots.find(({ alive, replicas }) => alive !== all.length || `${replicas}` !== `${snapshots[0]!.replicas}`),
	);
	await eventually('owner-becomes-ready', (snapshots) => snapshots.find(({ isReady }) => !isReady));
	await eventually('job-runs-on-one-member', (snapshots) =>
		JOBS.map(({ key }) =>
			snapshots.flatMap(({ jobs }) => jobs.filter((job) => job.key === key && job.state !== 'standby')),
		).find((jobs) => jobs.length !== 1 || jobs[0]!.state !== 'running'),
	);
	const zoneOf = (name: string): unknown => workers.find((worker) => worker.name === name)?.tags.zone;
	await eventually('routes-agree', ([first]) => first!.replicas.find((names) => new Set(names.map(zoneOf)).size !== 3));
}

async function heapMb(): Promise<number> {
	return Math.round((await api.request({ type: 'collect' })).heapBytes / 1e5) / 10;
}

console.log(`journals and job logs are in ${directory}, which is kept after a failure`);
await build({
	entryPoints: ['test/soak/everything/service.ts'],
	outfile: deployment.program,
	bundle: true,
	format: 'esm',
	platform: 'node',
	packages: 'external',
});
await Promise.all(all.map((each) => each.start()));
await recover();
await ledger.verify(false, snapshotAll);
const firstHeapMb = await heapMb();
const startedAt = now();
const seconds = (since: number): string => `${((now() - since) / 1_000).toFixed(1)} s`;
const queue: [string, Fault][] = [];
let rounds = 0;
for (; now() - startedAt < Number(values.minutes) * 60_000; rounds++) {
	if (queue.length === 0) queue.push(...shuffled(Object.entries({ ...PLANNED, ...FAULTS })));
	const [name, fault] = queue.pop()!;
	const order = shuffled(workers) as Parameters<Fault>;
	process.stdout.write(`${seconds(startedAt).padStart(8)}  ${name} (${order.map(({ id }) => id).join(' ')}): `);
	await fault(...order);
	await board.heal();
	const healedAt = now();
	await recover();
	await ledger.verify(name in PLANNED, snapshotAll);
	console.log(`recovered in ${seconds(healedAt)}`);
}
const lastHeapMb = await heapMb();
const heap = `the heap of api went from ${firstHeapMb} to ${lastHeapMb} MB`;
check('memory-within-limits', lastHeapMb - firstHeapMb < HEAP_GROWTH_MB_MAX, heap);
await Promise.all(all.map((each) => each.leave()));
await ledger.verify(true, async () => undefined);
network.close();
rmSync(directory, { recursive: true });
const { starts, deliveries, warnings } = ledger.totals;
console.log(
	`passed: ${rounds} rounds, ${starts} job starts, ${deliveries} messages, ${warnings} job warnings; ${heap}`,
);
