// Every gossip setting of the agent reaches the options of its node.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';
import type { Discovery } from '../../src/discovery/index.ts';
import type { MeshOptions } from '../../src/mesh/index.ts';
import { KubeCluster } from '../../test/interop/support/kube-cluster.ts';
import { startNameServer } from '../../test/support/name-server.ts';
import { loadConfig, OPTIONS, type OptionName } from '../config/index.ts';
import { validate } from './validate.ts';

type Setting = Extract<OptionName, `gossip.${string}`>;

/** These end inside a provider, so their tests watch what the provider requests. */
type ProviderSetting = `gossip.discovery.${'provider' | 'dnsRecord' | 'dnsServers' | 'namespace' | 'labelSelector'}`;

const KEY = Buffer.alloc(32, 7);
const directory = mkdtempSync(join(tmpdir(), 'longbow-node-options-'));
const keysFile = join(directory, 'keys');
writeFileSync(keysFile, KEY.toString('base64'));
afterAll(() => rmSync(directory, { recursive: true }));

/** A value other than the default, and its effect. A new setting does not compile without a row. */
const CHANGES: Record<Exclude<Setting, ProviderSetting>, readonly [value: string, effect: MeshOptions]> = {
	'gossip.enabled': ['false', { transport: expect.anything() }],
	'gossip.port': ['7950', { port: 7950 }],
	'gossip.bindAddr': ['127.0.0.2', { bindHost: '127.0.0.2' }],
	'gossip.advertiseAddr': ['127.0.0.3:7951', { advertise: '127.0.0.3:7951' }],
	'gossip.protocolPeriod': ['1s', { protocolPeriodMs: 1_000 }],
	'gossip.ackTimeout': ['70ms', { ackTimeoutMs: 70 }],
	'gossip.suspicionTimeout': ['9s', { suspicionTimeoutMs: 9_000 }],
	'gossip.deadOnRefusal': ['false', { deadOnRefusal: false }],
	'gossip.indirectProbes': ['5', { indirectProbes: 5 }],
	'gossip.packetBytes': ['1200', { packetBytes: 1_200 }],
	'gossip.udpSockets': ['1', { udpSockets: 1 }],
	'gossip.streams': ['false', { streams: false }],
	'gossip.compat': ['serf', { compat: 'serf' }],
	'gossip.tags': ['zone=a', { tags: { zone: 'a' } }],
	'gossip.weight': ['3', { weight: 3 }],
	'gossip.label': ['prod', { label: 'prod' }],
	'gossip.keys': [KEY.toString('base64'), { keys: [Uint8Array.from(KEY)] }],
	'gossip.keysFile': [keysFile, { keys: [Uint8Array.from(KEY)] }],
	'gossip.verifyIncoming': ['false', { verifyIncoming: false }],
	'gossip.verifyOutgoing': ['false', { verifyOutgoing: false }],
	'gossip.allowCidrs': ['127.0.0.0/8', { allowCidrs: ['127.0.0.0/8'] }],
	'gossip.allowNames': ['host-*', { allowNames: ['host-*'] }],
	'gossip.discovery.staticPeers': ['127.0.0.4:7952', { seeds: ['127.0.0.4:7952'] }],
};

async function optionsWith(settings: Partial<Record<Setting, string>>): Promise<MeshOptions> {
	const all = Object.entries({ 'gossip.bindAddr': '127.0.0.1', ...settings });
	const env = Object.fromEntries(all.map(([name, value]) => [OPTIONS[name as Setting].env, value]));
	return (await validate(loadConfig({ env, hostName: 'host-1' }))).node;
}

/** The first addresses that the only provider finds, as `host:port`. */
async function discovered({ discovery }: MeshOptions): Promise<string[]> {
	const [provider] = discovery as readonly Discovery[];
	for await (const addresses of provider!.watch(AbortSignal.timeout(30_000)))
		if (addresses.length > 0) return addresses.map(({ host, port }) => `${host}:${port}`);
	return [];
}

it.each(Object.entries(CHANGES))('%s changes the options of the node', async (name, [value, effect]) => {
	expect(await optionsWith({})).not.toMatchObject(effect);
	expect(await optionsWith({ [name]: value })).toMatchObject(effect);
});

it('the provider dns queries the configured record at the configured server', async () => {
	const server = await startNameServer();
	onTestFinished(() => server.close());
	server.zone.set('peers.example', [{ type: 'A', address: '127.0.0.5' }]);
	const options = await optionsWith({
		'gossip.port': '7950',
		'gossip.discovery.provider': 'dns',
		'gossip.discovery.dnsRecord': 'peers.example',
		'gossip.discovery.dnsServers': server.address,
	});
	expect(await discovered(options)).toEqual(['127.0.0.5:7950']);
});

it('the provider k8s lists the pods of the configured namespace and selector', async () => {
	const cluster = await KubeCluster.start();
	onTestFinished(async () => {
		vi.unstubAllEnvs();
		await cluster.close();
	});
	vi.stubEnv('KUBERNETES_SERVICE_HOST', '');
	vi.stubEnv('KUBECONFIG', cluster.adminConfig);
	cluster.run({ name: 'wanted', ip: '127.0.0.5', namespace: 'shop', labels: { app: 'cart' } });
	cluster.run({ name: 'other-labels', ip: '127.0.0.6', namespace: 'shop' });
	cluster.run({ name: 'other-namespace', ip: '127.0.0.7', labels: { app: 'cart' } });
	const options = await optionsWith({
		'gossip.port': '7950',
		'gossip.discovery.provider': 'k8s',
		'gossip.discovery.namespace': 'shop',
		'gossip.discovery.labelSelector': 'app=cart',
	});
	expect(await discovered(options)).toEqual(['127.0.0.5:7950']);
});
