// Starts all nodes of a cluster at once, in two processes in a network namespace. Each node has its own sockets.

import type { ChildProcess } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createMesh } from '../../src/mesh/index.ts';
import { cpuSeconds, rssBytes } from '../../test/support/peers/usage.ts';
import { holdsWithin } from '../../test/support/until.ts';
import { end, forkRole, machineMs, sendToParent } from './fork.ts';
import { HostNetwork, hostAddress } from './host-network.ts';
import { type Row, round, spread } from './report.ts';
import type { StartPlan } from './simulated-start.ts';

const PROCESSES = 2;
const PORT = 7946;
const REPORT_MS = 500;

/** The nodes of one process: number `first`, and every second one after it. */
export interface Share extends StartPlan {
	readonly first: number;
}

interface View {
	size: number;
	deaths: number;
	seedDeaths: number;
	/** When it last became complete, on the machine's clock. */
	completeAt: number;
}

/** The program of each process. It reports the views of its nodes until it is killed. */
export async function runShare({ first, members, seeds, options }: Share): Promise<void> {
	const seedHosts = Array.from({ length: seeds }, (_, i) => hostAddress(i));
	const views: View[] = [];
	setInterval(() => sendToParent(views), REPORT_MS);
	const start = async (i: number): Promise<void> => {
		const view: View = { size: 0, deaths: 0, seedDeaths: 0, completeAt: 0 };
		views.push(view);
		await createMesh({
			...options,
			name: `n${i}`,
			bindHost: hostAddress(i),
			port: PORT,
			seeds: seedHosts.map((host) => `${host}:${PORT}`),
			// Each node would warn about the overload.
			onWarning: () => undefined,
			events: {
				notifyJoin() {
					if (++view.size === members) view.completeAt = machineMs();
				},
				notifyLeave({ address }) {
					view.size--;
					view.deaths++;
					if (seedHosts.includes(address.host)) view.seedDeaths++;
				},
			},
		});
	};
	const numbers = Array.from({ length: members }, (_, i) => i).filter((i) => i % PROCESSES === first);
	await Promise.all(numbers.map(start));
}

export async function startReal(plan: StartPlan, script: string): Promise<Row> {
	const network = new HostNetwork();
	const shares = new Map<number, View[]>();
	const startedAt = machineMs();
	const children = Array.from({ length: PROCESSES }, (_, first) =>
		forkRole<View[]>({ ...plan, first }, (views) => shares.set(first, views), script, network),
	);
	const views = (): View[] => [...shares.values()].flat();
	const areAllComplete = (): boolean => {
		if (children.some(({ connected }) => !connected)) throw new Error('a process of the cluster has ended');
		return views().filter(({ size }) => size === plan.members).length === plan.members;
	};
	const isComplete = await holdsWithin(areAllComplete, plan.limitMs, REPORT_MS);
	const seconds = (machineMs() - startedAt) / 1_000;
	const completeMs = Math.max(...views().map(({ completeAt }) => completeAt)) - startedAt;
	const total = (read: (pid: number) => number): number => children.reduce((sum, { pid }) => sum + read(pid!), 0);
	const { min, median, max } = spread(views().map(({ size }) => size));
	const row = {
		'complete, s': isComplete ? round(completeMs / 1_000) : 'no',
		'smallest view': min,
		'median view': Math.floor(median),
		'largest view': max,
		'false deaths': views().reduce((sum, { deaths }) => sum + deaths, 0),
		'of seeds': views().reduce((sum, { seedDeaths }) => sum + seedDeaths, 0),
		'busy cores': round(total(cpuSeconds) / seconds),
		'dropped packets, %': round(100 * droppedFraction(children[0]!)),
		MB: round(total(rssBytes) / 1e6),
	};
	await Promise.all(children.map(end));
	return row;
}

/** The packets in the namespace of this process that found a full receive buffer, over all that were sent. */
function droppedFraction({ pid }: ChildProcess): number {
	const lines = readFileSync(`/proc/${pid}/net/snmp`, 'utf8').split('\n');
	const [names = [], counts = []] = lines.filter((line) => line.startsWith('Udp:')).map((line) => line.split(' '));
	const count = (name: string): number => Number(counts[names.indexOf(name)]);
	return count('RcvbufErrors') / count('OutDatagrams');
}
