// Pods that have installed only the tarball, against a real API server. test/interop has its agents over IPv4.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { podCommand } from '../interop/support/kube-pod.ts';
import { KubeServer } from '../interop/support/kube-server.ts';
import { describeInNamespaces } from '../netns/support/describe.ts';
import { Network } from '../netns/support/namespaces.ts';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { runInTest } from '../support/run-in-test.ts';
import type { Running } from '../support/running.ts';
import { hasTools } from '../support/tools.ts';
import { installPackage } from './installed.ts';

const WHAT = 'the package on a real API server';
const present = hasTools(WHAT, 'kube-apiserver', 'etcd') && kubeToolsPresent(WHAT);
/** Well above the longest pause between two attempts of the provider, which is 36 s. */
const SOON = { timeout: 90_000, interval: 100 };

const SPEC = { containers: [{ name: 'shop', image: 'shop' }] };
const ACCOUNTS = `kubectl create role peers --verb=list,watch --resource=pods
kubectl create rolebinding peers --role=peers --serviceaccount=default:old --serviceaccount=default:new
kubectl create serviceaccount old
kubectl create serviceaccount new`;

const SERVICE = `import { createMesh } from 'longbow-mesh';
import { createKubernetesDiscovery } from 'longbow-mesh/discovery';
const discovery = createKubernetesDiscovery({ labelSelector: '', defaultPort: 7946 });
const mesh = await createMesh({ discovery: [discovery] });
setInterval(() => {
	const { problem, addresses } = discovery.health;
	console.log(problem?.text ?? addresses.length + ' pods, ' + mesh.members.length + ' members');
}, 200);`;

async function untilCluster(pods: readonly Running[]): Promise<void> {
	const expected = `${pods.length} pods, ${pods.length} members`;
	for (const pod of pods) await expect.poll(() => pod.lines.at(-1) ?? pod.output, SOON).toBe(expected);
}

describeInNamespaces('pods on a real API server', () => {
	it.runIf(present)('find each other over IPv6, also after their token is replaced', { timeout: 300_000 }, async () => {
		const installed = installPackage();
		const network = await Network.create({ hosts: 5, family: 'IPv6' });
		const server = new KubeServer(network.hosts[0]!);
		onTestFinished(() => {
			network.close();
			server[Symbol.dispose]();
			installed[Symbol.dispose]();
		});
		const service = join(installed.project, 'service.mjs');
		writeFileSync(service, SERVICE);
		const accounts: string[] = [];
		const start = async (i: number, serviceAccountName: string): Promise<Running> => {
			const [name, host] = [`shop-${i}`, network.hosts[i]!];
			const account = await server.createPod({ spec: { ...SPEC, serviceAccountName } }, name, host);
			accounts.push(account);
			const command = [...podCommand(account, name), process.execPath, service];
			return runInTest('ip', ['netns', 'exec', host.namespace, ...command], {
				env: { ...process.env, ...server.podVariables },
			});
		};
		await server.start();
		await server.sh(ACCOUNTS);
		const pods = await Promise.all([1, 2, 3].map((i) => start(i, 'old')));
		await untilCluster(pods);

		const token = await server.sh('kubectl create token new');
		for (const account of accounts) writeFileSync(join(account, 'token'), token);
		await server.sh('kubectl delete serviceaccount old');
		// The restart ends the watches, and empties the server's cache of valid tokens.
		await server.kill();
		await server.start();
		await untilCluster([...pods, await start(4, 'new')]);
	});
});
