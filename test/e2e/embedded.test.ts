// The CLI and the dashboard against a node that is embedded in a service.

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createHandler } from '../../src/exports/http.ts';
import { createMesh, type Mesh } from '../../src/mesh/index.ts';
import { cli } from '../support/cli.ts';
import { hasChromium, openBrowser, visit } from '../support/dashboard/browser.ts';
import { listen } from '../support/service-servers.ts';
import { openScreen } from '../support/tmux.ts';
import { hasTools } from '../support/tools.ts';
import { until } from '../support/until.ts';

const PATH = '/a/b/mesh';
const closers: (() => unknown)[] = [];
let directory: string;
let addr: string;
let secure: string;

async function node(name: string, seeds: readonly string[] = []): Promise<Mesh> {
	const mesh = await createMesh({ name, bindHost: '127.0.0.1', port: 0, seeds, tags: { rack: name } });
	closers.push(() => mesh.leave());
	return mesh;
}

beforeAll(async () => {
	directory = mkdtempSync(join(tmpdir(), 'longbow-embedded-'));
	const mesh = await node('api-1');
	await (await node('api-2', [`127.0.0.1:${mesh.address.port}`])).ready({ members: 2 });
	const handler = createHandler(mesh);
	const service: RequestListener = (request, response) => {
		const isLocked = request.url?.startsWith('/locked') && request.headers.authorization !== 'Bearer secret';
		if (isLocked) response.writeHead(401).end('log in');
		else if (request.url?.includes(PATH)) handler(request, response);
		else response.writeHead(404).end('nothing here');
	};
	const names = ['-subj', '/CN=service', '-addext', 'subjectAltName=IP:127.0.0.1'];
	const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', 'key.pem'];
	execFileSync('openssl', ['req', '-x509', ...key, ...names, '-out', 'cert.pem'], { cwd: directory, stdio: 'ignore' });
	const [cert, secret] = ['cert.pem', 'key.pem'].map((name) => readFileSync(join(directory, name)));
	const servers = [createServer(service), createSecureServer({ cert, key: secret }, service)] as const;
	for (const server of servers) closers.push(() => server.close());
	addr = `${await listen(servers[0])}${PATH}`;
	secure = `${(await listen(servers[1])).replace('http:', 'https:')}${PATH}`;
});

afterAll(async () => {
	for (const close of closers) await close();
	if (directory) rmSync(directory, { recursive: true });
});

const ask = (line: string, to = addr) => cli([...line.split(' '), '--addr', to]);

describe('the commands', () => {
	it.each([
		['members', /^api-1 .*\napi-2 .*\n/m],
		['members --expect 2', /^api-2 /m],
		['info', /^api-1 .* alive/],
		['why api-2', /^api-2 is alive\./],
		['ring user:4711 --count 2', /^user:4711 {2}api-\d, api-\d\n/],
		['ring --tag rack=api-2 --spread rack', /^OWNER +ZONE .*\napi-2 +api-2 +100.*\n$/],
		['ring --diff --json', /"differing":\[\]/],
		['doctor --peer api-2 --only udp-out,config', /udp-out +1 of 1 answer/],
		['doctor --only views', /views .*could not ask api-2 \(no status address; .* --addr http:/],
		[
			'doctor --only views',
			/views +\d of \d views? agrees? by checksum, but the member lists were not compared in full;/,
		],
	])('%s succeeds', async (line, expected) => {
		const { code, out, err } = await ask(line);
		expect([out, err, code]).toEqual([expect.stringMatching(expected), expect.any(String), 0]);
	});

	it.runIf(hasTools('monitor of a node inside a service', 'tmux', 'bash'))('monitor shows the live state', async () => {
		const binary = join(import.meta.dirname, '../../dist/agent/longbow-mesh.js');
		const screen = openScreen([process.execPath, binary, 'monitor', '--addr', addr]);
		closers.push(() => screen.close());
		await screen.shows(/^ All 2 members are alive\./m);
	});

	it('support TLS, and report when the service requires a login', async () => {
		const untrusted = await ask('members', secure);
		expect(untrusted.err).toContain('--tls-ca');
		expect((await ask(`members --tls-ca ${join(directory, 'cert.pem')}`, secure)).out).toContain('api-2');
		const locked = addr.replace(PATH, `/locked${PATH}`);
		expect((await ask('members', locked)).err).toMatch(/requires a login\n.*401 Unauthorized/);
	});

	it.each([
		['members', () => addr.replace(PATH, '/other'), /^error: there is no node at .*\/other\n.*404 Not Found/],
		['members', () => addr.replace('http:', 'https:'), /does not use TLS\n {2}try: longbow-mesh members --addr http:/],
		['members', () => 'http://127.0.0.1:1/mesh', /^error: no node answers at http:\/\/127\.0\.0\.1:1\/mesh\n/],
		[
			'members',
			() => '127.0.0.1:1',
			/no agent answers(.*\n)*.*--addr http:\/\/<host>\/<path> +a node inside a service/,
		],
		['info nobody', () => addr, /^error: no member "nobody"\n {2}Known members: api-1, api-2\./],
		['leave --yes', () => addr, /is read-only/],
	])('%s: an error that says what to do (%#)', async (line, to, expected) => {
		const { code, err } = await ask(line, to());
		expect([err, code]).toEqual([expect.stringMatching(expected), 1]);
	});
});

describe.runIf(hasChromium)('the dashboard', () => {
	it('works under the path of the service without third-party requests', async () => {
		const browser = await openBrowser();
		closers.push(() => browser.close());
		const { page, problems, foreign } = await visit(browser, addr);
		expect(page.url()).toMatch(/\/a\/b\/mesh\/$/);
		const text = async () => (await page.locator('body').allInnerTexts()).join().replace(/\s+/g, ' ');
		await until('it shows the members', async () => /All 2 members are alive/.test(await text()));
		await page.goto(`${addr}/#/doctor`);
		await page.getByRole('button', { name: 'Run' }).click();
		await until('the doctor answers', async () => /1 of 1 answer/.test(await text()));
		expect([problems, foreign]).toEqual([[], []]);
	});
});
