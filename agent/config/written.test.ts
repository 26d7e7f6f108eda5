// Values in files and variables are preserved as written, and common notations are accepted.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ConfigError } from './config-error.ts';
import { explainConfig } from './explain.ts';
import { readConfigFile } from './file.ts';
import { type LoadedConfig, loadConfig } from './load.ts';

let directory: string;
beforeAll(async () => {
	directory = await mkdtemp(join(tmpdir(), 'longbow-written-'));
});
afterAll(() => rm(directory, { recursive: true }));

async function ofFile(text: string, name = 'mesh.yaml'): Promise<LoadedConfig> {
	const path = join(directory, name);
	await writeFile(path, text);
	return loadConfig({ env: {}, hostName: 'h', file: await readConfigFile(path) });
}

const ofEnv = (env: Record<string, string>): LoadedConfig => loadConfig({ env, hostName: 'h' });

async function problemOf(load: () => LoadedConfig | Promise<LoadedConfig>): Promise<string> {
	try {
		await load();
	} catch (error) {
		if (error instanceof ConfigError) return error.message;
		throw error;
	}
	return 'none';
}

describe('a value in YAML', () => {
	it('is not subject to YAML type coercion', async () => {
		const { config } = await ofFile(`nodeId: 007
gossip:
  label: 6478e18
  tags: { version: 1.10, commit: 0123456, built: 2026-01-02, motto: "fast,role=admin", no: no }
`);
		expect(config.nodeId).toBe('007');
		expect(config.gossip.label).toBe('6478e18');
		expect(config.gossip.tags).toEqual({
			version: '1.10',
			commit: '0123456',
			built: '2026-01-02',
			motto: 'fast,role=admin',
			no: 'no',
		});
	});

	it('can use any number notation for a numeric option', async () => {
		const ports = ['7000', '"7000"', '7000.0', '7e3', '0x1b58'];
		for (const text of ports) expect((await ofFile(`gossip: { port: ${text} }`)).config.gossip.port, text).toBe(7_000);
	});

	it('may be an IPv6 address without quotes', async () => {
		const { config } = await ofFile(
			'metaAddr: [::]:3001   # all\nmetricsAddr: [::1]:9090\ngossip:\n  discovery:\n    staticPeers:\n      - [fd00::1]:7946\n',
		);
		expect([config.metaAddr, config.metricsAddr]).toEqual([
			{ host: '::', port: 3_001 },
			{ host: '::1', port: 9_090 },
		]);
		expect(config.gossip.discovery.staticPeers).toEqual(['[fd00::1]:7946']);
	});

	it('is reported with file and line if invalid', async () => {
		expect(await problemOf(() => ofFile('gossip:\n  port: 7946\n  ackTimeout: 5000\n'))).toBe(
			`${join(directory, 'mesh.yaml')}:3: gossip.ackTimeout="5000": must be a duration with a unit, for example 100ms, 5s, 1m30s`,
		);
	});
});

describe('a file', () => {
	const JSONC = '// ours\n{\n  /* the port */ "gossip": { "port": 7000, "label": "http://x", },\n}\n';
	it.each([
		['JSON with comments and a last comma', JSONC],
		['variables', '# docker --env-file\nLONGBOW_GOSSIP_PORT=7000\nexport LONGBOW_GOSSIP_LABEL="http://x" # ours\n'],
		[
			'a copy from a web page, with no-break spaces',
			'gossip:\n\u00A0\u00A0port:\u00A07000\n\u00A0\u00A0label: http://x\n',
		],
		['dotted names', 'gossip.port: 7000\ngossip.label: http://x\n'],
	])('may be %s', async (_, text) => {
		const { config, warnings } = await ofFile(text);
		expect([config.gossip.port, config.gossip.label, warnings]).toEqual([7_000, 'http://x', []]);
	});

	it('causes a warning if it contains an unknown variable', async () => {
		const { warnings } = await ofFile('LONGBOW_GOSSIP_PORT=7000\nLONGBOW_GOSIP_LABEL=x\n');
		expect(warnings).toEqual([expect.stringMatching(/mesh\.yaml:2: LONGBOW_GOSIP_LABEL is unknown/)]);
	});
});

describe('tags', () => {
	const tags = (text: string) => ofEnv({ LONGBOW_GOSSIP_TAGS: text }).config.gossip.tags;

	it('accept any value as JSON, and round-trip through formatting', () => {
		const given = { motto: 'fast,role=admin', zone: 'a' };
		expect(tags(JSON.stringify(given))).toEqual(given);
		const [row] = explainConfig(ofEnv({ LONGBOW_GOSSIP_TAGS: JSON.stringify(given) })).filter(
			({ name }) => name === 'gossip.tags',
		);
		expect(tags(row?.value ?? '')).toEqual(given);
		expect(tags('zone=a, role=b')).toEqual({ zone: 'a', role: 'b' });
		expect(tags('query=a=1,text=two words; and more')).toEqual({ query: 'a=1', text: 'two words; and more' });
	});

	it.each([
		['zone=a;role=b', 'commas separate tags, not ";"'],
		['zone=a role=b', 'commas separate tags, not " "'],
		['motto=fast,cheap', 'commas separate tags, and "cheap" has no "="'],
	])('%s is rejected as ambiguous: %s', async (text, problem) => {
		expect(await problemOf(() => ofEnv({ LONGBOW_GOSSIP_TAGS: text }))).toContain(problem);
	});
});

