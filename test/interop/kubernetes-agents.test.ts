// Five real agents run as pods of one namespace, with the chart's configuration and a service account.

import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { freePort } from '../support/ports.ts';
import { aliveIn, type PodAgent, startPodAgent } from './support/kube-agent.ts';
import { KubeCluster, type ServiceAccount } from './support/kube-cluster.ts';
import { podsMissing } from './support/kube-pod.ts';

/** A long timeout, because five processes start at once. */
const SOON = { timeout: 60_000, interval: 100 };
const TEST_MS = 200_000;
const namespace = 'prod';
const FIVE = 'longbow-0 longbow-1 longbow-2 longbow-3 longbow-4';

const missing = podsMissing();
if (missing !== undefined) {
	if (process.env.CI === 'true') throw new Error(missing);
	console.warn(`NOT CHECKED: agents by the service account of a pod: ${missing}`);
}

let cluster: KubeCluster;
let account: ServiceAccount;
let port: number;

beforeEach(async () => {
	cluster = await KubeCluster.start();
	account = cluster.serviceAccount('longbow', namespace);
	port = await freePort();
});

afterEach(() => cluster.close());

function startAgent(i: number): Promise<PodAgent> {
	return startPodAgent(cluster, { name: `longbow-${i}`, ip: `127.0.14.${i + 1}`, port, namespace }, account);
}

function startFive(): Promise<PodAgent[]> {
	return Promise.all([0, 1, 2, 3, 4].map(startAgent));
}

/** The reasons of the discovery events in the agent's log, oldest first. */
function discoveryReasons({ process }: PodAgent): string[] {
	const lines = process.lines.filter((line) => line.includes('"event":"discovery"'));
	return lines.map((line) => (JSON.parse(line) as { reason: string }).reason);
}

describe.runIf(missing === undefined)('agents in pods', { timeout: TEST_MS }, () => {
	it('discover the pods of their namespace, and survive a token rotation', async () => {
		cluster.allow(account.user, ['list', 'watch'], namespace);
		cluster.run({ name: 'longbow-9', ip: '127.0.14.99', port, namespace: 'default' });
		const agents = await startFive();
		for (const agent of agents) await expect.poll(() => aliveIn(agent), SOON).toBe(FIVE);
		await expect.poll(() => cluster.api.watches, SOON).toBe(5);
		for (const agent of agents) await expect.poll(() => discoveryReasons(agent).at(-1), SOON).toBe('k8s: 5 addresses');
		account.rotate();
		cluster.api.dropWatches();
		cluster.run({ name: 'longbow-5', ip: '127.0.14.6', port, namespace });
		for (const agent of agents) await expect.poll(() => discoveryReasons(agent).at(-1), SOON).toBe('k8s: 6 addresses');
	});

	it('report the missing Role, and form a cluster once it exists', async () => {
		const agents = await startFive();
		for (const agent of agents) {
			await expect
				.poll(() => discoveryReasons(agent).at(-1), SOON)
				.toMatch(
					/^k8s: system:serviceaccount:prod:longbow is not allowed to list pods in namespace prod \(HTTP 403\); a Role in prod/,
				);
		}
		cluster.allow(account.user, ['list', 'watch'], namespace);
		for (const agent of agents) await expect.poll(() => aliveIn(agent), SOON).toBe(FIVE);
	});
});
