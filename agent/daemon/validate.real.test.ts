// Seeded properties over configurations: doctor, start and reload agree on what is invalid, and a rejected reload changes nothing.

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, it, vi } from 'vitest';
import { freePort } from '../../test/support/ports.ts';
import { until } from '../../test/support/until.ts';
import { type LoadedConfig, type OptionName, readConfig } from '../config/index.ts';
import { examineOffline } from '../doctor/offline.ts';
import { openAgent } from './agent.ts';
import type { Level, Log } from './log.ts';
import { Reload } from './reload.ts';
import { validate } from './validate.ts';

const directory = mkdtempSync(join(tmpdir(), 'longbow-validate-'));
afterAll(() => rmSync(directory, { recursive: true }));

function file(name: string, text?: string): string {
	const path = join(directory, name);
	if (text !== undefined) writeFileSync(path, text);
	return path;
}

const key = (fill: number): string => Buffer.alloc(32, fill).toString('base64');
const TOO_MANY_KEYS = Array.from({ length: 17 }, (_, i) => key(i)).join();
const UNUSED = `127.0.0.1:${await freePort()}`;

type Settings = Partial<Record<OptionName, string>>;

/** Each value is valid alone; some combinations are not. The long tag is near the size limit. */
const VALID: Partial<Record<OptionName, string[]>> = {
	logLevel: ['warn', 'error'],
	eventHandlers: ['user:a=true', 'user:b=true'],
	adminTokenFile: [file('token', 'a'), file('other-token', 'b')],
	journal: [file('node.lbj')],
	stateDir: [file('state')],
	'healthCheck.tcp': [UNUSED],
	'gossip.tags': ['zone=b', ...[452, 456, 458, 460].map((length) => `a=${'x'.repeat(length)}`)],
	'gossip.weight': ['0', '1000'],
	'gossip.keys': [key(1), `${key(2)},${key(1)}`],
	'gossip.label': ['prod', 'x'.repeat(255)],
	'gossip.packetBytes': ['1100'],
	'gossip.ackTimeout': ['200ms', '30s'],
	'gossip.compat': ['serf'],
	'gossip.allowCidrs': ['127.0.0.0/8'],
	'gossip.discovery.staticPeers': [UNUSED],
};

const INVALID: readonly Settings[] = [
	...[file('missing'), file('many.keys', TOO_MANY_KEYS), directory].map((path) => ({
		'gossip.keysFile': path,
		'gossip.keys': '',
	})),
	...[file('missing/node.lbj'), file('notes', 'not a journal'), directory].map((journal) => ({ journal })),
	...['127.0.0.1:0', '0.0.0.0'].map((peer) => ({ 'gossip.discovery.staticPeers': peer })),
	{ adminTokenFile: file('missing') },
	{ adminTokenFile: file('empty', '') },
	{ metaTlsCert: file('notes'), metaTlsKey: file('notes') },
	{ metaTlsCa: file('notes') },
	{ 'gossip.keys': TOO_MANY_KEYS },
	{ 'gossip.tags': `a=${'x'.repeat(480)}` },
	{ 'gossip.weight': 'many' },
	{ 'gossip.allowCidrs': '127.9.0.0/16' },
	{ 'gossip.allowNames': 'other' },
	{ 'gossip.advertiseAddr': '127.0.0.1:0' },
	{ 'healthCheck.http': UNUSED },
	{ 'healthCheck.http': `http://${UNUSED}/`, 'healthCheck.tcp': UNUSED },
	{ 'healthCheck.failureThreshold': '0' },
];

const plausible: fc.Arbitrary<Settings> = fc.record(
	Object.fromEntries(
		Object.entries(VALID).map(([name, values]) => [name, fc.oneof(fc.constant(''), fc.constantFrom(...values))]),
	),
);

const env = {
	LONGBOW_NODE_ID: 'a',
	LONGBOW_GOSSIP_BIND_ADDR: '127.0.0.1',
	LONGBOW_GOSSIP_PORT: '0',
	LONGBOW_META_ADDR: `127.0.0.1:${await freePort()}`,
	LONGBOW_METRICS_ADDR: '127.0.0.1:0',
};

function load(settings: Settings | string): Promise<LoadedConfig> {
	return readConfig([file('mesh.yaml', typeof settings === 'string' ? settings : JSON.stringify(settings))], { env });
}

