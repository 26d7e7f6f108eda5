// Mapping of Helm values to the agent's environment, their defaults, and schema validation.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { loadConfig, OPTION_NAMES, OPTIONS } from '../../agent/config/index.ts';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { CHART, helm, type KubeObject, only, type Release, render, renderNotes, renderText } from './support/helm.ts';

const present = kubeToolsPresent('the values of the Helm chart');

/** Names and defaults that existing installations rely on. */
const DOCUMENTED_VALUES = `
gossip:
  enabled: true
  port: 7946
  protocolPeriod: "200ms"
  ackTimeout: "100ms"
  suspicionTimeout: "5s"
  discovery:
    provider: "k8s"
    namespace: ""
    labelSelector: "app.kubernetes.io/name=longbow"
    staticPeers: ""
    dnsRecord: "_gossip._udp.longbow.default.svc.cluster.local"
`;

const KEY = 'MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=';

/** Each value with the environment variable and text that it renders to. */
const MAPPINGS: readonly (readonly [path: string, value: unknown, variable: string, text: string])[] = [
	['gossip.enabled', false, 'LONGBOW_GOSSIP_ENABLED', 'false'],
	['gossip.port', 7950, 'LONGBOW_GOSSIP_PORT', '7950'],
	['gossip.protocolPeriod', '1s', 'LONGBOW_GOSSIP_PROTOCOL_PERIOD', '1s'],
	['gossip.ackTimeout', '50ms', 'LONGBOW_GOSSIP_ACK_TIMEOUT', '50ms'],
	['gossip.suspicionTimeout', '1m30s', 'LONGBOW_GOSSIP_SUSPICION_TIMEOUT', '1m30s'],
	['gossip.suspicionTimeout', 'auto', 'LONGBOW_GOSSIP_SUSPICION_TIMEOUT', 'auto'],
	['gossip.discovery.provider', 'dns', 'LONGBOW_GOSSIP_DISCOVERY_PROVIDER', 'dns'],
	['gossip.discovery.provider', 'static,k8s', 'LONGBOW_GOSSIP_DISCOVERY_PROVIDER', 'static,k8s'],
	['gossip.discovery.namespace', 'mesh', 'LONGBOW_GOSSIP_NAMESPACE', 'mesh'],
	['gossip.discovery.labelSelector', 'app=a,tier in (x,y)', 'LONGBOW_GOSSIP_LABEL_SELECTOR', 'app=a,tier in (x,y)'],
	['gossip.discovery.staticPeers', 'a:7946,b:7946', 'LONGBOW_GOSSIP_STATIC_PEERS', 'a:7946,b:7946'],
	['gossip.discovery.dnsRecord', '_gossip._udp.a.example', 'LONGBOW_GOSSIP_DNS_RECORD', '_gossip._udp.a.example'],
	['gossip.discovery.dnsServers', '10.0.0.1:53', 'LONGBOW_GOSSIP_DNS_SERVERS', '10.0.0.1:53'],
	['gossip.bindAddr', '10.0.0.9', 'LONGBOW_GOSSIP_BIND_ADDR', '10.0.0.9'],
	['gossip.advertiseAddr', '192.0.2.1', 'LONGBOW_GOSSIP_ADVERTISE_ADDR', '192.0.2.1'],
	['gossip.deadOnRefusal', false, 'LONGBOW_GOSSIP_DEAD_ON_REFUSAL', 'false'],
	['gossip.streams', false, 'LONGBOW_GOSSIP_STREAMS', 'false'],
	['gossip.compat', 'serf', 'LONGBOW_GOSSIP_COMPAT', 'serf'],
	['gossip.label', 'staging', 'LONGBOW_GOSSIP_LABEL', 'staging'],
	['gossip.tags', { zone: 'eu-1a', rack: 12 }, 'LONGBOW_GOSSIP_TAGS', 'rack=12,zone=eu-1a'],
	['gossip.tags', { zone: 'a,b', rack: 12 }, 'LONGBOW_GOSSIP_TAGS', '{"rack":"12","zone":"a,b"}'],
	['gossip.weight', 0, 'LONGBOW_GOSSIP_WEIGHT', '0'],
	['gossip.indirectProbes', 0, 'LONGBOW_GOSSIP_INDIRECT_PROBES', '0'],
	['gossip.packetBytes', 1_200, 'LONGBOW_GOSSIP_PACKET_BYTES', '1200'],
	['gossip.verifyIncoming', false, 'LONGBOW_GOSSIP_VERIFY_INCOMING', 'false'],
	['gossip.verifyOutgoing', false, 'LONGBOW_GOSSIP_VERIFY_OUTGOING', 'false'],
	['gossip.allowCidrs', ['10.0.0.0/8', 'fd00::/8'], 'LONGBOW_GOSSIP_ALLOW_CIDRS', '10.0.0.0/8,fd00::/8'],
	['gossip.allowNames', ['longbow-*'], 'LONGBOW_GOSSIP_ALLOW_NAMES', 'longbow-*'],
	['gossip.keysSecret.name', 'mine', 'LONGBOW_GOSSIP_KEYS_FILE', '/etc/longbow/keys/keys'],
	['ports.data', 4_000, 'LONGBOW_LISTEN_ADDR', ':4000'],
	['ports.meta', 4_001, 'LONGBOW_META_ADDR', ':4001'],
	['ports.metrics', 4_090, 'LONGBOW_METRICS_ADDR', ':4090'],
	['log', 'text', 'LONGBOW_LOG', 'text'],
	['logLevel', 'warn', 'LONGBOW_LOG_LEVEL', 'warn'],
	['stateVolume', { emptyDir: {} }, 'LONGBOW_STATE_DIR', '/var/lib/longbow-mesh/$(POD_NAME)'],
	['adminToken.secretName', 'admin', 'LONGBOW_ADMIN_TOKEN_FILE', '/etc/longbow/admin-token/token'],
	['adminToken', { secretName: 'admin', forAll: true }, 'LONGBOW_ADMIN_TOKEN_FOR_ALL', 'true'],
	[
		'healthCheck',
		{ http: 'http://localhost:3000/healthz' },
		'LONGBOW_HEALTH_CHECK_HTTP',
		'http://localhost:3000/healthz',
	],
	['healthCheck', { tcp: 3000 }, 'LONGBOW_HEALTH_CHECK_TCP', '3000'],
	['healthCheck', { tcp: 3000, interval: '2s' }, 'LONGBOW_HEALTH_CHECK_INTERVAL', '2s'],
	['healthCheck', { tcp: 3000, timeout: '500ms' }, 'LONGBOW_HEALTH_CHECK_TIMEOUT', '500ms'],
	['healthCheck', { tcp: 3000, failureThreshold: 2 }, 'LONGBOW_HEALTH_CHECK_FAILURE_THRESHOLD', '2'],
	['healthCheck', { tcp: 3000, successThreshold: 4 }, 'LONGBOW_HEALTH_CHECK_SUCCESS_THRESHOLD', '4'],
	['statusCidrs', ['10.0.0.0/8', 'fd00::/8'], 'LONGBOW_STATUS_CIDRS', '10.0.0.0/8,fd00::/8'],
	['eventHandlers', ['/all.sh', 'query:load=echo "1"'], 'LONGBOW_EVENT_HANDLERS', '/all.sh\nquery:load=echo "1"'],
];
/** Variables that come from the pod, and those that only `extraEnv` sets. */
const UNMAPPED = ['LONGBOW_NODE_ID'];
const EXTRA = [
	'LONGBOW_GOSSIP_KEYS',
	'LONGBOW_GOSSIP_UDP_SOCKETS',
	'LONGBOW_JOURNAL',
	'LONGBOW_JOURNAL_BYTES',
	// Their files are mounted through extraVolumes.
	'LONGBOW_META_TLS_CERT',
	'LONGBOW_META_TLS_KEY',
	'LONGBOW_META_TLS_CLIENT_CA',
	'LONGBOW_META_TLS_CA',
	'LONGBOW_META_TLS_SERVER_NAME',
];

