// The whole system of Longbow's design: three pods of the example store, from the tarball, configured by the chart.

import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type KubeObject, only, render } from '../interop/support/helm.ts';
import { environmentOf } from '../interop/support/image-pod.ts';
import { podCommand } from '../interop/support/kube-pod.ts';
import { KubeServer } from '../interop/support/kube-server.ts';
import { describeInNamespaces } from '../netns/support/describe.ts';
import { type Host, Network, run } from '../netns/support/namespaces.ts';
import { Observer } from '../netns/support/observer.ts';
import { cliEnv } from '../support/cli.ts';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { runInTest } from '../support/run-in-test.ts';
import { Running } from '../support/running.ts';
import { hasTools } from '../support/tools.ts';
import { until } from '../support/until.ts';
import { type InstalledPackage, installPackage, repository } from './installed.ts';

const WHAT = 'the example store on a real API server';
const present = hasTools(WHAT, 'kube-apiserver', 'etcd', 'grpcurl') && kubeToolsPresent(WHAT);
/** Well above the longest pause between two attempts of the provider, which is 36 s. */
const WITHIN_MS = 90_000;
const SOON = { timeout: WITHIN_MS };
const TEST_MS = 300_000;
const NAMES = ['longbow-0', 'longbow-1', 'longbow-2'];

/** The Helm values of Longbow's design. */
const GOSSIP = {
	enabled: true,
	port: 7946,
	protocolPeriod: '200ms',
	ackTimeout: '100ms',
	suspicionTimeout: '5s',
	discovery: {
		provider: 'k8s',
		namespace: '',
		labelSelector: 'app.kubernetes.io/name=longbow',
		staticPeers: '',
		dnsRecord: '_gossip._udp.longbow.default.svc.cluster.local',
	},
};
const ONLY_UDP = 'table inet pod { chain input { type filter hook input priority 0; tcp dport 7946 drop; }; }';

interface Pod {
	readonly name: string;
	readonly host: Host;
	readonly process: Running;
}

let installed: InstalledPackage;
let network: Network;
let server: KubeServer;
let observer: Observer;
let template: KubeObject;
let pods: Pod[];

const exec = (host: Host, ...command: string[]) => run('ip', ['netns', 'exec', host.namespace, ...command]);
const get = ({ host }: Pod, portAndPath: string) => observer.page(`http://${host.address}:${portAndPath}`);

async function startPod(name: string, host: Host): Promise<Pod> {
	await exec(host, 'nft', ONLY_UDP);
	const account = await server.createPod(template, name, host);
	const env = cliEnv({ ...environmentOf(template.spec.containers[0], name, host), ...server.podVariables });
	const command = ['netns', 'exec', host.namespace, ...podCommand(account, name), process.execPath, 'store.mjs'];
	const pod = { name, host, process: new Running('ip', command, { cwd: installed.project, env, title: name }) };
	await until(`${name} serves`, () => get(pod, '3000/ring').catch(() => false), WITHIN_MS).catch((cause) => {
		throw new Error(pod.process.output, { cause });
	});
	return pod;
}

/** Waits until the delegate of each pod has exactly these pods on its ring, and compares that with the node's ring. */
async function expectRingsOf(members: readonly Pod[]): Promise<void> {
	const shares = members.map(({ name }) => ({ member: name, weight: 1 }));
	for (const pod of members) {
		const delegateRing = async () => JSON.parse(await get(pod, '3000/ring'));
		await expect.poll(delegateRing, SOON).toMatchObject({ shares });
		const { fingerprint } = await delegateRing();
		expect(JSON.parse(await get(pod, '9090/api/v1/ring'))).toMatchObject({ fingerprint });
	}
}

async function grpcurl({ host }: Pod, type: string): Promise<unknown> {
	const method = 'arrow.flight.protocol.FlightService/DoAction';
	const output = await exec(host, 'grpcurl', '-plaintext', '-d', JSON.stringify({ type }), 'localhost:3001', method);
	return JSON.parse(Buffer.from(JSON.parse(output).body, 'base64').toString());
}

