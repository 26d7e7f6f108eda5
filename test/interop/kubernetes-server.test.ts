// The chart, its agents and the manifest of docs/containers.md, against a real kube-apiserver and etcd.

import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Agent } from '../netns/support/agent.ts';
import { describeInNamespaces } from '../netns/support/describe.ts';
import { Network } from '../netns/support/namespaces.ts';
import { MANIFEST, PAGE } from '../support/deploying.ts';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { blockOf } from '../support/samples.ts';
import { hasTools } from '../support/tools.ts';
import { until } from '../support/until.ts';
import { CHART } from './support/helm.ts';
import { KubeServer } from './support/kube-server.ts';

/** Well above the longest pause between two attempts of the provider, which is 36 s. */
const WITHIN_MS = 90_000;
const TEST_MS = 300_000;
const ACCOUNT = 'system:serviceaccount:default:longbow';
const WHAT = 'the chart and the manifest on a real API server';
const present = hasTools(WHAT, 'kube-apiserver', 'etcd', 'openssl') && kubeToolsPresent(WHAT);

let network: Network;
let server: KubeServer;

/** Installs the chart under the strictest pod security, and returns a function that starts the pod with an ordinal from 0 to 3. */
async function install(flags = ''): Promise<(ordinal: number) => Promise<Agent>> {
	await server.sh('kubectl label namespace default pod-security.kubernetes.io/enforce=restricted');
	await server.sh(`helm install longbow '${CHART}' --set image.repository=registry.example/longbow ${flags}`);
	const { template } = (await server.get('statefulset/longbow')).spec;
	return (ordinal) => server.startPod(template, `longbow-${ordinal}`, network.hosts[ordinal + 1]!);
}

/** Like `until` for each agent, and adds what the agents have logged about discovery to the error. */
async function untilAll(agents: readonly Agent[], what: string, holds: (agent: Agent) => unknown): Promise<void> {
	await until(what, () => agents.every(holds), WITHIN_MS).catch((cause) => {
		const logs = agents.flatMap(({ name, discovery }) => discovery.map((line) => `${name}: ${line}`));
		throw new Error([cause.message, ...logs].join('\n'), { cause });
	});
}

function untilReported(agents: readonly Agent[], text: string): Promise<void> {
	return untilAll(agents, `all report "${text}"`, ({ discovery }) => discovery.at(-1)?.includes(text));
}

function untilMembers(agents: readonly Agent[]): Promise<void> {
	const others = (agent: Agent) => agents.flatMap((each) => (each === agent ? [] : [each.name]));
	return untilAll(agents, 'all see each other', (agent) => agent.those('alive').join() === others(agent).join());
}

/** Checks the addresses too, since the members would also learn of a new pod from its own join. */
async function untilCluster(agents: readonly Agent[]): Promise<void> {
	await untilReported(agents, `k8s: ${agents.length} addresses`);
	await untilMembers(agents);
}

describeInNamespaces('a real API server', () => {
	describe.runIf(present)('with RBAC', { timeout: TEST_MS }, () => {
		beforeEach(async () => {
			network = await Network.create({ hosts: 5 });
			server = new KubeServer(network.hosts[0]!);
			await server.start();
		}, TEST_MS);

		afterEach(() => {
			network.close();
			server[Symbol.dispose]();
		});

		it("lets the chart's agents follow added and deleted pods, also after its restart", async () => {
			const startPod = await install();
			const isAllowed = () => server.sh(`kubectl auth can-i list pods --as=${ACCOUNT}`).catch(() => false);
			await until('the Role is in force', isAllowed, WITHIN_MS);
			const agents = await Promise.all([0, 1].map(startPod));
			await untilCluster(agents);

			const added = await startPod(2);
			await untilCluster([...agents, added]);

			// The pod is terminating until its kubelet has stopped the agent and deletes the object.
			await server.sh(`kubectl delete pod ${added.name} --wait=false`);
			await untilReported(agents, 'k8s: 2 addresses');
			await added.stop();
			await server.sh(`kubectl delete pod ${added.name} --force`);
			await untilCluster(agents);
			expect(agents.flatMap(({ discovery }) => discovery).join('\n')).not.toContain('HTTP 403');

			await server.kill();
			await untilReported(agents, 'did not answer');
			await untilMembers(agents);
			await server.start();
			const late = await startPod(3);
			await untilCluster([...agents, late]);

			// Without a grace period, the watch reports the deletion of a pod that still runs.
			await late.kill();
			await server.sh(`kubectl delete pod ${late.name} --force`);
			await untilCluster(agents);
		});

		it('rejects agents without the Role, until the commands in their message have run', async () => {
			const startPod = await install('--set rbac.create=false');
			const agents = await Promise.all([0, 1].map(startPod));
			await untilReported(agents, `k8s: ${ACCOUNT} is not allowed to list pods in namespace default (HTTP 403)`);
			expect(agents.map((agent) => agent.those('alive'))).toEqual([[], []]);

			await server.sh(/kubectl create role [^;]+/.exec(agents[0]!.discovery.join(';'))![0]);
			await untilCluster(agents);
		});

		it('accepts the manifest of docs/containers.md, and the commands that create and replace its key', async () => {
			const keysInUse = async (): Promise<string> => {
				const [{ env }] = (await server.get('deployment/shop')).spec.template.spec.containers;
				const { name, key } = env.find((each: { name: string }) => each.name === 'MESH_KEYS').valueFrom.secretKeyRef;
				return atob((await server.get(`secret/${name}`)).data[key]);
			};
			server.write('shop.yaml', MANIFEST);
			await server.sh(/^.*openssl .* mesh\.key\)$/m.exec(PAGE)![0]);

			await server.sh(blockOf('docs/containers.md', 'kubectl apply'));
			expect(await keysInUse()).toBe(await server.sh('cat mesh.key'));

			// Without a controller, the rollout never ends.
			await server.sh(blockOf('docs/encryption.md', 'kubectl apply').replace(' && sleep 30', ' --watch=false'));
			expect(await keysInUse()).toBe(await server.sh('cat mesh.key new.key'));
		});
	});
});