describe('quotes around a whole variable', () => {
	it('are stripped, with a warning if peers must have the same value', () => {
		const { config, warnings } = ofEnv({ LONGBOW_GOSSIP_LABEL: '"prod"', LONGBOW_GOSSIP_PORT: "'7000'" });
		expect([config.gossip.label, config.gossip.port]).toEqual(['prod', 7_000]);
		expect(warnings).toEqual([
			'LONGBOW_GOSSIP_LABEL: the quotes around "prod" are not part of the value, which is "prod"; to keep them, write ""prod""',
		]);
		expect(ofEnv({ LONGBOW_GOSSIP_LABEL: '""prod""' }).config.gossip.label).toBe('"prod"');
	});
});

describe('common notations', () => {
	it.each([
		['LONGBOW_METRICS_ADDR', [':9191', '9191', '0.0.0.0:9191'], 'metricsAddr', '0.0.0.0:9191'],
		['LONGBOW_JOURNAL_BYTES', ['64MB', '64 mb', '64M', '64000kB', '64000000'], 'journalBytes', '64000000'],
		['LONGBOW_JOURNAL_BYTES', ['64MiB', '64Mi', '67108864'], 'journalBytes', '67108864'],
		[
			'LONGBOW_GOSSIP_STATIC_PEERS',
			['a:1,b:2', 'a:1;b:2', 'a:1 b:2', 'a:1\nb:2\n', 'a:1, b:2,'],
			'gossip.discovery.staticPeers',
			'a:1,b:2',
		],
		['LONGBOW_GOSSIP_SUSPICION_TIMEOUT', ['AUTO', 'auto', ' Auto '], 'gossip.suspicionTimeout', 'auto'],
		['LONGBOW_GOSSIP_STREAMS', ['no', 'off', 'False', '0', 'n'], 'gossip.streams', 'false'],
	])('%s: %j', (variable, texts, name, value) => {
		for (const text of texts) {
			const row = explainConfig(ofEnv({ [variable]: text })).find((each) => each.name === name);
			expect(row?.value, text).toBe(value);
		}
	});
});

describe('names and defaults of the original Longbow', () => {
	it('an ack timeout that is longer than the default period makes the period longer', () => {
		const { config, warnings } = ofEnv({ LONGBOW_GOSSIP_ACK_TIMEOUT: '200ms' });
		expect([config.gossip.ackTimeout, config.gossip.protocolPeriod]).toEqual([200, 400]);
		expect(warnings).toEqual([
			expect.stringContaining('the protocol period is 400ms, twice LONGBOW_GOSSIP_ACK_TIMEOUT'),
		]);
	});

	it.each([
		{ env: { LONGBOW_GOSSIP_ACK_TIMEOUT: '200ms', LONGBOW_GOSSIP_PROTOCOL_PERIOD: '200ms' } },
		{ flags: { 'gossip.ackTimeout': '200ms', 'gossip.protocolPeriod': '0.2s' } },
		{ file: { path: 'mesh.yaml', values: { gossip: { ackTimeout: '200ms', interval: '200ms' } } } },
	])('the default period also becomes longer if it is spelt out: %j', (sources) => {
		const { config, warnings } = loadConfig({ env: {}, hostName: 'a', ...sources });
		expect(config.gossip.protocolPeriod).toBe(400);
		expect(warnings).toEqual([expect.stringMatching(/^the protocol period is 400ms, .+ 200ms is too short/)]);
	});

	it('reads unprefixed variables with a warning, and ignores those of a Kubernetes Service', () => {
		const { config, warnings } = ofEnv({
			GOSSIP_PORT: 'tcp://10.0.0.1:7946',
			GOSSIP_LABEL: 'prod',
			LONGBOW_GOSSIP_INTERVAL: '1s',
		});
		expect([config.gossip.port, config.gossip.label, config.gossip.protocolPeriod]).toEqual([7_946, 'prod', 1_000]);
		expect(warnings).toEqual(['GOSSIP_LABEL is read as LONGBOW_GOSSIP_LABEL']);
		expect(ofEnv({ GOSSIP_LABEL: 'x', LONGBOW_GOSSIP_LABEL: 'y' }).config.gossip.label).toBe('y');
	});

	it('accepts its log format and level, provider none, gossip.interval and an advertised host name', async () => {
		const env = {
			LONGBOW_LOG_FORMAT: 'console',
			LONGBOW_LOG_LEVEL: 'WARNING',
			LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'none',
		};
		const { config, warnings } = ofEnv({ ...env, LONGBOW_GOSSIP_ADVERTISE_ADDR: 'node-1.example' });
		expect([config.log, config.logLevel, config.gossip.discovery.provider]).toEqual(['text', 'warn', ['static']]);
		expect([config.gossip.advertiseAddr, warnings]).toEqual(['node-1.example', []]);
		expect((await ofFile('gossip: { interval: 1s }')).config.gossip.protocolPeriod).toBe(1_000);
	});
});
