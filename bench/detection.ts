// Measures the time from SIGKILL until `route` avoids a member, and until it is dead in every view.
//   npm run bench -- detection [--runs N] [--against COMMIT] [--json]

import type { ChildProcess } from 'node:child_process';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createMesh, type MemberState } from '../src/mesh/index.ts';
import { until } from '../test/support/until.ts';
import { buildBaseline } from './support/baseline.ts';
import { end, forkRole, machineMs, role, sendToParent } from './support/fork.ts';
import { Report, round, spread, timing } from './support/report.ts';

interface NodeRole {
	readonly name: string;
	readonly seeds: readonly string[];
}

/** `avoided`: `route` no longer returns the member for one of its keys. */
type Observed = MemberState | 'none' | 'avoided';

const ROUTE_POLL_MS = 5;

type ChildMessage =
	| { readonly type: 'ready'; readonly address: string }
	/** `at` is the event time on the monotonic clock that all processes share. */
	| { readonly type: 'state'; readonly name: string; readonly to: Observed; readonly at: number };

/** Runs a node with default options and reports each state change to the parent process. */
async function runNode({ name, seeds }: NodeRole): Promise<void> {
	const mesh = await createMesh({ name, seeds, bindHost: '127.0.0.1', port: 0 });
	const offset = machineMs() - performance.now();
	sendToParent({ type: 'ready', address: `${mesh.address.host}:${mesh.address.port}` } satisfies ChildMessage);
	process.once('message', (victim: string) => {
		let key = 0;
		while (mesh.ring.has(victim) && mesh.ring.owner(key) !== victim) key++;
		let wasAvoided = false;
		setInterval(() => {
			const isAvoided = mesh.route(key)[0]?.name !== victim;
			if (isAvoided && !wasAvoided)
				sendToParent({ type: 'state', name: victim, to: 'avoided', at: machineMs() } satisfies ChildMessage);
			wasAvoided = isAvoided;
		}, ROUTE_POLL_MS);
	});
	mesh.on('event', (event) => {
		if (event.type !== 'state') return;
		sendToParent({
			type: 'state',
			name: event.member.name,
			to: event.to,
			at: event.at + offset,
		} satisfies ChildMessage);
	});
}

class NodeProcess {
	readonly name: string;
	readonly child: ChildProcess;
	address: string | undefined;
	readonly alive = new Set<string>();
	/** When this node last saw each member enter each state, keyed by `<state> <name>`. */
	readonly enteredAt = new Map<string, number>();

	constructor(name: string, seeds: readonly string[], script: string) {
		this.name = name;
		this.alive.add(name);
		this.child = forkRole({ name, seeds } satisfies NodeRole, (message: ChildMessage) => this.#take(message), script);
	}

	#take(message: ChildMessage): void {
		if (message.type === 'ready') {
			this.address = message.address;
			return;
		}
		const { name, to, at } = message;
		if (to === 'alive') this.alive.add(name);
		else this.alive.delete(name);
		this.enteredAt.set(`${to} ${name}`, at);
	}
}

const NODES = 5;

async function startCluster(script: string): Promise<NodeProcess[]> {
	const seed = new NodeProcess('node-1', [], script);
	await until('the seed listens', () => seed.address !== undefined, 60_000);
	const nodes = [seed];
	for (let i = 2; i <= NODES; i++) nodes.push(new NodeProcess(`node-${i}`, [seed.address as string], script));
	await until('all views are complete', () => nodes.every(({ alive }) => alive.size === NODES), 60_000);
	return nodes;
}

/** Milliseconds from the crash until the last survivor has reached each state. */
type Detection = Readonly<Record<'avoided' | 'dead', number>>;

/** One crash in a fresh cluster, at a random instant of the probe cycle. */
async function crash(run: number, script: string): Promise<Detection> {
	const nodes = await startCluster(script);
	try {
		const victim = nodes[run % NODES] as NodeProcess;
		const survivors = nodes.filter((node) => node !== victim);
		for (const { child } of survivors) child.send(victim.name);
		await setTimeout(2_000 + Math.random() * 800);
		const crashedAt = machineMs();
		victim.child.kill('SIGKILL');
		const times = (state: Observed): number[] =>
			survivors.map(({ enteredAt }) => (enteredAt.get(`${state} ${victim.name}`) ?? Number.NaN) - crashedAt);
		const isDone = (): boolean => times('dead').every((ms) => ms > 0) && !times('avoided').includes(Number.NaN);
		await until(`${victim.name} is dead everywhere`, isDone, 60_000);
		return { avoided: Math.max(0, ...times('avoided')), dead: Math.max(...times('dead')) };
	} finally {
		await Promise.all(nodes.map(({ child }) => end(child)));
	}
}

/** The ratios are the targets against release 5dd105c; against other commits, the target is no regression. */
const FIGURES = [
	{ key: 'avoided', what: 'avoided by every `route`', ratio: 0.6 },
	{ key: 'dead', what: 'dead in every view', ratio: 0.7 },
] as const;
const TARGET_MS = 600;

async function runBench(): Promise<void> {
	const { values } = parseArgs({
		options: {
			runs: { type: 'string', default: '12' },
			against: { type: 'string' },
			json: { type: 'boolean', default: false },
		},
	});
	const { against } = values;
	const report = new Report(`${NODES} processes on loopback; one is ended by SIGKILL.`, values.json);
	const baselineScript = against && (await buildBaseline('bench/detection.ts', against));
	const current: Detection[] = [];
	const baseline: Detection[] = [];
	for (let run = 0; run < Number(values.runs); run++) {
		report.progress(`crash ${run + 1} of ${values.runs}`);
		current.push(await crash(run, process.argv[1] as string));
		if (baselineScript) baseline.push(await crash(run, baselineScript));
	}
	const median = (runs: readonly Detection[], key: keyof Detection): number =>
		spread(runs.map((run) => run[key])).median;
	for (const { key, what, ratio } of FIGURES) {
		report.add(
			timing(
				what,
				current.map((run) => run[key]),
			),
		);
		if (against)
			report.against(
				what,
				median(current, key),
				median(baseline, key),
				against.startsWith('5dd105c') ? ratio : undefined,
			);
	}
	const deadMs = median(current, 'dead');
	report.target(`dead in every view within ${TARGET_MS} ms (median)`, `${round(deadMs)} ms`, deadMs <= TARGET_MS);
	report.print();
}

const given = role<NodeRole>();
await (given === undefined ? runBench() : runNode(given));
