// A process with several nodes that report their views, routes and jobs to the parent.

import { createMesh, type Mesh } from '../../src/mesh/index.ts';
import type { MemberState } from '../../src/swim/index.ts';
import { blockTurn } from './long-turns.ts';

/** The program's only argument, as JSON. */
export interface FleetRole {
	/** The nodes bind consecutive ports from 7946. */
	readonly names: readonly string[];
	readonly seeds: readonly string[];
	/** The number of members in the whole cluster. */
	readonly size: number;
	readonly jobs: readonly string[];
	/** The keys whose routes are reported. */
	readonly keys: readonly string[];
}

export interface StateChange {
	readonly type: 'state';
	readonly node: string;
	readonly member: string;
	readonly to: MemberState | 'none';
	/** Whether it is a death with `why.silent`. */
	readonly isSilent: boolean;
}

export interface Routes {
	readonly type: 'routes';
	readonly node: string;
	/** The members that `route` returns for any of the keys. */
	readonly targets: readonly string[];
	/** The alive or suspect members that are `silent` at the same moment. */
	readonly silent: readonly string[];
}

export type FleetReport =
	| StateChange
	| Routes
	| { readonly type: 'job'; readonly node: string; readonly key: string; readonly isRunning: boolean };

const FIRST_PORT = 7946;
/** Only a group has the jobs, because its members all exchange messages, which is too much for a shared event loop. */
const WORKER = { role: 'worker' };
const WORKERS_PER_PROCESS = 3;
/** Routes are sampled, because 0.6.0 changes them without an event. */
const SAMPLE_MS = 100;
const { names, seeds, size, jobs, keys }: FleetRole = JSON.parse(process.argv[2]!);

function report(message: FleetReport): void {
	process.send?.(message);
}

function reportStates(mesh: Mesh): void {
	const node = mesh.name;
	for (const { name, state } of mesh.members) report({ type: 'state', node, member: name, to: state, isSilent: false });
	mesh.on('event', (event) => {
		if (event.type !== 'state') return;
		const isSilent = event.why.code === 'not-refuted' && event.why.silent === true;
		report({ type: 'state', node, member: event.member.name, to: event.to, isSilent });
	});
}

function reportRoutes(mesh: Mesh): void {
	const targets = [...new Set(keys.flatMap((key) => mesh.route(key).map(({ name }) => name)))];
	const silent = mesh.members.filter((member) => member.silent).map(({ name }) => name);
	report({ type: 'routes', node: mesh.name, targets, silent });
}

async function runJob(node: string, key: string, signal: AbortSignal): Promise<void> {
	report({ type: 'job', node, key, isRunning: true });
	await new Promise((resolve) => signal.addEventListener('abort', resolve));
	report({ type: 'job', node, key, isRunning: false });
}

function stayBusy(turnMs: number): void {
	blockTurn('even', turnMs);
	setImmediate(stayBusy, turnMs);
}

async function runJobs(mesh: Mesh): Promise<void> {
	// Otherwise each join could move a job.
	await mesh.ready({ members: size });
	for (const key of jobs) mesh.group(WORKER).own(key, (signal) => runJob(mesh.name, key, signal));
}

process.on('disconnect', () => process.exit());
process.on('message', stayBusy);
for (const [i, name] of names.entries()) {
	const isWorker = i < WORKERS_PER_PROCESS;
	const mesh = await createMesh({ name, port: FIRST_PORT + i, seeds, tags: isWorker ? WORKER : {} });
	reportStates(mesh);
	if (isWorker) void runJobs(mesh);
	if (keys.length > 0) setInterval(reportRoutes, SAMPLE_MS, mesh);
	await mesh.ready({ members: 2 });
}
