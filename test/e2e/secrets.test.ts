// Searches all output of a running agent for its keys and token: logs, HTTP, Flight, the CLI and the journal.

import { randomBytes } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ACTIONS } from '../../src/serve/actions/index.ts';
import { FlightClient } from '../../src/serve/flight/index.ts';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import { BINARY, cli } from '../support/cli.ts';
import { freePort } from '../support/ports.ts';
import { runInTest } from '../support/run-in-test.ts';
import { until } from '../support/until.ts';

/** The initial key, one that is installed later, and one that is never installed. */
const KEYS = [randomBytes(32), randomBytes(16), randomBytes(24)] as const;
const TOKEN = `token-${randomBytes(12).toString('hex')}`;
const [FIRST, SECOND, THIRD] = KEYS.map((key) => key.toString('base64')) as [string, string, string];

/** Fragments of each secret in every encoding in which it could leak. */
const FORMS: readonly (readonly [form: string, bytes: Buffer])[] = [
	...KEYS.flatMap((key, i): [string, Buffer][] => [
		[`key ${i} as base64`, Buffer.from(key.toString('base64').slice(0, 12))],
		[`key ${i} as base64url`, Buffer.from(key.toString('base64url').slice(0, 12))],
		[`key ${i} as hex`, Buffer.from(key.toString('hex').slice(0, 16))],
		[`key ${i} as HEX`, Buffer.from(key.toString('hex').slice(0, 16).toUpperCase())],
		[`key ${i} as numbers`, Buffer.from([...key.subarray(0, 8)].join(','))],
		[`key ${i} as numbers with blanks`, Buffer.from([...key.subarray(0, 8)].join(', '))],
		[
			`key ${i} as JSON`,
			Buffer.from(JSON.stringify(Object.fromEntries([...key.subarray(0, 4)].entries())).slice(0, -1)),
		],
		[`key ${i} as bytes`, key.subarray(0, 8)],
	]),
	['the token', Buffer.from(TOKEN)],
	['the token in base64', Buffer.from(Buffer.from(TOKEN).toString('base64').slice(0, 16))],
];

function found(text: string | Uint8Array): string[] {
	const haystack = Buffer.from(text as Uint8Array);
	return FORMS.filter(([, bytes]) => haystack.includes(bytes)).map(([form]) => form);
}

let directory = '';
let agents: readonly [AgentProcess, AgentProcess];
/** The collected output, by source. */
const shown = new Map<string, string>();

const file = (name: string): string => join(directory, name);

async function start(name: string, peer?: AgentProcess): Promise<AgentProcess> {
	const env = {
		LONGBOW_GOSSIP_KEYS_FILE: file('keys'),
		LONGBOW_ADMIN_TOKEN_FILE: file('token'),
		LONGBOW_JOURNAL: file(`${name}.lbj`),
		LONGBOW_GOSSIP_COMPAT: 'serf',
		LONGBOW_DEBUG: '1',
	};
	return startAgentProcess(name, { env, join: peer ? [peer.gossip] : [] });
}

beforeAll(async () => {
	directory = await mkdtemp(join(tmpdir(), 'longbow-secrets-'));
	await writeFile(file('keys'), FIRST);
	await writeFile(file('token'), TOKEN);
	const first = await start('a');
	agents = [first, await start('b', first)];
	const { code, err } = await cli(['members', '--expect', '2', '--within', '20s', '--addr', first.status]);
	if (code !== 0) throw new Error(err);
}, 60_000);
afterAll(async () => {
	await Promise.all((agents ?? []).map((agent) => agent.end()));
	await rm(directory, { recursive: true, force: true });
});

/** Runs a command and keeps what it wrote. */
async function command(line: string, options: Parameters<typeof cli>[1] = {}): Promise<number | null> {
	const { code, out, err } = await cli([...line.split(' '), '--addr', agents[0].status], options);
	shown.set(`longbow-mesh ${line}${options.input === undefined ? '' : ' with input'}`, out + err);
	return code;
}

