// `startAgent` on real sockets: its servers, its files, its errors and its end.

import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { type AgentOptions, startAgent } from '../../src/exports/agent.ts';
import { runService } from '../../src/mesh/index.ts';
import { FlightClient } from '../../src/serve/flight/index.ts';
import { freePorts } from '../../test/support/ports.ts';
import { until } from '../../test/support/until.ts';

let port: number;
let log: Record<string, string>[];

beforeEach(async () => {
	port = await freePorts(3);
	log = [];
	const spy = vi.spyOn(console, 'log').mockImplementation((line) => void log.push(JSON.parse(line)));
	return () => spy.mockRestore();
});

async function start(options: AgentOptions = {}) {
	const env = {
		LONGBOW_NODE_ID: 'pod',
		LONGBOW_LOG: 'json',
		LONGBOW_GOSSIP_BIND_ADDR: '127.0.0.1',
		LONGBOW_GOSSIP_PORT: `${port}`,
		LONGBOW_META_ADDR: `localhost:${port + 1}`,
		LONGBOW_METRICS_ADDR: `localhost:${port + 2}`,
		...options.env,
	};
	const mesh = await startAgent({ ...options, env });
	onTestFinished(() => mesh.close());
	return mesh;
}

const statusOf = async (path: string) => (await fetch(`http://localhost:${port + 2}${path}`)).status;

function call(action: string, body?: object, token?: string) {
	const client = new FlightClient(`127.0.0.1:${port + 1}`);
	return client.call(action, body, { timeoutMs: 20_000, ...(token && { token }) }).finally(() => client.close());
}

it('is healthy at once, but ready only when runService serves', async () => {
	const mesh = await start();
	await mesh.ready();
	expect([await statusOf('/healthz'), await statusOf('/readyz')]).toEqual([200, 503]);
	const service = runService(mesh, { listen: () => createServer().listen(0, '127.0.0.1'), drainMs: 0 });
	await until('it is ready', async () => (await statusOf('/readyz')) === 200);
	await Promise.all([mesh.leave(), service]);
	expect(log.map(({ event }) => event)).toEqual(expect.arrayContaining(['ready', 'leaving']));
});

it('resolves in the turn in which the node starts, so that no request precedes the handlers', async () => {
	let hasTurnEnded: boolean | undefined;
	const notifyJoin = () => {
		hasTurnEnded = false;
		setImmediate(() => (hasTurnEnded = true));
	};
	await start({ events: { notifyJoin } });
	expect(hasTurnEnded).toBe(false);
});

it.each(['leave', 'close'] as const)('takes no signal, and has freed its ports when %s resolves', async (end) => {
	const listeners = () => ['SIGTERM', 'SIGINT', 'SIGHUP', 'warning'].map((name) => process.rawListeners(name));
	const before = listeners();
	const mesh = await start();
	expect(listeners()).toEqual(before);
	await mesh[end]();
	await expect(start()).resolves.toMatchObject({ name: 'pod' });
});

it.each([
	['LONGBOW_META_ADDR', 1],
	['LONGBOW_METRICS_ADDR', 2],
])('advises %s if its port is taken, and leaves nothing open', async (variable, offset) => {
	const env = { [variable]: `127.0.0.1:${port + offset}` };
	const other = createServer().listen(port + offset, '127.0.0.1');
	await once(other, 'listening');
	const error = await start({ env }).catch((each) => each);
	await once(other.close(), 'close');
	expect(error).toMatchObject({ code: 'MESH_START_FAILED', message: expect.stringContaining(`${variable}=`) });
	await expect(start({ env })).resolves.toMatchObject({ name: 'pod' });
});

it.each([
	[{ env: { LONGBOW_GOSSIP_ACK_TIMEOUT: 'soon' } }, 'LONGBOW_GOSSIP_ACK_TIMEOUT="soon": must be'],
	[{ env: { LONGBOW_HEALTH_CHECK_TCP: '3000' } }, 'LONGBOW_HEALTH_CHECK_TCP is only for an agent beside'],
	[{ tags: { long: 'x'.repeat(600) } }, 'with the option tags'],
])('rejects an invalid setting: %#', async (options, text) => {
	await expect(start(options)).rejects.toMatchObject({
		code: 'MESH_START_FAILED',
		message: expect.stringContaining(text),
	});
});

