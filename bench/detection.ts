// Measures the time from SIGKILL until a member is dead in every view. Target: median 0.6 s, maximum 1.2 s.

import type { ChildProcess } from 'node:child_process';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createMesh, type MemberState } from '../src/mesh/index.ts';
import { until } from '../test/support/until.ts';
import { end, forkRole, machineMs, role, sendToParent } from './support/fork.ts';
import { Report, timing } from './support/report.ts';

interface NodeRole {
	readonly name: string;
	readonly seeds: readonly string[];
}

type ChildMessage =
	| { readonly type: 'ready'; readonly address: string }
	/** `at` is the event time on the monotonic clock that all processes share. */
	| { readonly type: 'state'; readonly name: string; readonly to: MemberState | 'none'; readonly at: number };

/** Runs a node with default options and reports each state change to the parent process. */
async function runNode({ name, seeds }: NodeRole): Promise<void> {
	const mesh = await createMesh({ name, seeds, bindHost: '127.0.0.1', port: 0 });
	const offset = machineMs() - performance.now();
	sendToParent({ type: 'ready', address: `${mesh.address.host}:${mesh.address.port}` } satisfies ChildMessage);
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
	/** When this node first saw each member in each state, keyed by `<state> <name>`. */
	readonly first = new Map<string, number>();

	constructor(name: string, seeds: readonly string[]) {
		this.name = name;
		this.alive.add(name);
		this.child = forkRole({ name, seeds } satisfies NodeRole, (message: ChildMessage) => this.#take(message));
	}

	#take(message: ChildMessage): void {
		if (message.type === 'ready') {
			this.address = message.address;
			return;
		}
		const { name, to, at } = message;
		if (to === 'alive') this.alive.add(name);
		else this.alive.delete(name);
		const key = `${to} ${name}`;
		if (!this.first.has(key)) this.first.set(key, at);
	}
}

const NODES = 5;

async function startCluster(): Promise<NodeProcess[]> {
	const seed = new NodeProcess('node-1', []);
	await until('the seed listens', () => seed.address !== undefined, 60_000);
	const nodes = [seed];
	for (let i = 2; i <= NODES; i++) nodes.push(new NodeProcess(`node-${i}`, [seed.address as string]));
	await until('all views are complete', () => nodes.every(({ alive }) => alive.size === NODES), 60_000);
	return nodes;
}

interface Detection {
	readonly firstSuspicion: number;
	readonly firstDeath: number;
	readonly deadEverywhere: number;
	/** Suspicions of members that did not crash, summed over all views. */
	readonly falseSuspicions: number;
}

/** One crash in a fresh cluster, at a random instant of the probe cycle. */
async function crash(run: number): Promise<Detection> {
	const nodes = await startCluster();
	try {
		await setTimeout(2_000 + Math.random() * 1_000);
		const victim = nodes[run % NODES] as NodeProcess;
		const survivors = nodes.filter((node) => node !== victim);
		const crashedAt = machineMs();
		victim.child.kill('SIGKILL');
		const times = (state: MemberState): number[] =>
			survivors.flatMap(({ first }) => {
				const at = first.get(`${state} ${victim.name}`);
				return at === undefined || at < crashedAt ? [] : [at - crashedAt];
			});
		await until(`${victim.name} is dead everywhere`, () => times('dead').length === survivors.length, 60_000);
		const accused = survivors.flatMap(({ first }) => [...first.keys()].filter((key) => key.startsWith('suspect ')));
		return {
			firstSuspicion: Math.min(...times('suspect')),
			firstDeath: Math.min(...times('dead')),
			deadEverywhere: Math.max(...times('dead')),
			falseSuspicions: accused.filter((key) => key !== `suspect ${victim.name}`).length,
		};
	} finally {
		await Promise.all(nodes.map(({ child }) => end(child)));
	}
}

async function runBench(): Promise<void> {
	const { values } = parseArgs({
		options: { runs: { type: 'string', default: '20' }, json: { type: 'boolean', default: false } },
	});
	const report = new Report(
		`${NODES} processes on loopback at the defaults, one ended by SIGKILL. Target: dead everywhere after 0.6 s in the median, after 1.2 s at worst.`,
		values.json,
	);
	const runs = Number(values.runs);
	const seen: Detection[] = [];
	for (let run = 0; run < runs; run++) {
		report.progress(`crash ${run + 1} of ${runs}`);
		seen.push(await crash(run));
	}
	report.add(
		timing(
			'first suspicion',
			seen.map((each) => each.firstSuspicion),
		),
	);
	report.add(
		timing(
			'first declared dead',
			seen.map((each) => each.firstDeath),
		),
	);
	report.add(
		timing(
			'dead in every view',
			seen.map((each) => each.deadEverywhere),
		),
	);
	report.note(
		'false suspicions',
		seen.reduce((sum, each) => sum + each.falseSuspicions, 0),
	);
	report.print();
}

const given = role<NodeRole>();
await (given === undefined ? runBench() : runNode(given));
