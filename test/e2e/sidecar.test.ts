// An agent on other ports and beside other programs: commands, event handlers, the container's and the service's health check.

import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer as createHttpServer } from 'node:http';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import { BINARY, cli } from '../support/cli.ts';
import { freePort } from '../support/ports.ts';
import { runInTest } from '../support/run-in-test.ts';
import { listen } from '../support/service-servers.ts';

const HEALTH_CHECK = fileURLToPath(new URL('../../deploy/image/healthcheck.mjs', import.meta.url));
const SOON = { timeout: 20_000 };
const run = promisify(execFile);
const directory = await mkdtemp(join(tmpdir(), 'longbow-sidecar-'));
afterAll(() => rm(directory, { recursive: true, force: true }));
const file = (name: string): string => join(directory, name);

async function tokenFile(text: string): Promise<string> {
	const path = join(await mkdtemp(file('token-')), 'token');
	await writeFile(path, text);
	return path;
}

async function start(...args: Parameters<typeof startAgentProcess>): Promise<AgentProcess> {
	const agent = await startAgentProcess(...args);
	onTestFinished(() => agent.end());
	return agent;
}

it('commands and the container health check follow the variables of the agent', async () => {
	const { status, metrics } = await start('a');
	const env = { LONGBOW_META_ADDR: status.split(':')[1]!, LONGBOW_METRICS_ADDR: metrics.split(':')[1]! };
	expect((await cli(['members', '-o', 'name'], { env })).out).toBe('a\n');
	await run(process.execPath, [HEALTH_CHECK], { env });
});

it('the container health check reports an error status, and does not load the costly fetch', async () => {
	const server = createHttpServer((_, response) => response.writeHead(503).end());
	onTestFinished(() => void server.close());
	const env = { LONGBOW_METRICS_ADDR: new URL(await listen(server)).host };
	const listModules = 'data:text/javascript,process.on("exit", () => console.log(process.moduleLoadList.join()))';
	const failure = await run(process.execPath, ['--import', listModules, HEALTH_CHECK], { env }).catch((error) => error);
	expect(failure).toMatchObject({ code: 1, stderr: 'Error: /healthz answers 503\n' });
	expect(failure.stdout).toContain('_http_client');
	expect(failure.stdout).not.toContain('undici');
});

it('a wrapped admin token works, and one that cannot be sent is named as the cause', async () => {
	const token = Buffer.alloc(64, 'token').toString('base64');
	const { status, metrics } = await start('a', {
		args: [
			'--admin-token-for-all',
			'--admin-token-file',
			await tokenFile(`${token.slice(0, 64)}\r\n${token.slice(64)}\r\n`),
		],
	});
	const change = async (text: string, addr = status) =>
		cli(['tags', 'set', 'a=b', '--addr', addr, '--token-file', await tokenFile(text)]);
	expect((await change(token)).code).toBe(0);
	expect((await change(token.slice(0, 64))).err).toContain('which is wrong');
	expect((await change('schlüssel')).err).toContain('not printable ASCII');
	expect((await change('Ключ')).err).toContain('not printable ASCII');
	expect((await change('Ключ', `http://${metrics}`)).err).toContain('not printable ASCII');
});

it('an event handler can change its agent through mutual TLS and the admin token', async () => {
	const request =
		'req -x509 -newkey ed25519 -nodes -subj /CN=mesh -addext subjectAltName=DNS:mesh -keyout key -out cert';
	await run('openssl', request.split(' '), { cwd: directory });
	await writeFile(file('token'), 't'.repeat(32));
	const config = {
		metaTlsCert: file('cert'),
		metaTlsKey: file('key'),
		metaTlsClientCa: file('cert'),
		adminTokenFile: file('token'),
		adminTokenForAll: true,
		eventHandlers: [`member-join="${process.execPath}" "${BINARY}" tags set role=db > "${file('out')}" 2>&1`],
	};
	await writeFile(file('tls.json'), JSON.stringify(config));
	await start('a', { args: ['--config', file('tls.json')] });
	await expect.poll(() => readFile(file('out'), 'utf8'), SOON).toBe('role=db\n');
});

it('an agent whose status port is in use runs no handler, which would reach the other agent', async () => {
	const { status } = await start('a');
	const env = { LONGBOW_META_ADDR: status, LONGBOW_EVENT_HANDLERS: `: > "${file('ran')}"` };
	await expect(start('b', { env })).rejects.toThrow(/in use.*LONGBOW_META_ADDR/s);
	await expect(readFile(file('ran'))).rejects.toMatchObject({ code: 'ENOENT' });
});

it('a listener outlasts its timeout, and an event names the member that is silent', async () => {
	const env = { LONGBOW_GOSSIP_SUSPICION_TIMEOUT: '1m' };
	const a = await start('a', { env });
	const listener = runInTest(process.execPath, [BINARY, 'event', 'last', '-l', '--timeout', '2s', '--addr', a.status]);
	const [b] = await Promise.all(['b', 'c'].map((name) => start(name, { env, join: [a.gossip] })));
	await cli(['members', '--expect', '3', '--addr', a.status]);
	b!.child.kill('SIGSTOP');
	const { code, out } = await cli(['event', 'deploy', '--addr', a.status]);
	expect([code, out]).toEqual([0, expect.stringContaining('received by: this agent, c\nnot confirmed by: b\n')]);
	b!.child.kill('SIGCONT');
	await cli(['event', 'last', 'v2', '--addr', a.status]);
	expect(await listener.until('the event', () => listener.stdout)).toBe('a  v2\n');
});

it('neither tags set nor a reload gives keys to an agent whose service is down', async () => {
	const port = await freePort();
	const healthCheck = { tcp: `127.0.0.1:${port}`, interval: '100ms', timeout: '10s' };
	await writeFile(file('check.json'), JSON.stringify({ healthCheck }));
	const agent = await start('a', { args: ['--config', file('check.json')] });
	const tags = async (...args: string[]): Promise<unknown> =>
		JSON.parse((await cli(['tags', ...args, '--json', '--addr', agent.status])).out).tags;
	expect(await tags('set', 'w=2')).toMatchObject({ w: '0' });
	await writeFile(file('check.json'), JSON.stringify({ healthCheck, gossip: { tags: { role: 'db' } } }));
	agent.child.kill('SIGHUP');
	await expect.poll(() => tags(), SOON).toEqual({ w: '0', role: 'db', 'health-check': 'refused' });
	const service = createServer().listen(port, '127.0.0.1');
	onTestFinished(() => void service.close());
	await expect.poll(() => tags(), SOON).toEqual({ w: '2', role: 'db' });
});
