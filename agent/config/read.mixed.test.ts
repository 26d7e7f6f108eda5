// A configuration is read as meant, or rejected with its cause; keys, allow lists, token and TLS are never lost silently.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { slowIt } from '../../test/support/slow.ts';
import { explainConfig } from './explain.ts';
import type { LoadedConfig } from './load.ts';
import { readConfig } from './read.ts';

const KEY = Buffer.alloc(32, 7).toString('base64');
const directory = mkdtempSync(join(tmpdir(), 'longbow-read-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** The text of a file, the texts of several, or variables. */
type Input = string | string[] | Record<string, string>;

function read(input: Input): Promise<LoadedConfig> {
	const [texts, env] = typeof input === 'string' || Array.isArray(input) ? [[input].flat(), {}] : [[], input];
	const paths = texts.map((text, index) => {
		const path = join(directory, `${index}.yaml`);
		writeFileSync(path, text);
		return path;
	});
	return readConfig(paths, { env: { HOME: '/home/mesh', LONGBOW_NODE_ID: 'a-prod', ...env } });
}

function errorOf(input: Input): Promise<string> {
	return read(input).then(
		() => 'accepted',
		({ name, message }: Error) => (name === 'ConfigError' ? message : name),
	);
}

it.each<[Input, string, string]>([
	['gossip:\n  allowNames: *-prod, db # ours', 'allowNames', '*-prod,db'],
	['gossip: {allowNames: [*prod, *.example]}', 'allowNames', '*prod,*.example'],
	['gossip:\n  allowNames:\n    - *', 'allowNames', '*'],
	['x-names: &prod [a-*]\ngossip:\n  allowNames: *prod', 'allowNames', 'a-*'],
	['eventHandlers:\n  - *=./all.sh "a b"', 'eventHandlers', '*=./all.sh "a b"'],
	['x-a: &a {keysFile: a}\nx-b: &b {keysFile: b}\ngossip:\n  <<: [*a, *b]', 'keysFile', 'a'],
	['x-a: &a {keysFile: a}\ngossip:\n  keysFile: own\n  <<: *a', 'keysFile', 'own'],
	['gossip: {keysFile:k}', 'keysFile', 'k'],
	['LONGBOW_GOSSIP_KEYS_FILE: k', 'keysFile', 'k'],
	['GOSSIP_KEYS_FILE = k', 'keysFile', 'k'],
	['LONGBOW_GOSSIP_LABEL= # none', 'label', ''],
	['LONGBOW_GOSSIP_LABEL=#1', 'label', '#1'],
	['gossip:\n  tags: {zone=a, role:b, keys: many}', 'tags', 'zone=a,role=b,keys=many'],
	[{ LONGBOW_GOSSIP_TAGS: '{zone=a, role="b"}' }, 'tags', 'zone=a,role=b'],
	[{ LONGBOW_GOSSIP_TAGS: '"zone=a","role=b"' }, 'tags', 'zone=a,role=b'],
	[{ LONGBOW_GOSSIP_TAGS: '{"version": 1.10}' }, 'tags', 'version=1.10'],
	[{ LONGBOW_GOSSIP_TAGS: `'{"zone":"a","role":"b"}'` }, 'tags', 'zone=a,role=b'],
	['gossip:\n  tags: |\n    # role=db\n    zone=a\n    #rack=7', 'tags', 'zone=a'],
	['gossip:\n  tags:\n    motd: |\n      # Title\n      text\n', 'tags', '{"motd":"# Title\\ntext\\n"}'],
	['gossip:\n  allowNames: |\n    a-*\n    # b, c\n', 'allowNames', 'a-*'],
	['gossip:\n  label: "#1"', 'label', '#1'],
	['gossip:\n  label: |\n    #prod\n', 'label', '#prod'],
	['gossip:\n  label: >\n    # a\n    b\n', 'label', '# a b'],
	['eventHandlers: |\n  "./a b.sh"\n  # user=./c.sh', 'eventHandlers', '*="./a b.sh"'],
	['eventHandlers: |-\n  "./a b.sh"', 'eventHandlers', '*="./a b.sh"'],
	[`gossip.label: "it's \\u0061"`, 'label', "it's a"],
	['stateDir: ~/mesh', 'stateDir', '/home/mesh/mesh'],
	['journalBytes: 4.1MB', 'journalBytes', '4100000'],
	['journalBytes: 0.1 MiB', 'journalBytes', '104858'],
	['gossip:\n  bindAddr: [::]', 'bindAddr', '::'],
	['gossip:\n  bindAddr: ::', 'bindAddr', '::'],
	[{ LONGBOW_GOSSIP_BIND_ADDR: 'localhost' }, 'bindAddr', '127.0.0.1'],
	[{ LONGBOW_GOSSIP_STATIC_PEERS: '["a:1", "[::1]:2"]' }, 'staticPeers', 'a:1,[::1]:2'],
	[{ LONGBOW_GOSSIP_STATIC_PEERS: '[::1]:2,[::2]' }, 'staticPeers', '[::1]:2,[::2]'],
	[{ LONGBOW_EVENT_HANDLERS: '["user=a", "b"]' }, 'eventHandlers', 'user=a\n*=b'],
	[{ LONGBOW_S3_SECRET_KEY: KEY, LONGBOW_API_KEYS: KEY }, 'keys', ''],
])('%j sets %s to %j', async (input, name, value) => {
	const loaded = await read(input);
	expect(explainConfig(loaded).find((row) => row.name.split('.').at(-1) === name)?.value).toBe(value);
	expect(loaded.warnings).toEqual([]);
});

it.each<[Input, string]>([
	[
		'gossip:\nkeysFile: k',
		'0.yaml:2: keysFile is unknown; did you mean gossip.keysFile? The agent would run without encryption',
	],
	['gossip:\n  discovery:\n    keysFile: k', 'did you mean gossip.keysFile?'],
	[`gossip:\n  tags:\n    keys: ${KEY}`, 'keys is part of the value of gossip.tags'],
	['gossip:\n  - keysFile: k', 'remove the "-" before its settings. The agent would run without encryption'],
	['gossip:\n  keysFile:k', '0.yaml:1: gossip is ignored, because keysFile needs a space after the colon'],
	[`gossip:\n  keys=${KEY}`, 'keys needs a colon and a space; write "keys: …". The agent would run without encryption'],
	['gossip:\n  port 1\n  keysFile k', 'without encryption'],
	['gossip:\n  label: a\n  port:1', 'line 3 needs a colon and a space'],
	['gossip:\n  port=1\n  label: a', 'line 2 needs a colon and a space'],
	['nodeId:a', 'line 1 is neither "name: value", with a space after the colon'],
	['LONGBOW_LOG=text\n\nLONGBOW_GOSSIP_PORT 1', 'line 3 is neither'],
	['log: text\n---\n', 'line 2 begins a second document'],
	['gossip:\n  tags: >\n    zone=a,\n    # role=db', '"# role=db" looks like a comment'],
	['[gossip]\nport = 1', 'TOML and INI are not supported'],
	['gossip:\n  keysFile\u200B: k', 'because it contains the character U+200B; did you mean gossip.keysFile?'],
	['gosip:\n  allowNames: [a-*]', 'did you mean gossip.allowNames?'],
	['gossip:\n  allowed_cidrs: [127.0.0.0/8]', 'did you mean gossip.allowCidrs?'],
	[`gossip:\n  key: ${KEY}`, 'did you mean gossip.keys?'],
	['gossip:\n  keysSecret: {name: mesh}', 'did you mean gossip.keysFile?'],
	['gossip:\n  adminTokenFile: t', 'did you mean adminTokenFile?'],
	['tls: {cert: c, key: k}', 'did you mean metaTlsCert?'],
	['Environment=LONGBOW_GOSSIP_KEYS_FILE=k', 'without encryption'],
	['LONGBOW_GOSSIP_LABEL=a LONGBOW_GOSSIP_KEYS_FILE=k', 'write one variable per line'],
	[{ LONGBOW_KEYS_FILE: 'k' }, 'did you mean LONGBOW_GOSSIP_KEYS_FILE?'],
	[{ LONGBOW_GOSIP_KEYS_FILE: 'k' }, 'did you mean LONGBOW_GOSSIP_KEYS_FILE?'],
	[{ longbow_gossip_keys: KEY }, 'did you mean LONGBOW_GOSSIP_KEYS?'],
	[{ LONGBOW_ADMIN_TOKEN: KEY }, 'did you mean LONGBOW_ADMIN_TOKEN_FILE?'],
	[{ LONGBOW_TLS_CERT: 'c' }, 'did you mean LONGBOW_META_TLS_CERT?'],
	['SSL_CERT_FILE=c\nLONGBOW_ENCRYPTION_KEY=k', 'did you mean LONGBOW_GOSSIP_KEYS?'],
	['LONGBOW_GOSSIP_TAGS=LONGBOW_GOSSIP_KEYS_FILE=k', 'without encryption'],
	['gossip.keys_file=k', 'did you mean gossip.keysFile?'],
	['gossip:\n  tags:\n    zone: a\n    allowCidrs: 10.0.0.0/8', 'allowCidrs is part of the value of gossip.tags'],
	[['gossip: {keysFile: k}', 'log: text'], 'only the last --config is read; set gossip.keysFile in the last file'],
	[`log: text\nencrypt_key: ${KEY}`, 'encrypt_key is a Serf setting; use gossip.keys'],
	['{"node_name": "a"}', 'node_name is a Serf setting; use nodeId'],
	['gossip:\n  keysFile: *file', 'line 2: *file is an alias, but there is no anchor'],
	['gossip:\n  allowNames: !test', 'line 2: the tag !test is not supported'],
	['x-a: &a {label: !env A}\ngossip: *a', 'line 1: the tag !env is not supported'],
	['gossip: {keysFile: k}\ngossip: {port: 1}', 'line 2: gossip appears twice'],
	['nodeId: {{ name }}', 'templates such as {{ x }} are not expanded'],
])('%j is rejected: %s', async (input, problem) => {
	const message = await errorOf(input);
	expect(message).toContain(problem);
	expect(message).not.toContain(KEY);
});

it.each<[Input, string]>([
	['defaults: &d {keysFile: k}\ngossip: *d', 'defaults.keysFile is unknown'],
	['ingress: {tls: {cert: c}}', 'ingress is unknown'],
	['tls: false', 'tls is unknown'],
	['healthcheck:\n  http: http://localhost/', 'healthcheck is unknown; did you mean healthCheck?'],
	['health_check: {tcp: 1}', 'did you mean healthCheck?'],
	['gosip: {port: 1}', 'did you mean gossip?'],
	['discovery: {provider: dns}', 'did you mean gossip.discovery?'],
	['healthCheck: http://localhost/', 'healthCheck is a section, so its value is ignored'],
	['healthCheck:\n  http:http://localhost/', 'http needs a space after the colon'],
	['healthCheck:\nhttp: http://localhost/', 'did you mean healthCheck.http?'],
	['healthCheck: {retries: 3}', 'did you mean healthCheck.failureThreshold?'],
	['gossip: {seeds: a}', 'did you mean gossip.discovery.staticPeers?'],
	[{ LONGBOW_HEALTH_CHECK_URL: 'a' }, 'did you mean LONGBOW_HEALTH_CHECK_HTTP?'],
	['log: text\nprofile: wan', 'profile is a Serf setting'],
	[{ LONGBOW_STATIC_PEERS: 'a' }, 'did you mean LONGBOW_GOSSIP_STATIC_PEERS?'],
	[{ LONGBOW_KEYS_FILE: 'k', LONGBOW_GOSSIP_KEYS: KEY }, 'LONGBOW_KEYS_FILE is unknown'],
	[['log: [', 'log: text'], 'only the last --config is read'],
	[['gossip: {keysFile: a}', 'gossip: {keysFile: b}'], 'only the last --config is read'],
	[`stateDir: /var/\${HOSTNAME}`, `\${HOSTNAME} is not expanded`],
	['gossip: {tags: {host: $(hostname)}}', '$(hostname) is not expanded'],
	['gossip:\n  tags: |\n    zone=a # ours\n    rack=7', 'the text after # is part of the value'],
	['stateDir: ~mesh/state', '~ is read as the name of a directory'],
	[{ LONGBOW_GOSSIP_LABEL: ' # none' }, 'the text after # is part of the value'],
])('%j causes a warning: %s', async (input, warning) => {
	expect((await read(input)).warnings).toEqual([expect.stringContaining(warning)]);
});

it.each<Input>([
	...['SSL_CERT_FILE', 'ENCRYPTION_KEY', 'SECRET_KEY', 'TLS_KEY', 'ADMIN_TOKEN', 'ALLOWED_IPS', 'keys_file'].map(
		(name) => `LONGBOW_LOG=json\n${name}=${KEY}`,
	),
	...['CERT_FILE', 'KEY_FILE', 'CA_FILE'].flatMap((name) => [
		{ [`LONGBOW_TLS_${name}`]: 'f' },
		`LONGBOW_TLS_${name}=f`,
		`LONGBOW_TLS_${name}: f`,
	]),
	...['allow_cidrs', 'allow-names', 'keys_file', 'ADMIN_TOKEN_FILE'].map((name) => `gossip: {tags: {${name}: x}}`),
	'gossip: {tags: "allowCidrs=x"}',
	'LONGBOW_GOSSIP_TAGS=allowCidrs=x',
	'APP_FLAGS=--port=80 keysFile=k',
	'role=web',
	'app: {1: a, "1": b}',
	'SSL_CERT_FILE: c',
	'environment: {KEYS_FILE: k}',
	'app: {password: !vault x, class: !!python/name:a.b }',
	'app: {host: {{ name }}, hosts: *all, flags: {a=1 b=2}, <<: x}',
])('%j may be meant for another program, and only causes a warning', async (input) => {
	expect((await read(input)).warnings).toHaveLength(1);
});

it('does not take the file of another program for a Serf configuration because of one name', async () => {
	expect(await errorOf('role: web\nworkers: 4')).toBe('accepted');
});

it('ignores the variables of another program in a file that a later --config replaces', async () => {
	expect(await errorOf(['SSL_CERT_FILE=c', 'log: text'])).toBe('accepted');
});

it('accepts the whole values file of the Helm chart', async () => {
	const values = readFileSync(new URL('../../deploy/helm/longbow/values.yaml', import.meta.url), 'utf8');
	expect(await errorOf(values)).toBe('accepted');
});

function lines(length: number, line: (i: number) => string): string {
	return Array.from({ length }, (_, i) => line(i)).join('\n');
}

describe('a generated file', () => {
	it('can have 4 MiB, and not a byte more', async () => {
		const text = 'gossip: { label: a }\n#'.padEnd(4 * 1024 * 1024, 'x');
		expect((await read(text)).config.gossip.label).toBe('a');
		expect(await errorOf(`${text}x`)).toContain('limit of 4 MiB');
	});

	slowIt(
		'can list 25,000 peers',
		async () => {
			const peers = lines(25_000, (i) => `      - longbow-${i}.longbow.production.svc.cluster.local:7946`);
			const { config } = await read(`gossip:\n  discovery:\n    staticPeers:\n${peers}`);
			expect(config.gossip.discovery.staticPeers).toHaveLength(25_000);
		},
		30_000,
	);

	slowIt(
		'can have 2,000 variables of other programs',
		async () => {
			const { config } = await read(`${lines(2_000, (i) => `APP_${i}=1`)}\nLONGBOW_GOSSIP_LABEL=a`);
			expect(config.gossip.label).toBe('a');
		},
		30_000,
	);
});

describe('oversized input', { timeout: 30_000 }, () => {
	it.each<[string, Input]>([
		['200000 values or 16 MiB', `a0: &a0 x\n${lines(12, (i) => `a${i + 1}: &a${i + 1} [${`*a${i},`.repeat(9)}]`)}`],
		['200000 values or 16 MiB', `a: &a ${'x'.repeat(500_000)}\nb: [${'*a,'.repeat(50)}]`],
		['limit of 4 MiB', 'a line of a log\n'.repeat(300_000)],
		['limit of 50000 entries', '"a" '.repeat(900_000)],
		['limit of 32 levels', `a: ${'['.repeat(50)}${']'.repeat(50)}`],
		['limit of 50000 entries', lines(50_001, (i) => `A${i}=1`)],
		['limit of 50000 entries', `gossip.discovery.staticPeers:\n${lines(50_000, () => '- a')}`],
		['at most 50000 entries, but has 50001', { LONGBOW_GOSSIP_STATIC_PEERS: lines(50_001, () => 'a') }],
		['must be a duration', { LONGBOW_GOSSIP_ACK_TIMEOUT: '1'.repeat(2_000_000) }],
		['must be text of 1 to 255 bytes', { LONGBOW_GOSSIP_LABEL: 'x'.repeat(2_000_000) }],
	])('is rejected with a short message: %s', async (problem, input) => {
		const message = await errorOf(input);
		expect(message).toContain(problem);
		expect(message.length).toBeLessThan(400);
	});

	it('is rejected with the first of too many unknown names', async () => {
		const [summary, ...first] = (await errorOf(lines(5_001, (i) => `A${i}=1`))).split('\n');
		expect(summary).toContain('has more than 5000 unknown names');
		expect(first).toEqual([0, 1, 2, 3, 4].map((i) => expect.stringContaining(`:${i + 1}: A${i} is unknown`)));
	});
});

it.each<Input>([
	'gossip: {host: a}',
	'gossip: {tls: false}',
	'gossip: {timeout: 1s}',
	'healthCheck: {udp: 1}',
	{ LONGBOW_GOSSIP_HOST: 'a' },
])('%j gets no hint at an unrelated setting', async (input) =>
	expect((await read(input)).warnings).toEqual([expect.stringMatching(/is unknown$/)]),
);

it('accepts each YAML block of docs/operating.md without a warning', async () => {
	const page = readFileSync(new URL('../../docs/operating.md', import.meta.url), 'utf8');
	const blocks = page.match(/(?<=^```yaml\n).*?(?=^```$)/gms) ?? [];
	expect(blocks.length).toBeGreaterThan(2);
	for (const block of blocks) expect((await read(block)).warnings, block).toEqual([]);
});
