// Runs a real agent in a pod-like environment.

import { callAction } from '../../../src/serve/flight/index.ts';
import type { MemberObject } from '../../../src/status/index.ts';
import { BINARY } from '../../support/cli.ts';
import { freePort } from '../../support/ports.ts';
import type { Running } from '../../support/running.ts';
import { until } from '../../support/until.ts';
import type { KubeCluster, ServiceAccount } from './kube-cluster.ts';
import { runInPod } from './kube-pod.ts';

const READY_MS = 60_000;

export interface PodAgent {
	readonly name: string;
	readonly process: Running;
	/** `host:port` of its Flight API. */
	readonly status: string;
}

/** Starts the agent, then registers its pod with the API server. */
export async function startPodAgent(
	cluster: KubeCluster,
	pod: { readonly name: string; readonly ip: string; readonly port: number; readonly namespace: string },
	account: ServiceAccount,
): Promise<PodAgent> {
	const { name, ip, port } = pod;
	const env = {
		LONGBOW_NODE_ID: name,
		LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'k8s',
		LONGBOW_GOSSIP_NAMESPACE: '',
		LONGBOW_GOSSIP_BIND_ADDR: ip,
		LONGBOW_GOSSIP_PORT: `${port}`,
		LONGBOW_META_ADDR: `${ip}:${await freePort()}`,
		LONGBOW_METRICS_ADDR: `${ip}:0`,
	};
	const running = runInPod(cluster, account, name, env, [BINARY, 'agent', '--log', 'json']);
	const ready = (): string | undefined => running.lines.find((line) => line.includes('"event":"ready"'));
	const { status } = JSON.parse(await until(`${name} is ready`, ready, READY_MS)) as { status: string };
	cluster.run(pod);
	return { name, process: running, status };
}

/** Names of the members that the agent considers alive. */
export async function aliveIn({ status }: PodAgent): Promise<string> {
	const members = (await callAction(status, 'MeshStatus', undefined, { timeoutMs: 5_000 })) as MemberObject[];
	return members.flatMap(({ ID, Status }) => (Status === 0 ? [ID] : [])).join(' ');
}
