// Measures continuous jobs: how long a planned move or a failing member idles them, and the cost of a rollout.
//   npm run bench -- jobs [--part moves|failing|rollout] [--beside COMMIT]

import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { seededRandom } from '../src/base/index.ts';
import { createMesh, type Mesh } from '../src/mesh/index.ts';
import { Kind, totalTraffic } from '../src/swim/index.ts';
import { runCluster, type TestCluster } from '../src/testing/index.ts';
import { channelHubOf } from '../test/support/cut-paths.ts';
import { holdsWithin, until } from '../test/support/until.ts';
import { buildBaseline } from './support/baseline.ts';
import { ask, role, sendToParent } from './support/fork.ts';
import { JobRuns } from './support/job-runs.ts';
import { Report, type Row, round, spread } from './support/report.ts';

type Plan = { readonly part: string } & Readonly<Record<'jobs' | 'rounds' | 'members' | 'replaced', number>>;

const NEVER_MS = 10_000;
const onWarning = (): void => undefined;

/** Starts five members on loopback. Their names, and so their ring, differ in each turn. */
async function startCluster(jobs: number, turn: number, quorum?: number) {
	const runs = new JobRuns(jobs);
	const meshes: Mesh[] = [];
	const join = async (name: string): Promise<void> => {
		const seeds = meshes.map(({ address }) => `127.0.0.1:${address.port}`);
		const mesh = await createMesh({ name: `${name}-${turn}`, bindHost: '127.0.0.1', port: 0, seeds, onWarning });
		runs.register(mesh, quorum);
		meshes.push(mesh);
	};
	const settle = async (): Promise<void> => {
		await until('each job runs on its owner', () => runs.isSettled(meshes), 60_000, 100);
		await delay(1_000);
	};
	for (const name of 'abcde') await join(name);
	await settle();
	return { runs, meshes, join, settle, close: () => Promise.all(meshes.map((mesh) => mesh.close())) };
}

function summary(samples: readonly Pick<JobRuns, 'idleMs' | 'overlaps'>[]): Row {
	const times = samples.flatMap(({ idleMs }) => idleMs);
	const { median, max } = spread(times);
	const cell = (ms: number): string | number => (Number.isFinite(ms) ? round(ms) : 'never');
	const overlaps = samples.reduce((sum, each) => sum + each.overlaps, 0);
	return { moves: times.filter(Number.isFinite).length, 'median ms': cell(median), 'worst ms': cell(max), overlaps };
}

async function measureMoves({ jobs, rounds }: Plan): Promise<Row[]> {
	const samples = [];
	for (let turn = 0; turn < rounds; turn++) {
		const { runs, meshes, join, settle, close } = await startCluster(jobs, turn);
		const changes = {
			join: () => join('f'),
			drain: () => meshes[0]!.drain(),
			leave: () => meshes.splice(1, 1)[0]!.leave(),
			weight: () => meshes[1]!.setWeight(2),
		};
		for (const [what, change] of Object.entries(changes)) {
			runs.reset();
			await change();
			await settle();
			samples.push({ what, idleMs: [...runs.idleMs], overlaps: runs.overlaps });
		}
		await close();
	}
	const rows: Row[] = [];
	for (const what of new Set(samples.map((each) => each.what)))
		rows.push({ what, ...summary(samples.filter((each) => each.what === what)) });
	return [...rows, { what: 'all', ...summary(samples) }];
}

async function measureFailing({ jobs, rounds }: Plan): Promise<Row[]> {
	const rows: Row[] = [];
	for (const quorum of [undefined, 3]) {
		const samples = [];
		for (let turn = 0; turn < rounds; turn++) {
			const { runs, close } = await startCluster(jobs, turn, quorum);
			const name = runs.jobs[0]!.runners[0]!;
			const affected = runs.jobs.filter(({ runners }) => runners.includes(name));
			const failedAt = performance.now();
			const hasMoved = ({ startedAt }: { startedAt: number }): boolean => startedAt > failedAt;
			runs.reset();
			runs.fail(name);
			await holdsWithin(() => affected.every(hasMoved), NEVER_MS);
			const idleMs = affected.map((job) => (hasMoved(job) ? job.startedAt - failedAt : Number.POSITIVE_INFINITY));
			samples.push({ idleMs, overlaps: runs.overlaps });
			await close();
		}
		rows.push({ what: quorum ? `quorum of ${quorum}` : 'no quorum', ...summary(samples) });
	}
	return rows;
}