it('MeshLeave drains and closes the service before the node leaves', async () => {
	const steps: string[] = [];
	const events = { notifyUpdate: () => steps.push('drain'), notifyLeave: () => steps.push('leave') };
	const service = runService(await start({ events }), { close: () => steps.push('close') });
	expect(await call('MeshLeave')).toMatchObject({ told: 0, of: 0 });
	await service;
	expect(steps).toEqual(['drain', 'close', 'leave']);
});

it('MeshLeave works before runService, which then does not listen', async () => {
	const mesh = await start();
	expect(await call('MeshLeave')).toMatchObject({ told: 0, of: 0 });
	await runService(mesh, { listen: () => expect.unreachable() });
});

it('MeshLeave fails if the service closes its node instead of leaving', async () => {
	const mesh = await start();
	const service = runService(mesh, { close: () => mesh.close() });
	await expect(call('MeshLeave')).rejects.toThrow('closed its node without a leave');
	await service;
});

it('a change of tags by command keeps the weight and the tags that the service has set', async () => {
	const mesh = await start({ weight: 0 });
	await mesh.setWeight(3);
	await mesh.setTags({ role: 'store' });
	await call('MeshTags', { set: { zone: 'a' } });
	expect(mesh.self.tags).toMatchObject({ w: '3', role: 'store', zone: 'a' });
});

it('follows the files of the keys and the admin token', { timeout: 60_000 }, async () => {
	const directory = mkdtempSync(join(tmpdir(), 'longbow-start-'));
	onTestFinished(() => rmSync(directory, { recursive: true }));
	const [keys, token] = [join(directory, 'keys'), join(directory, 'token')];
	const key = (byte: number) => `${Buffer.alloc(32, byte).toString('base64')}\n`;
	writeFileSync(keys, key(1));
	writeFileSync(token, 'first');
	const mesh = await start({
		env: { LONGBOW_GOSSIP_KEYS_FILE: keys, LONGBOW_ADMIN_TOKEN_FILE: token, LONGBOW_ADMIN_TOKEN_FOR_ALL: 'true' },
	});
	const change = () => call('MeshTags', { set: { zone: 'a' } }, 'second');
	await expect(change()).rejects.toThrow('token');
	writeFileSync(keys, key(1) + key(2));
	writeFileSync(token, 'second');
	await until('the new key is installed', () => mesh.keyring?.infos.length === 2);
	await until('the new token is accepted', () => change().catch(() => false));
});

it.each([false, true])(
	'reports a warning once, and none for a missing key on loopback (onWarning: %s)',
	async (has) => {
		const received: string[] = [];
		const mesh = await start({ onWarning: has ? ({ code }) => void received.push(code) : undefined });
		mesh.subscribe('topic', () => expect.unreachable());
		await mesh.publish('topic');
		const logged = () => log.filter(({ code }) => code === 'MESH_LISTENER_FAILED').length;
		await until('the warning arrives', () => logged() + received.length);
		expect([received, logged()]).toEqual(has ? [['MESH_LISTENER_FAILED'], 0] : [[], 1]);
		expect(log.filter(({ component }) => component === 'security')).toEqual([]);
	},
);

it('logs a name in env that it ignores', async () => {
	await start({ env: { keys: 'hunter2' } });
	expect(log[0]).toMatchObject({ level: 'warn', reason: 'env: "keys" is ignored; did you mean LONGBOW_GOSSIP_KEYS?' });
});

it('warns of joined lines in the token file at the start and after a change, without showing them', async () => {
	const directory = mkdtempSync(join(tmpdir(), 'longbow-start-'));
	onTestFinished(() => rmSync(directory, { recursive: true }));
	const token = join(directory, 'token');
	const warnings = () => log.filter(({ component }) => component === 'security').map(({ reason }) => reason);
	writeFileSync(token, '# admin\nhunter2\n');
	await start({ env: { LONGBOW_ADMIN_TOKEN_FILE: token } });
	writeFileSync(token, '# admin\nhunter2\nhunter3\n');
	await until('the change is reported', () => warnings().length > 1);
	expect(warnings()).toEqual([expect.stringContaining('has 2 lines'), expect.stringContaining('has 3 lines')]);
	expect(JSON.stringify(log)).not.toContain('hunter');
});
