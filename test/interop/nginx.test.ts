// The dashboard behind a real nginx, with the configuration of the manual.

import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, get } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { createHandler } from '../../src/exports/http.ts';
import { hasChromium, openBrowser, visit } from '../support/dashboard/browser.ts';
import { agree, at, start } from '../support/mesh.ts';
import { freePort } from '../support/ports.ts';
import { Running } from '../support/running.ts';
import { listen } from '../support/service-servers.ts';
import { until } from '../support/until.ts';
import { describeWith } from './support/programs.ts';

const closers: (() => unknown)[] = [];
afterEach(async () => {
	for (const close of closers.splice(0).reverse()) await close();
});

/** Starts nginx as a proxy for `origin`, with the configuration from the manual. Resolves to the proxy's origin. */
async function startNginx(origin: string): Promise<string> {
	const manual = readFileSync(join(import.meta.dirname, '../../docs/observability.md'), 'utf8');
	const [, location = ''] = /^```nginx\n(.*?)^```$/ms.exec(manual) ?? [];
	expect(location).toContain('http://127.0.0.1:9090/');
	const directory = mkdtempSync(join(tmpdir(), 'longbow-nginx-'));
	const port = await freePort();
	const config = `
		daemon off; master_process off; pid ${directory}/pid; error_log stderr;
		events {}
		http {
			access_log off;
			client_body_temp_path ${directory}/body; proxy_temp_path ${directory}/proxy;
			server { listen 127.0.0.1:${port}; ${location.replace('http://127.0.0.1:9090', origin).replace('mesh.example.com', '127.0.0.1')} }
		}`;
	writeFileSync(join(directory, 'nginx.conf'), config);
	const args = ['-p', directory, '-e', 'stderr', '-c', join(directory, 'nginx.conf')];
	const nginx = new Running('nginx', args);
	closers.push(async () => {
		await nginx.end('SIGTERM');
		rmSync(directory, { recursive: true });
	});
	const address = `http://127.0.0.1:${port}`;
	await until('nginx answers', () =>
		fetch(`${address}/a/b/mesh/healthz`).then(
			({ ok }) => ok,
			() => false,
		),
	);
	return address;
}

describeWith('nginx', 'behind nginx', () => {
	it('a request for another host name is rejected', async () => {
		const server = createServer(createHandler(await start('a')));
		closers.push(() => server.close());
		const proxy = await startNginx(await listen(server));
		const request = get(`${proxy}/a/b/mesh/healthz`, { headers: { host: 'other.example' }, agent: false });
		const [response] = await once(request, 'response');
		expect(response.resume().statusCode).toBe(421);
	});

	it.runIf(hasChromium)('the dashboard, its live stream and the doctor work under a path prefix', async () => {
		const mesh = await start('a');
		await agree([mesh, await start('b', { seeds: [at(mesh)] })], 'a b');
		const server = createServer(createHandler(mesh));
		closers.push(
			() => server.closeAllConnections(),
			() => server.close(),
		);
		const proxy = await startNginx(await listen(server));
		const browser = await openBrowser();
		closers.push(() => browser.close());
		const { page, problems, foreign } = await visit(browser, `${proxy}/a/b/mesh`);
		expect(page.url()).toBe(`${proxy}/a/b/mesh/`);
		const text = async () => (await page.locator('body').allInnerTexts()).join().replace(/\s+/g, ' ');
		await until('it shows the members', async () => /All 2 members are alive/.test(await text()));
		await start('c', { seeds: [at(mesh)] });
		await until('it shows a third one', async () => /All 3 members are alive/.test(await text()), 20_000);
		await page.goto(`${proxy}/a/b/mesh/#/doctor`);
		await page.getByRole('button', { name: 'Run' }).click();
		await until('the doctor answers', async () => /2 of 2 answer/.test(await text()));
		expect([problems, foreign]).toEqual([[], []]);
	});
});