async function measureRollout(cluster: TestCluster, { jobs, members, replaced }: Plan): Promise<Row[]> {
	const runs = new JobRuns(jobs);
	const random = seededRandom(1);
	const counters: Mesh['status']['counters'][] = [];
	let messages = 0;
	// The first processes register their jobs in a complete cluster, which only shortens the set-up.
	// Their times have fractions, as on a real clock. Otherwise V8 would convert every job during the rollout.
	const formed = cluster.sleep(10_000.3);
	for (let i = 0; i < members; i++)
		await cluster.start({ name: `node-${i}` }, async (mesh, { sleep }) => {
			counters.push(mesh.status.counters);
			// The node's counters of messages leave out those of jobs.
			const hub = channelHubOf(mesh);
			const send = hub.send.bind(hub);
			hub.send = (kind, to, body) => {
				if (kind === Kind.job) messages += to.length;
				return send(kind, to, body);
			};
			await formed;
			runs.register(mesh, undefined, () => sleep(random.uint32() % 301));
		});
	await cluster.sleep(30_000);
	if (!runs.isSettled(cluster.nodes.slice(0, 1))) throw new Error('the jobs have not settled before the rollout');
	const read = () => ({
		'CPU ms': (process.cpuUsage().user + process.cpuUsage().system) / 1_000,
		'job messages': messages,
		packets: counters.reduce((sum, each) => sum + totalTraffic(each, 'packetsSent'), 0),
		'UDP kB': counters.reduce((sum, each) => sum + totalTraffic(each, 'bytesSent'), 0) / 1_000,
		'TCP kB': counters.reduce((sum, each) => sum + each.streamBytesSent, 0) / 1_000,
		starts: runs.idleMs.length,
		overlaps: runs.overlaps,
	});
	globalThis.gc?.();
	const before: Record<string, number> = read();
	for (const mesh of cluster.nodes.slice(0, replaced)) {
		await mesh.drain();
		await mesh.leave();
		// After a quicker restart, the jobs could return before another member has started them.
		await cluster.sleep(2_000);
		await cluster.restart(mesh.name);
		await cluster.sleep(3_000);
	}
	const costs = Object.entries(read()).map(([what, value]) => [what, round(value - before[what]!)]);
	if (!runs.isSettled(cluster.nodes.slice(0, 1))) throw new Error('the jobs have not settled after the rollout');
	return [Object.fromEntries(costs)];
}

function measure(plan: Plan): Promise<Row[]> {
	if (plan.part !== 'rollout') return plan.part === 'moves' ? measureMoves(plan) : measureFailing(plan);
	const options = { network: { delayMs: 0.5 }, timeoutMs: 86_400_000, onWarning };
	return runCluster(options, (cluster) => measureRollout(cluster, plan));
}

async function main(): Promise<void> {
	const { values } = parseArgs({
		options: {
			/** One of moves, failing and rollout. */
			part: { type: 'string', default: 'moves' },
			/** Numbers of jobs. By default 40,2000, and 10000 in the rollout. */
			jobs: { type: 'string' },
			/** Of moves and failing. */
			rounds: { type: 'string', default: '3' },
			/** Of the rollout. */
			members: { type: 'string', default: '100' },
			/** How many members the rollout replaces. */
			replaced: { type: 'string', default: '3' },
			/** Also measures this commit. */
			beside: { type: 'string' },
			json: { type: 'boolean', default: false },
		},
	});
	const { part, beside, jobs: counts = part === 'rollout' ? '10000' : '40,2000' } = values;
	const [rounds, members, replaced] = [Number(values.rounds), Number(values.members), Number(values.replaced)];
	const claim = {
		moves: `Five members in one process on loopback, ${rounds} rounds: from the end of a job's run to the start of the next.`,
		failing: `The jobs of one of five members on loopback throw, ${rounds} rounds: the time until each works elsewhere, up to ${NEVER_MS / 1_000} s.`,
		rollout: `${replaced} of ${members} simulated members in turn drain, leave and restart after 2 s, with pauses of 3 s. A run ends up to 300 ms after its abort.`,
	}[part];
	if (!claim) throw new RangeError(`--part ${part}: unknown part; one of moves, failing, rollout`);
	const report = new Report(claim, values.json);
	const scripts = new Map([['current', process.argv[1]!]]);
	if (beside) scripts.set(beside, await buildBaseline('bench/jobs.ts', beside));
	for (const jobs of counts.split(',').map(Number))
		for (const [version, script] of scripts) {
			report.progress(`${jobs} jobs, ${version}`);
			const rows = await ask<Row[]>({ part, jobs, rounds, members, replaced }, script);
			for (const row of rows) report.add({ version, jobs, ...row });
		}
	report.print();
}

const given = role<Plan>();
if (given === undefined) await main();
else sendToParent(await measure(given));