/** Starts a real agent in this process. `reload` resolves to its error, and asserts that an error changed nothing. */
async function start(settings: Settings) {
	const errors: string[] = [];
	const log: Log = {
		write({ level, event, reason }) {
			if (level === 'error' && event === 'reload') errors.push(String(reason));
		},
	};
	let next: Settings | string = settings;
	const loaded = await load(settings);
	const validated = await validate(loaded);
	const agent = await openAgent(validated, log, {});
	const { mesh } = agent;
	const level: Level = { least: 'info' };
	const reloader = new Reload({
		agent,
		loaded,
		credentials: validated.credentials,
		level,
		log,
		load: () => load(next),
	});
	const spies = (['handle', 'renew', 'checkHealth'] as const).map((method) => vi.spyOn(agent, method));
	const state = () => [
		mesh.self.tags,
		mesh.keyring?.keys,
		mesh.discovery.map(({ addresses }) => addresses),
		level.least,
		spies.map(({ mock }) => mock.calls.length),
	];
	const reload = async (changed: Settings | string): Promise<string | undefined> => {
		const before = structuredClone(state());
		next = changed;
		await reloader.run();
		if (errors.length > 0) expect(structuredClone(state())).toEqual(before);
		return errors.pop();
	};
	return { agent, reload };
}

const RUNNING: Settings = { 'gossip.tags': 'zone=a', 'gossip.keys': key(1) };

/** Resolves to the verdict that doctor, start and reload share. */
async function isAccepted(settings: Settings): Promise<boolean> {
	file('mesh.yaml', '');
	const files = readdirSync(directory);
	const { ok } = await examineOffline(['config', 'ports'], env, () => load(settings));
	expect(readdirSync(directory)).toEqual(files);
	const failure = await start(settings).then(
		({ agent }) => agent.close(),
		(error: Error) => error,
	);
	if (ok) expect(failure).toBeUndefined();
	else expect(String(failure)).toMatch(/^(CliError|ConfigError)/);
	const { agent, reload } = await start(RUNNING);
	const error = await reload(settings).finally(agent.close);
	expect(error === undefined, error).toBe(ok);
	return ok;
}

it('doctor, start and reload agree on combinations of valid values', async () => {
	const verdicts = new Set<boolean>();
	await fc.assert(
		fc.property(plausible, async (settings) => void verdicts.add(await isAccepted(settings))),
		{ numRuns: 40 },
	);
	expect(verdicts.size).toBe(2);
});

it('doctor, start and reload reject an invalid value among any others', async () => {
	for (const [i, invalid] of INVALID.entries()) {
		const seed = fc.readConfigureGlobal().seed! + i; // other settings beside each invalid one
		const isRejected = async (settings: Settings): Promise<void> => {
			expect(await isAccepted({ ...settings, ...invalid }), JSON.stringify(invalid)).toBe(false);
		};
		await fc.assert(fc.property(plausible, isRejected), { seed, numRuns: 2, examples: [[{}]] });
	}
});

it('a reload rejects an empty file, and tags that do not fit beside those set by command', async ({
	onTestFinished,
}) => {
	const { agent, reload } = await start(RUNNING);
	onTestFinished(agent.close);
	for (const text of ['', '# generated\n']) expect(await reload(text)).toContain('is empty');
	await agent.setTags({ zone: 'a', byCommand: 'x'.repeat(300) });
	expect(await reload({ logLevel: 'warn', 'gossip.weight': '2', 'gossip.tags': `b=${'x'.repeat(300)}` })).toContain(
		'512',
	);
	expect(await reload('{}')).toBeUndefined();
	expect(agent.mesh.self.tags).not.toHaveProperty('zone');
});

it('a reload replaces the static peers, even if none of them answers', async ({ onTestFinished }) => {
	const socket = createSocket('udp4').bind(0, '127.0.0.1');
	onTestFinished(() => void socket.close());
	await once(socket, 'listening');
	const { port } = socket.address();
	const { agent, reload } = await start({ 'gossip.discovery.staticPeers': UNUSED });
	onTestFinished(agent.close);
	let packets = 0;
	socket.on('message', () => packets++);
	expect(await reload({ 'gossip.discovery.staticPeers': `127.0.0.1:${port}` })).toBeUndefined();
	await until('the new peer is contacted', () => packets > 0);
	expect(agent.mesh.discovery.flatMap(({ addresses }) => addresses)).toEqual([{ host: '127.0.0.1', port }]);
});
