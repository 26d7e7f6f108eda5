// Runs a short fault on whole nodes, some of which have long event loop turns and answer requests.

import { randomBelow, seededRandom } from '../../../src/base/index.ts';
import type { Mesh } from '../../../src/mesh/index.ts';
import { runCluster } from '../../../src/testing/index.ts';
import type { SimCluster } from '../../../src/testing/sim-cluster.ts';
import { Deployment } from '../week/deployment.ts';
import { type Outcome, Recovery } from './recovery.ts';

export interface BusyPlan {
	readonly size: number;
	/** How many members are busy. */
	readonly busy: number;
	readonly turnMs: number;
	/** The requests that each busy member gets in a second, from random idle ones that do not suspect it. */
	readonly requests: number;
	readonly streams: boolean;
	readonly fault: keyof typeof FAULTS;
}

export interface BusyOutcome extends Outcome {
	readonly failedRequests: number;
}

const FAULTS = {
	async latency({ cluster, names }: Deployment): Promise<void> {
		const end = cluster.link(names, names, { delayMs: 400 });
		await cluster.sleep(2_000);
		end();
	},
	async 'short pause'({ cluster }: Deployment, busy: readonly string[]): Promise<void> {
		for (const name of busy) cluster.pause(name);
		await cluster.sleep(700);
		for (const name of busy) cluster.resume(name);
	},
};

export function runBusyNodes(plan: BusyPlan, seed = 1): Promise<BusyOutcome> {
	return runCluster({ seed, onWarning: () => undefined }, async (cluster) => {
		const deployment = new Deployment(cluster as SimCluster, { ...plan, isBusy: false }, {});
		await deployment.fill();
		const busy = deployment.names.slice(-plan.busy);
		const callers = cluster.nodes.filter(({ name }) => !busy.includes(name));
		const recovery = new Recovery();
		for (const node of cluster.nodes) node.on('event', (event) => recovery.note(node.name, event));
		for (const name of busy) {
			cluster.node(name).handle('get', () => 'value');
			cluster.busy(name, { turnMs: plan.turnMs });
		}

		const random = seededRandom(seed);
		let [isRunning, failedRequests] = [true, 0];
		async function keepRequesting(owner: string): Promise<void> {
			while (isRunning) {
				const caller = callers[randomBelow(random, callers.length)]!;
				if (caller.member(owner)?.state === 'alive') caller.request(owner, 'get').catch(() => failedRequests++);
				await cluster.sleep(1_000 / plan.requests);
			}
		}
		const load = Promise.all(busy.map(keepRequesting));
		const outcome = await recovery.measure({
			packets: () => packetsOf(cluster.nodes),
			sleep: (ms) => cluster.sleep(ms),
			fault: () => FAULTS[plan.fault](deployment, busy),
		});
		isRunning = false;
		await load;
		return { ...outcome, failedRequests };
	});
}

function packetsOf(nodes: readonly Mesh[]): number {
	const kinds = nodes.flatMap(({ status }) => Object.values(status.counters.traffic));
	return kinds.reduce((sum, { packetsSent }) => sum + packetsSent, 0);
}
