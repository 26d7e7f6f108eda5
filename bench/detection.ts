// Measures the time from a crash or a silence until a member is suspected, avoided by `route`, and dead in every view.
//   npm run bench -- detection [--runs N] [--against COMMIT] [--json]

import type { ChildProcess } from 'node:child_process';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createMesh, type MemberState } from '../src/mesh/index.ts';
import { until } from '../test/support/until.ts';
import { buildBaseline } from './support/baseline.ts';
import { end, forkRole, machineMs, role, sendToParent } from './support/fork.ts';
import { Report, spread, timing } from './support/report.ts';

interface NodeRole {
	readonly name: string;
	readonly seeds: readonly string[];
	readonly streams: boolean;
}

const FAILURES = [
	{ failure: 'crash, TCP open', signal: 'SIGKILL', streams: true },
	{ failure: 'crash, UDP only', signal: 'SIGKILL', streams: false },
	{ failure: 'silence', signal: 'SIGSTOP', streams: true },
] as const;

type Failure = (typeof FAILURES)[number];

/** `avoided`: `route` no longer returns the member for one of its keys. */
type Observed = MemberState | 'none' | 'avoided';

const ROUTE_POLL_MS = 5;

type ChildMessage =
	| { readonly type: 'ready'; readonly address: string }
	/** `at` is the event time on the monotonic clock that all processes share. */
	| { readonly type: 'state'; readonly name: string; readonly to: Observed; readonly at: number };

/** Runs a node with default options and reports each state change to the parent process. */
async function runNode({ name, seeds, streams }: NodeRole): Promise<void> {
	const mesh = await createMesh({ name, seeds, streams, bindHost: '127.0.0.1', port: 0 });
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

	constructor(given: NodeRole, script: string) {
		this.name = given.name;
		this.alive.add(given.name);
		this.child = forkRole(given, (message: ChildMessage) => this.#take(message), script);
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

async function startCluster(streams: boolean, script: string): Promise<NodeProcess[]> {
	const seed = new NodeProcess({ name: 'node-1', seeds: [], streams }, script);
	await until('the seed listens', () => seed.address !== undefined, 60_000);
	const nodes = [seed];
	const seeds = [seed.address as string];
	for (let i = 2; i <= NODES; i++) nodes.push(new NodeProcess({ name: `node-${i}`, seeds, streams }, script));
	await until('all views are complete', () => nodes.every(({ alive }) => alive.size === NODES), 60_000);
	return nodes;
}

/** Milliseconds from the failure until the first survivor suspects the member, and until the last has each other state. */
type Detection = Readonly<Record<'suspect' | 'avoided' | 'dead', number>>;

/** One failure in a fresh cluster, at a random instant of the probe cycle. */
async function detect({ signal, streams }: Failure, run: number, script: string): Promise<Detection> {
	const nodes = await startCluster(streams, script);
	try {
		const victim = nodes[run % NODES] as NodeProcess;
		const survivors = nodes.filter((node) => node !== victim);
		for (const { child } of survivors) child.send(victim.name);
		await setTimeout(2_000 + Math.random() * 800);
		const failedAt = machineMs();
		victim.child.kill(signal);
		const times = (state: Observed): number[] =>
			survivors.map(({ enteredAt }) => (enteredAt.get(`${state} ${victim.name}`) ?? Number.NaN) - failedAt);
		const isDone = (): boolean => times('dead').every((ms) => ms > 0) && !times('avoided').includes(Number.NaN);
		await until(`${victim.name} is dead everywhere`, isDone, 60_000);
		return {
			suspect: Math.min(...[...times('suspect'), ...times('dead')].filter((ms) => ms > 0)),
			avoided: Math.max(0, ...times('avoided')),
			dead: Math.max(...times('dead')),
		};
	} finally {
		await Promise.all(nodes.map(({ child }) => end(child)));
	}
}

const FIGURES = [
	{ key: 'suspect', what: 'first suspected' },
	{ key: 'avoided', what: 'avoided by every `route`' },
	{ key: 'dead', what: 'dead in every view' },
] as const;

async function runBench(): Promise<void> {
	const { values } = parseArgs({
		options: {
			runs: { type: 'string', default: '10' },
			against: { type: 'string' },
			json: { type: 'boolean', default: false },
		},
	});
	const claim = `${NODES} processes on loopback. SIGKILL crashes one, or SIGSTOP silences it. UDP only is \`streams: false\`.`;
	const report = new Report(claim, values.json);
	const baselineScript = values.against && (await buildBaseline('bench/detection.ts', values.against));
	for (const each of FAILURES) {
		const current: Detection[] = [];
		const baseline: Detection[] = [];
		for (let run = 0; run < Number(values.runs); run++) {
			report.progress(`${each.failure}: ${run + 1} of ${values.runs}`);
			current.push(await detect(each, run, process.argv[1] as string));
			if (baselineScript) baseline.push(await detect(each, run, baselineScript));
		}
		for (const { key, what } of FIGURES) {
			const [ours, earlier] = [current.map((run) => run[key]), baseline.map((run) => run[key])];
			report.add({ failure: each.failure, ...timing(what, ours) });
			if (baselineScript) report.against(`${each.failure}: ${what}`, spread(ours).median, spread(earlier).median);
		}
	}
	report.print();
}

const given = role<NodeRole>();
await (given === undefined ? runBench() : runNode(given));
