// The Service view in Chromium says what holds now: the order of topics, losses, and a schedule with long runs.

import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createHandler } from '../../src/exports/http.ts';
import { createMesh, type Mesh } from '../../src/mesh/index.ts';
import { hasChromium, openBrowser, visit } from '../support/dashboard/browser.ts';
import { listen } from '../support/service-servers.ts';

const LONG = 'payments-gateway-production-7d9f8b6c5d-x2k9q';
const SHOWN = { timeout: 45_000 };
const MEMBERS = '.rows[aria-label$=member]';
let browser: Browser;
let server: Server;
let url: string;
let page: Page;
let own: Mesh;
let peer: Mesh;

function node(name: string, seeds: readonly string[] = []): Promise<Mesh> {
	return createMesh({ name, bindHost: '127.0.0.1', port: 0, seeds, onWarning: () => undefined });
}

function shows(selector: string) {
	return expect.poll(async () => (await page.locator(selector).allInnerTexts()).join(' ').replace(/\s+/g, ' '), SHOWN);
}

describe.runIf(hasChromium)('the Service view', () => {
	beforeAll(async () => {
		browser = await openBrowser();
		own = await node('node-1');
		peer = await node(LONG, [`127.0.0.1:${own.address.port}`]);
		await own.ready({ members: 2 });
		await Promise.all(Array.from({ length: 500 }, () => own.send(LONG, 'import')));
		server = createServer(createHandler(own));
		url = `${await listen(server)}/mesh/#/service`;
		({ page } = await visit(browser, url));
	});

	afterAll(async () => {
		await browser?.close();
		server?.close();
		await Promise.all([own?.close(), peer?.close()]);
	});

	it('lists a topic that is in use above an idle one with a larger total', async () => {
		await shows('.rows[aria-label=Topics]').toContain('import');
		await shows('.top dl').toMatch(/^Messages 0 per s/);
		for (let i = 0; i < 20; i++) await own.send(LONG, 'orders');
		await shows('.rows[aria-label=Topics]').toMatch(/orders .*import/);
	});

	it('says that a schedule runs, while its next due time waits for the run on another member', async () => {
		const key = Array.from({ length: 100 }, (_, i) => `sync-${i}`).find((each) => own.ring.owner(each) === 'node-1')!;
		const registration = new AbortController();
		const register = (mesh: Mesh): unknown =>
			mesh.schedule(key, 1_000, ({ signal }) => once(signal, 'abort'), { signal: registration.signal });
		register(peer);
		await expect.poll(() => peer.status.jobs?.[0]?.state, SHOWN).toBe('running');
		register(own);
		await shows('.rows[aria-label^=Jobs]').toMatch(/sync-\d+ running node-1.* previous run on payments-gateway/);
		registration.abort();
	});

	it('warns of a loss that is new, and not of one from the past', async () => {
		await peer.close();
		await own.send(LONG, 'orders').catch(() => undefined);
		peer = await node(LONG, [`127.0.0.1:${own.address.port}`]);
		await shows(`${MEMBERS} tbody.warning`).toContain('It has not acknowledged 1 message in the last minute.');
		await page.reload();
		await shows(`${MEMBERS} tbody`).toMatch(/x2k9q .* 0 1 /);
		await shows(MEMBERS).not.toContain('acknowledged');
	});
});
