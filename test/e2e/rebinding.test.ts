// In a real browser, a page whose name has come to point to an agent on loopback cannot read its status.

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { chromium } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { startAgentProcess } from '../support/agent-process.ts';
import { CHROMIUM, hasChromium } from '../support/dashboard/browser.ts';

it.runIf(hasChromium)('attack: a page of another site cannot read an agent by DNS rebinding', async () => {
	const args = ['--no-sandbox', '--no-proxy-server', '--host-resolver-rules=MAP * 127.0.0.1'];
	const browser = await chromium.launch({ executablePath: CHROMIUM, args });
	onTestFinished(() => browser.close());
	const page = await browser.newPage();

	// The agent takes over the port of the site, which has the same effect for the page as a new address of its name.
	const site = createServer((_, response) => response.end('a page')).listen(0, '127.0.0.1');
	await once(site, 'listening');
	const { port } = site.address() as AddressInfo;
	await page.goto(`http://page.example.com:${port}/`);
	site.close().closeAllConnections();
	const agent = await startAgentProcess('billing', { env: { LONGBOW_METRICS_ADDR: `127.0.0.1:${port}` } });
	onTestFinished(() => agent.end());

	const statusOf = (path: string, headers = {}): Promise<unknown> =>
		page.evaluate(`fetch(${JSON.stringify(path)}, ${JSON.stringify({ headers })}).then(({ status }) => status)`);
	const disguise = {
		'User-Agent': 'curl/8',
		'Accept-Language': '',
		'Sec-Fetch-Site': 'none',
		'Sec-Fetch-Mode': 'cors',
	};
	expect(await statusOf('/healthz')).toBe(200);
	for (const path of ['/', '/api/v1/members', '/api/v1/status', '/api/v1/live', '/api/v1/route?key=1'])
		expect([path, await statusOf(path), await statusOf(path, disguise)]).toEqual([path, 403, 403]);
	await expect(statusOf(`http://localhost:${port}/api/v1/members`)).rejects.toThrow('Failed to fetch');

	await page.goto(`http://localhost:${port}/`);
	await page.getByText('billing').first().waitFor();
});