describe('secret leaks', () => {
	it('the detector finds every encoding', () => {
		for (const [form, bytes] of FORMS) expect(found(Buffer.concat([Buffer.from('x'), bytes]))).toContain(form);
		expect(found(`{"k":"${FIRST}"}`)).toContain('key 0 as base64');
		expect(found('b7f0… and nothing else')).toEqual([]);
	});

	it('collects the output of key commands with valid and invalid input', async () => {
		const flags = `--token-file ${file('token')}`;
		expect(await command(`keys list --all ${flags}`)).toBe(0);
		expect(await command(`keys install --all ${flags}`, { input: SECOND })).toBe(0);
		expect(await command(`keys install --all --json ${flags}`, { input: SECOND })).toBe(0);
		expect(await command('keys list --json')).toBe(0);
		expect(await command('keys use', { input: THIRD })).toBe(1);
		expect(await command('keys use --json', { input: THIRD })).toBe(1);
		expect(await command(`keys use ${THIRD}`)).toBe(2);
		expect(await command(`keys install ${THIRD} --json`)).toBe(2);
		expect(await command(`keys ${THIRD}`)).toBe(2);
		expect(await command('keys install', { input: `${THIRD}x` })).toBe(2);
		expect(await command('keys install', { input: `["${THIRD}"` })).toBe(2);
	});

	it('collects the output of the inspection commands', async () => {
		for (const line of ['members', 'members -o wide', 'info', 'info b', 'why b', 'ring', 'ring user:1', 'doctor']) {
			await command(line);
			await command(`${line} --json`);
		}
	});

	it('collects every HTTP page', async () => {
		const base = `http://${agents[0].metrics}`;
		const missing = await (await fetch(`${base}/nowhere`)).text();
		const paths = [...new Set(missing.match(/\/[a-z0-9/]*/g))].filter((path) => path !== '/nowhere');
		expect(paths).toEqual(expect.arrayContaining(['/metrics', '/readyz', '/api/v1/events', '/api/v1/doctor']));
		for (const path of paths) shown.set(`GET ${path}`, await page(`${base}${path}`));
	});

	it('collects the responses of Flight actions to valid and invalid requests', async () => {
		const client = new FlightClient(agents[0].status);
		const options = { timeoutMs: 15_000, token: TOKEN };
		const bodies = [undefined, { op: 'list' }, { op: 'use', key: THIRD }, { op: 'install', sealed: THIRD }, { key: 7 }];
		try {
			for (const { type } of ACTIONS) {
				if (type === 'MeshLeave' || type === 'MeshLive') continue;
				for (const body of bodies) {
					const answer = await client.call(type, body, options).catch((error: unknown) => String(error));
					shown.set(`${type} ${bodies.indexOf(body)}`, JSON.stringify(answer));
				}
			}
		} finally {
			client.close();
		}
	});

	it('makes the agent log the reload of an invalid and a valid key file', async () => {
		await writeFile(file('keys'), `${FIRST}\n${SECOND}x${THIRD}\n`);
		await until('the complaint', () => agents[0].log.find((line) => line.includes('keeping the current keys')));
		await writeFile(file('keys'), `${SECOND}\n${FIRST}\n`);
		await until('the new order', () => agents[0].log.find((line) => line.includes('keys reloaded')));
	});

	it('collects start-up errors for invalid keys, and the printed configuration', async () => {
		for (const keys of [`${FIRST.slice(0, -3)}`, `${FIRST},${SECOND}!`, `${FIRST} ${SECOND.slice(1)}`]) {
			const bad = { LONGBOW_GOSSIP_KEYS: keys, LONGBOW_DEBUG: '1' };
			expect(await command('agent', { env: bad })).toBe(2);
			expect(await command('doctor --offline --json', { env: bad })).toBe(1);
		}
		const good = { LONGBOW_GOSSIP_KEYS: `${FIRST},${SECOND}`, LONGBOW_ADMIN_TOKEN_FILE: file('token') };
		expect(await command('agent --print-config', { env: good })).toBe(0);
		expect(await command('agent --print-config --json', { env: good })).toBe(0);
		await writeFile(file('bad'), `${FIRST}\nx${THIRD}`);
		expect(await command('agent', { env: { LONGBOW_GOSSIP_KEYS_FILE: file('bad'), LONGBOW_DEBUG: '1' } })).toBe(2);
	});

	it('collects the start-up banner', async () => {
		const text = await banner();
		expect(text).toContain('encrypted');
		shown.set('the banner', text);
	});

	it('no collected output, log or journal contains a secret', async () => {
		for (const agent of agents) {
			await agent.end('SIGTERM');
			shown.set(`the log of ${agent.name}`, agent.log.join('\n'));
			expect(agent.log.length).toBeGreaterThan(5);
			const journal = await readFile(file(`${agent.name}.lbj`));
			expect(journal.length).toBeGreaterThan(1_000);
			expect(found(journal), `the journal of ${agent.name}`).toEqual([]);
		}
		expect(shown.size).toBeGreaterThan(80);
		for (const [surface, text] of shown) expect(found(text), surface).toEqual([]);
	});
});

/** The body of a page, or the first chunk of the live stream. */
async function page(url: string): Promise<string> {
	const abort = new AbortController();
	const response = await fetch(url, { signal: abort.signal });
	if (!url.endsWith('/live')) return response.text();
	const piece = await response.body?.getReader().read();
	abort.abort();
	return new TextDecoder().decode(piece?.value);
}

/** The stdout and stderr of an agent with the text log. */
async function banner(): Promise<string> {
	const agent = runInTest(process.execPath, [BINARY, 'agent', '--log', 'text'], {
		env: {
			PATH: process.env.PATH,
			LONGBOW_GOSSIP_KEYS: `${FIRST},${SECOND}`,
			LONGBOW_ADMIN_TOKEN_FILE: file('token'),
			LONGBOW_GOSSIP_BIND_ADDR: '127.0.0.1',
			LONGBOW_GOSSIP_PORT: '0',
			LONGBOW_META_ADDR: `127.0.0.1:${await freePort()}`,
			LONGBOW_METRICS_ADDR: '127.0.0.1:0',
		},
	});
	await agent.until('the banner', () => agent.printed.includes('security'));
	agent.signal('SIGTERM');
	await agent.closed;
	return agent.printed;
}
