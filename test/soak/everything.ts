// Real processes with keys, journals, messages, groups and jobs under faults: `--minutes 30 --seed 1`. Needs root.

import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { build } from 'esbuild';
import { Network } from '../netns/support/namespaces.ts';
import { Switchboard } from '../netns/support/switchboard.ts';
import { check, Ledger } from './everything/ledger.ts';
import { JOBS, now, type Snapshot, WORKER, WORKERS } from './everything/protocol.ts';
import { type Deployment, ServiceProcess } from './everything/service-process.ts';
import { type Fault, FaultDriver } from './faults.ts';

const RECOVERY_MS = 60_000;
const HEAP_GROWTH_MB_MAX = 16;

const { values } = parseArgs({
	options: { minutes: { type: 'string', default: '30' }, seed: { type: 'string', default: '1' } },
});
if (!(Number(values.minutes) > 0)) throw new RangeError(`--minutes: ${values.minutes} is not a number above 0`);
if (!/^\d+$/.test(values.seed)) throw new RangeError(`--seed: ${values.seed} is not a whole number`);
if (process.getuid?.() !== 0) throw new Error('this soak creates network namespaces; run it as root on Linux');

const network = await Network.create({ hosts: WORKERS + 1 });
const driver = new FaultDriver(network, await Switchboard.install(network), Number(values.seed));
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

const PLANNED: Readonly<Record<string, Fault<ServiceProcess>>> = {
	async 'rolling restart'(...order) {
		for (const worker of order) {
			await worker.leave();
			await worker.start();
			await recovers('owner-becomes-ready', (snapshots) => snapshots.some(({ isReady }) => !isReady) && worker.id);
		}
	},
	async 'key rotation'() {
		const [old, next] = [deployment.key, newKey()];
		for (const type of ['add', 'use', 'remove'] as const)
			for (const each of all) await each.request({ type, key: type === 'remove' ? old : next });
		deployment.key = next;
	},
};

function newKey(): string {
	return randomBytes(32).toString('hex');
}

function snapshotAll(): Promise<Snapshot[]> {
	return Promise.all(all.map((each) => each.request()));
}

async function recovers(invariant: string, problem: (snapshots: Snapshot[]) => unknown): Promise<void> {
	for (const deadline = now() + RECOVERY_MS; ; await sleep(500)) {
		const found = problem(await snapshotAll());
		if (!found) return;
		check(invariant, now() < deadline, `after ${RECOVERY_MS} ms: ${JSON.stringify(found)}`);
	}
}

async function recover(): Promise<void> {
	await recovers('routes-agree', (snapshots) =>
		snapshots.find(({ alive, replicas }) => alive !== all.length || `${replicas}` !== `${snapshots[0]!.replicas}`),
	);
	await recovers('owner-becomes-ready', (snapshots) => snapshots.find(({ isReady }) => !isReady));
	await recovers('job-runs-on-one-member', (snapshots) =>
		JOBS.map(({ key }) =>
			snapshots.flatMap(({ jobs }) => jobs.filter((job) => job.key === key && job.state !== 'standby')),
		).find((jobs) => jobs.length !== 1 || jobs[0]!.state !== 'running'),
	);
	const zoneOf = (name: string): unknown => workers.find((worker) => worker.name === name)?.tags.zone;
	await recovers('routes-agree', ([first]) => first!.replicas.find((names) => new Set(names.map(zoneOf)).size !== 3));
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
let rounds = 0;
for (const { name, order, run } of driver.rounds({ ...PLANNED, ...driver.faults }, workers)) {
	if (now() - startedAt >= Number(values.minutes) * 60_000) break;
	rounds++;
	process.stdout.write(`${seconds(startedAt).padStart(8)}  ${name} (${order.map(({ id }) => id).join(' ')}): `);
	await run();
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