const REJECTED: readonly (readonly [path: string, value: unknown, says: string])[] = [
	['gossip.protocolPeriod', '50ms', 'must be shorter than gossip.protocolPeriod'],
	['gossip.ackTimeout', '100', 'does not match pattern'],
	['gossip.protocolPeriod', 200, 'got number, want string'],
	['gossip.suspicionTimeout', 'soon', 'does not match pattern'],
	['gossip.discovery.provider', 'consul', 'does not match pattern'],
	['gossip.discovery.provider', '', 'does not match pattern'],
	['gossip.discovery.labelSelector', 'app=longbow,', 'does not match pattern'],
	['gossip.port', 0, 'minimum: got 0, want 1'],
	['gossip.port', 65_536, 'maximum'],
	['gossip.protocolPriod', '1s', "additional properties 'protocolPriod' not allowed"],
	['gossip.compat', 'consul', 'value must be one of'],
	['gossip.keys', ['secret'], 'does not match pattern'],
	['adminToken.forAll', true, 'minLength: got 0, want 1'],
	['gossip.allowCidrs', ['everywhere'], 'does not match pattern'],
	['statusCidrs', ['everywhere'], 'does not match pattern'],
	['gossip.allowNames', ['a,b'], 'does not match pattern'],
	['gossip.tags', { lb: '1' }, 'invalid propertyName'],
	['gosip', {}, "additional properties 'gosip' not allowed"],
	['replicas', -1, 'minimum'],
	['replicas', 'many', 'maxLength'],
	['podManagementPolicy', 'Serial', 'value must be one of'],
	['image.digest', 'latest', 'does not match pattern'],
	['networkPolicy.meta.from', [{ ipBlocks: {} }], "additional properties 'ipBlocks' not allowed"],
	['readinessProbe.exec', {}, "at '/readinessProbe': 'not' failed"],
	['readinessProbe.httpGet', { path: '/' }, "must be one of 'initialDelaySeconds', 'periodSeconds'"],
	['livenessProbe.tcpSocket', { port: 3000 }, "invalid propertyName 'tcpSocket'"],
	['startupProbe.grpc', { port: 3000 }, "invalid propertyName 'grpc'"],
];