async function deploy(): Promise<void> {
	installed = installPackage();
	const entryPoints = [join(installed.project, 'node_modules/longbow-mesh/examples/longbow-store.ts')];
	buildSync({ entryPoints, outfile: join(installed.project, 'store.mjs') });
	network = await Network.create({ hosts: 7 });
	server = new KubeServer(network.hosts[0]!);
	observer = new Observer(network);
	await server.start();
	const objects = await render({ values: { embedded: true, gossip: GOSSIP } });
	// The only pod among them is that of `helm test`.
	const items = objects.filter(({ kind }) => kind !== 'Pod');
	await server.sh('kubectl create --filename=-', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
	template = only(objects, 'StatefulSet').spec.template;
	pods = await Promise.all(NAMES.map((name, i) => startPod(name, network.hosts[i + 1]!)));
}

/** Each pod returns with a new address. One is stopped by the command, and the others by SIGTERM. */
async function restartAll(): Promise<void> {
	const binary = join(installed.project, 'node_modules/.bin/longbow-mesh');
	for (const [i, { name, host, process }] of pods.entries()) {
		if (i === 1) await exec(host, binary, 'leave', '--yes');
		else process.signal('SIGTERM');
		expect(await process.closed, process.output).toBe(0);
		expect(process.stderr).not.toContain('not handed over');
		await server.sh(`kubectl delete pod ${name} --force`);
		pods[i] = await startPod(name, network.hosts[i + 4]!);
	}
}

describeInNamespaces('the example store', () => {
	describe.runIf(present)('with only UDP open for gossip', { timeout: TEST_MS }, () => {
		beforeAll(deploy, TEST_MS);

		afterAll(() => {
			network?.close();
			server?.[Symbol.dispose]();
			installed?.[Symbol.dispose]();
		});

		it('answers grpcurl, has metrics, and logs its discovery and the missing key', async () => {
			await expectRingsOf(pods);
			for (const pod of pods) {
				expect(await grpcurl(pod, 'MeshStatus')).toMatchObject(NAMES.map((ID) => ({ ID })));
				expect(await grpcurl(pod, 'MeshIdentity')).toMatchObject({ ID: pod.name });
				await expect
					.poll(() => get(pod, '9090/metrics'), SOON)
					.toMatch(/^gossip_pings_total\{direction="sent"\} [1-9]/m);
				expect(await get(pod, '9090/metrics')).toMatch(/^gossip_active_members 3$/m);
				await expect.poll(() => pod.process.stdout, SOON).toMatch(/"component":"discovery".*k8s/);
				expect(pod.process.stdout).toMatch(/"level":"warn".*gossip is not encrypted/);
			}
		});

		it('fails no request and loses no key in a rolling restart', async () => {
			const addresses = network.hosts.slice(1).map(({ address }) => address);
			const program = join(repository, 'test/package/store-client.mjs');
			const client = runInTest('ip', ['netns', 'exec', network.hub, process.execPath, program, ...addresses]);
			await client.until('the first keys are written', () => client.lines.includes('filled'), WITHIN_MS);
			await restartAll();
			client.signal('SIGTERM');
			expect(await client.closed, client.output).toBe(0);
			expect(JSON.parse(client.lines.at(-1)!)).toMatchObject({ failures: [], isStopping: true });
			await expectRingsOf(pods);
		});

		it("keeps each delegate's ring equal to the node's after kill -9", async () => {
			await pods.pop()!.process.end('SIGKILL');
			await expectRingsOf(pods);
			const metrics = await get(pods[0]!, '9090/metrics');
			expect(metrics).toMatch(/^gossip_member_state_changes_total\{from="suspect",to="dead"\} [1-9]/m);
		});
	});
});
