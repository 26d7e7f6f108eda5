// Builds the image of deploy/embedded, and stops its containers while a client writes and reads keys.

import { cpSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type KubeObject, only, render } from '../interop/support/helm.ts';
import { buildImage, type Image, imageToolsPresent, removeBuild } from '../interop/support/image-build.ts';
import { environmentOf, Pod } from '../interop/support/image-pod.ts';
import { describeInNamespaces } from '../netns/support/describe.ts';
import { Network } from '../netns/support/namespaces.ts';
import { Observer } from '../netns/support/observer.ts';
import { installPackage, repository } from '../package/installed.ts';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { runInTest } from '../support/run-in-test.ts';
import { until } from '../support/until.ts';

const TEST_MS = 300_000;
const WITHIN_MS = 60_000;
/** Stands for a slow start: it holds Node.js before the first line of the program. */
const HOLD = `console.log('{"event":"held"}'); await new Promise(() => setInterval(() => {}, 1000));`;

const present = imageToolsPresent() && kubeToolsPresent('the image of the example store');
const build = new AbortController();
let directory: string;
let image: Image;
let network: Network;
let observer: Observer;
let podSpec: KubeObject;

async function setUp(): Promise<void> {
	directory = mkdtempSync(join(tmpdir(), 'longbow-store-image-'));
	// The files that a checkout has after `npm pack`.
	const context = join(directory, 'context');
	using installed = installPackage();
	cpSync(installed.tarball, join(context, basename(installed.tarball)));
	cpSync(join(repository, 'examples/longbow-store.ts'), join(context, 'examples/longbow-store.ts'));
	image = await buildImage(directory, build.signal, 'deploy/embedded/Dockerfile', context);
	network = await Network.create({ hosts: 3 });
	observer = new Observer(network);
	const discovery = { provider: 'static', staticPeers: network.hosts.map(({ address }) => `${address}:7946`).join() };
	const values = { gossip: { discovery, keysSecret: { name: '' } } };
	const objects = await render({ file: join(repository, 'deploy/embedded/values.yaml'), values });
	podSpec = only(objects, 'StatefulSet').spec.template.spec;
}

/** Resolves when the pod has logged `event`. */
async function start(index: number, event: string, variables = {}): Promise<Pod> {
	const host = network.hosts[index]!;
	const name = `store-${index}`;
	const env = { ...environmentOf(podSpec.containers[0], name, host), ...variables };
	const pod = new Pod({ image, host, name, env, nameServer: network.hubAddress, directory });
	await until(`${name} logs ${event}`, () => pod.log.some((line) => line.event === event), WITHIN_MS);
	return pod;
}

/** Like the kubelet, kills the container after its grace period. Returns the exit code. */
function stop(pod: Pod): Promise<number | null> {
	const kill = setTimeout(() => pod.end('KILL'), podSpec.terminationGracePeriodSeconds * 1_000);
	return pod.end('TERM').finally(() => clearTimeout(kill));
}

async function expectTwoOwners({ host }: Pod): Promise<void> {
	const shares = async () => JSON.parse(await observer.page(`http://${host.address}:3000/ring`)).shares;
	await expect.poll(shares, { timeout: WITHIN_MS }).toHaveLength(2);
}

describeInNamespaces('the image of the example store', () => {
	describe.runIf(present)('as the pods of the chart', { timeout: TEST_MS }, () => {
		beforeAll(setUp, TEST_MS);

		afterAll(() => {
			network?.close();
			build.abort();
			removeBuild(directory);
		}, TEST_MS);

		it('loses no key when containers are stopped during their start and under requests', async () => {
			const pods = await Promise.all([start(0, 'ready'), start(1, 'ready')]);
			await Promise.all(pods.map(expectTwoOwners));
			const program = join(repository, 'test/package/store-client.mjs');
			const addresses = pods.map(({ host }) => host.address);
			const client = runInTest('ip', ['netns', 'exec', network.hub, process.execPath, program, ...addresses]);
			await client.until('the first keys are written', () => client.lines.includes('filled'), WITHIN_MS);

			const NODE_OPTIONS = `--import=data:text/javascript,${encodeURIComponent(HOLD)}`;
			expect(await stop(await start(2, 'held', { NODE_OPTIONS })), 'SIGTERM ends it, not SIGKILL').toBe(143);
			const joining = await start(2, 'ready');
			await until(
				'it serves',
				() => observer.page(`http://${joining.host.address}:3000/ring`).catch(() => false),
				WITHIN_MS,
			);
			expect(await stop(joining)).toBe(0);
			expect(await stop(pods[1])).toBe(0);

			client.signal('SIGTERM');
			expect(await client.closed, client.output).toBe(0);
			expect(JSON.parse(client.lines.at(-1)!)).toMatchObject({ failures: [], isStopping: true });
			expect(await stop(pods[0]), 'the last one has no member to take its keys').toBe(1);
		});
	});
});