function nested(path: string, value: unknown): object {
	return path.split('.').reduceRight((inner, key) => ({ [key]: inner }), value as object);
}

async function container(release: Release): Promise<KubeObject> {
	return only(await render(release), 'StatefulSet').spec.template.spec.containers[0];
}

/** The container's environment variables that have literal values. */
async function environment(release: Release = {}): Promise<Record<string, string>> {
	const { env } = await container(release);
	return Object.fromEntries(env.flatMap(({ name, value }: KubeObject) => (value === undefined ? [] : [[name, value]])));
}

describe.runIf(present)('values', () => {
	it('have their documented names and defaults', () => {
		expect(parse(readFileSync(join(CHART, 'values.yaml'), 'utf8'))).toMatchObject(parse(DOCUMENTED_VALUES));
	});

	it('reach the environment of the agent', async () => {
		expect(await environment()).toMatchObject({
			LONGBOW_GOSSIP_ENABLED: 'true',
			LONGBOW_GOSSIP_PORT: '7946',
			LONGBOW_GOSSIP_PROTOCOL_PERIOD: '200ms',
			LONGBOW_GOSSIP_ACK_TIMEOUT: '100ms',
			LONGBOW_GOSSIP_SUSPICION_TIMEOUT: '5s',
			LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'k8s',
			LONGBOW_GOSSIP_LABEL_SELECTOR: 'app.kubernetes.io/name=longbow,app.kubernetes.io/instance=longbow',
			LONGBOW_GOSSIP_DNS_RECORD: '_gossip._udp.longbow.default.svc.cluster.local',
		});
	});

	it.each(MAPPINGS)('%s = %j becomes %s', async (path, value, variable, text) => {
		expect((await environment({ values: nested(path, value) }))[variable]).toBe(text);
	});

	it('from the original Longbow chart keep their meaning', async () => {
		const gossip = { protocolPeriod: '200ms', interval: '1s', advertiseAddr: '' };
		const objects = await render({ values: { replicaCount: 5, gossip } });
		const { replicas, template } = only(objects, 'StatefulSet').spec;
		expect(replicas).toBe(5);
		expect(template.spec.containers[0].env).toContainEqual({ name: 'LONGBOW_GOSSIP_PROTOCOL_PERIOD', value: '1s' });
		expect(only(objects, 'Pod').spec.containers[0].args).toContain('5');
		expect(only(await render({ values: { replicaCount: 0 } }), 'StatefulSet').spec.replicas).toBe(0);
	});

	it.each([null, ''])('leave the size to an autoscaler with replicas: %j', async (replicas) => {
		const values = { replicas };
		const objects = await render({ values });
		expect(only(objects, 'StatefulSet').spec).not.toHaveProperty('replicas');
		expect(only(objects, 'Pod').spec.containers[0].args.at(-1)).toBe('1');
		expect(await renderNotes({ values })).toMatch(/: members named .*\nTheir number is left to an autoscaler/);
	});

	it('without an image are rejected, and the error says what to add', async () => {
		await expect(helm(['template', 'longbow', CHART])).rejects.toThrow('--set image.repository=');
	});

	it('cover every option of the agent', () => {
		const covered = new Set([...MAPPINGS.map(([, , variable]) => variable), ...UNMAPPED, ...EXTRA]);
		expect(OPTION_NAMES.map((name) => OPTIONS[name].env).filter((name) => !covered.has(name))).toEqual([]);
	});

	it("default to the agent's own defaults", async () => {
		const { config, warnings } = loadConfig({ env: await environment(), hostName: 'longbow-0' });
		const { config: bare } = loadConfig({ env: {}, hostName: 'longbow-0' });
		const { label, discovery, ...gossip } = config.gossip;
		expect(warnings).toEqual([]);
		expect(label).toBe('default/longbow');
		expect({ ...config, gossip: { ...gossip, label: undefined, discovery: bare.gossip.discovery } }).toEqual(bare);
		expect(discovery).toMatchObject({ staticPeers: [], namespace: undefined });
	});

	it.each([
		[{ ackTimeout: '150ms' }, 200],
		[{ ackTimeout: '200ms' }, 400],
		[{ ackTimeout: '200ms', protocolPeriod: '0.2s' }, 400],
		[{ ackTimeout: '0.5s' }, 1_000],
		[{ ackTimeout: '200ms', protocolPeriod: '300ms' }, 300],
	])('%j give the agent a period of %d ms', async (gossip, periodMs) => {
		const env = await environment({ values: { gossip } });
		expect(loadConfig({ env, hostName: 'longbow-0' }).config.gossip.protocolPeriod).toBe(periodMs);
	});

	it.each([20_260_304, 1.1, false, 'host=db port=5432', 'a;b=c', '"quoted"', ' padded '])(
		'give the agent the tag %j',
		async (tag) => {
			const env = await environment({ values: { gossip: { tags: { tag } } } });
			expect(loadConfig({ env, hostName: 'longbow-0' }).config.gossip.tags).toEqual({ tag: String(tag) });
		},
	);

	it('cause a warning in the notes for tags whose text Helm may have changed', async () => {
		const tags = { build: 20_260_304, country: false, quoted: '1.10', version: 1.1 };
		const notes = await renderNotes({ values: { gossip: { tags } } });
		expect(notes.match(/(?<=WARNING: the tag )\S+/g)).toEqual(['country=false', 'version=1.1']);
	});

	it.each(REJECTED)('reject %s = %j', async (path, value, says) => {
		await expect(renderText({ values: nested(path, value) })).rejects.toThrow(says);
	});
});

