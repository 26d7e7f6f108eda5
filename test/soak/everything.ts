// Real processes with all features under faults, checked for invariants and leaks: `--minutes 30 --seed 1`. Needs root.

import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { build } from 'esbuild';
import { Network } from '../netns/support/namespaces.ts';
import { Switchboard } from '../netns/support/switchboard.ts';
import { SoakAgent } from './everything/agent.ts';
import { Leaks } from './everything/leaks.ts';
import { check, Ledger } from './everything/ledger.ts';
import { AGENT, GUESTS, HOSTS, JOBS, now, type Snapshot, WORKER } from './everything/protocol.ts';
import { type Deployment, ServiceProcess } from './everything/service-process.ts';
import { type Fault, FaultDriver } from './faults.ts';

const RECOVERY_MS = 60_000;

const { values } = parseArgs({
	options: { minutes: { type: 'string', default: '30' }, seed: { type: 'string', default: '1' } },
});
if (!(Number(values.minutes) > 0)) throw new RangeError(`--minutes: ${values.minutes} is not a number above 0`);
if (!/^\d+$/.test(values.seed)) throw new RangeError(`--seed: ${values.seed} is not a whole number`);
if (process.getuid?.() !== 0) throw new Error('this soak creates network namespaces; run it as root on Linux');

const network = await Network.create({ hosts: HOSTS });
const driver = new FaultDriver(network, await Switchboard.install(network), Number(values.seed));
const directory = mkdtempSync(join(tmpdir(), 'longbow-soak-'));
const ledger = new Ledger();
const leaks = new Leaks();
const [agentHost, guestHost, apiHost, ...workerHosts] = network.hosts;
const seeds = [apiHost!, ...workerHosts].slice(0, 3).map(({ address }) => address);
const deployment: Deployment = { directory, ledger, seeds, key: newKey() };
/** Outside the group. Like the agent, it never restarts, so it shows slow leaks. */
const api = new ServiceProcess(deployment, 'api', apiHost!, { role: 'api' });
const workers = workerHosts.map(
	(host, i) => new ServiceProcess(deployment, `w${i}`, host, { ...WORKER, zone: `z${i % 3}` }),
);
const all = [api, ...workers];
/** Including the agent. */
const MEMBERS = all.length + 1;
let guests = 0;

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
		const steps = [
			['add', next, [old, next]],
			['use', next, [next, old]],
			['remove', old, [next]],
		] as const;
		for (const [type, key, keysAfter] of steps) {
			for (const each of all) await each.request({ type, key });
			await agent.setKeys(keysAfter);
		}
		deployment.key = next;
	},
	async guests() {
		for (let i = 0; i < GUESTS; i++) {
			const guest = new ServiceProcess(deployment, `guest-${++guests}`, guestHost!, { role: 'guest' });
			await guest.start();
			await recovers('routes-agree', (snapshots) => snapshots.find(({ alive }) => alive !== MEMBERS + 1));
			if (i === 0) await guest.leave().then(recover);
			else await ledger.withLosses(() => guest.kill().then(recover));
		}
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
		snapshots.find(({ alive, replicas }) => alive !== MEMBERS || `${replicas}` !== `${snapshots[0]!.replicas}`),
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

async function checkLeaks(): Promise<void> {
	for (const each of all) leaks.check(each.id, (await each.request({ type: 'measure' })).usage!, guests);
	leaks.check(AGENT, await agent.usage(), guests);
}

console.log(`journals and job logs are in ${directory}, which is kept after a failure`);
await build({
	entryPoints: ['test/soak/everything/service.ts', 'test/soak/everything/agent-probe.ts'],
	outdir: directory,
	outExtension: { '.js': '.mjs' },
	bundle: true,
	format: 'esm',
	platform: 'node',
	packages: 'external',
});
const agent = new SoakAgent(deployment, agentHost!);
await Promise.all(all.map((each) => each.start()));
await recover();
await ledger.verify(false, snapshotAll);
await checkLeaks();
const startedAt = now();
const seconds = (since: number): string => `${((now() - since) / 1_000).toFixed(1)} s`;
let rounds = 0;
for (const { name, order, run } of driver.rounds({ ...PLANNED, ...driver.faults }, workers)) {
	if (now() - startedAt >= Number(values.minutes) * 60_000) break;
	rounds++;
	process.stdout.write(`${seconds(startedAt).padStart(8)}  ${name} (${order.map(({ id }) => id).join(' ')}): `);
	let healedAt = 0;
	const runAndRecover = async (): Promise<void> => {
		await run();
		healedAt = now();
		await recover();
	};
	await (name in PLANNED ? ledger.endLosses().then(runAndRecover) : ledger.withLosses(runAndRecover));
	await ledger.verify(name in PLANNED, snapshotAll);
	process.stdout.write(`recovered in ${seconds(healedAt)}; `);
	await checkLeaks();
	console.log(`api grew by ${leaks.growthMb(api.id)} MB, the agent by ${leaks.growthMb(AGENT)} MB`);
}
await Promise.all([agent, ...all].map((each) => each.leave()));
await ledger.verify(true, async () => undefined);
network.close();
rmSync(directory, { recursive: true });
const { starts, deliveries, warnings } = ledger.totals;
console.log(`peaks: ${leaks.summary}`);
console.log(`passed: ${rounds} rounds, ${starts} job starts, ${deliveries} messages, ${warnings} job warnings`);