describe.runIf(present)('the environment', () => {
	it('sets the node name and address from the pod', async () => {
		const { env } = await container({});
		const fields = Object.fromEntries(
			env.map(({ name, valueFrom }: KubeObject) => [name, valueFrom?.fieldRef?.fieldPath]),
		);
		expect(fields).toMatchObject({
			LONGBOW_NODE_ID: 'metadata.name',
			POD_NAME: 'metadata.name',
			POD_NAMESPACE: 'metadata.namespace',
			POD_IP: 'status.podIP',
		});
	});

	it('gets keys only from a mounted Secret', async () => {
		const own = await render({ values: { gossip: { keys: [KEY] } } });
		const pod = only(own, 'StatefulSet').spec.template.spec;
		expect(only(own, 'Secret').stringData).toEqual({ keys: KEY });
		expect(pod.volumes).toContainEqual({
			name: 'gossip-keys',
			secret: { secretName: 'longbow-keys', items: [{ key: 'keys', path: 'keys' }] },
		});
		const mount = { name: 'gossip-keys', mountPath: '/etc/longbow/keys', readOnly: true };
		expect(pod.containers[0].volumeMounts).toContainEqual(mount);
		expect(JSON.stringify(only(own, 'StatefulSet'))).not.toContain(KEY);
		const given = await render({ values: { gossip: { keysSecret: { name: 'mine', key: 'k' } } } });
		const text = JSON.stringify(only(given, 'StatefulSet'));
		expect(text).toContain('"secret":{"secretName":"mine","items":[{"key":"k","path":"keys"}]}');
		expect(given.filter(({ kind }) => kind === 'Secret')).toEqual([]);
	});

	it('restarts no pod when a key in the values changes', async () => {
		const [before, after] = await Promise.all(
			[[KEY], [KEY.replace('M', 'N'), KEY]].map(async (keys) =>
				only(await render({ values: { gossip: { keys } } }), 'StatefulSet'),
			),
		);
		expect(before).toEqual(after);
	});

	it('sets the label to namespace/release, and omits it with Serf or when set to empty', async () => {
		const place = { name: 'blue', namespace: 'prod' };
		expect(await environment(place)).toHaveProperty('LONGBOW_GOSSIP_LABEL', 'prod/blue');
		for (const gossip of [{ compat: 'serf' }, { compat: 'serf', label: 'x' }, { label: '' }]) {
			expect(await environment({ ...place, values: { gossip } })).not.toHaveProperty('LONGBOW_GOSSIP_LABEL');
		}
	});

	it.each([
		{ gossip: { label: 'shared' } },
		{ gossip: { label: 'default/longbow' } },
		{ gossip: { label: '' } },
		{ gossip: { compat: 'serf' } },
		{ gossip: { discovery: { namespace: 'other' } } },
		{ extraEnv: [{ name: 'LONGBOW_GOSSIP_LABEL', value: 'shared' }] },
		{ extraEnv: [{ name: 'LONGBOW_GOSSIP_NAMESPACE', value: 'other' }] },
	])('selects the pods of all releases with %j', async (values) => {
		expect((await environment({ values })).LONGBOW_GOSSIP_LABEL_SELECTOR).toBe('app.kubernetes.io/name=longbow');
	});

	it("defaults dnsRecord to the release's Service, and passes a custom record unchanged", async () => {
		const place = { name: 'blue', namespace: 'prod' };
		const own = await environment({ ...place, values: { clusterDomain: 'corp.example' } });
		expect(own.LONGBOW_GOSSIP_DNS_RECORD).toBe('_gossip._udp.blue-longbow.prod.svc.corp.example');
		const discovery = { dnsRecord: 'mesh.example.org' };
		expect((await environment({ ...place, values: { gossip: { discovery } } })).LONGBOW_GOSSIP_DNS_RECORD).toBe(
			'mesh.example.org',
		);
	});

	it.each([
		['::', { POD_IP: 'fd00::5' }],
		['0.0.0.0', { POD_IP: '10.0.0.5' }],
		['0.0.0.0', { LONGBOW_GOSSIP_ADVERTISE_ADDR: 'fd00::5' }],
		['0.0.0.0', { POD_IP: 'fd00::5', LONGBOW_GOSSIP_BIND_ADDR: '::' }],
		['0.0.0.0', { POD_IP: 'fd00::5', LONGBOW_META_ADDR: '0.0.0.0:1', LONGBOW_METRICS_ADDR: '0.0.0.0:2' }],
	])('lets the servers listen on %s with %j', async (host, env) => {
		const { config } = loadConfig({ env: { ...(await environment()), ...env }, hostName: 'longbow-0' });
		expect(config).toMatchObject({ metaAddr: { host }, metricsAddr: { host } });
	});

	it('writes IPv6 addresses in brackets', async () => {
		const env = await environment({ values: { gossip: { bindAddr: '::' } } });
		expect(env).toMatchObject({ LONGBOW_META_ADDR: '[::]:3001', LONGBOW_GOSSIP_BIND_ADDR: '::' });
	});
});
