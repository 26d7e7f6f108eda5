// The Service view and the headline in Chromium, on real nodes with jobs, messages and a registry.

import { createServer } from 'node:http';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createHandler } from '../../src/exports/http.ts';
import { createMesh, type Mesh } from '../../src/mesh/index.ts';
import { cli } from '../support/cli.ts';
import { axeViolations, DESKTOP, hasChromium, openBrowser, PHONE, visit } from '../support/dashboard/browser.ts';
import { layoutProblems } from '../support/dashboard/layout-problems.mjs';
import { listen } from '../support/service-servers.ts';

const MARKUP = '<img src=x onerror=alert(1)>\x1b[2J';
const AS_TEXT = '<img src=x onerror=alert(1)>\\x1b[2J';
const SHOWN = { timeout: 45_000, interval: 250 };
const closers: (() => unknown)[] = [];
let browser: Browser;
let a: Mesh;
let b: Mesh;
let url: string;
let page: Page;

async function node(name: string, seeds: readonly string[] = []): Promise<Mesh> {
	const mesh = await createMesh({ name, bindHost: '127.0.0.1', port: 0, seeds, onWarning: () => undefined });
	closers.push(() => mesh.close());
	return mesh;
}

function shows(selector: string) {
	return expect.poll(async () => (await page.locator(selector).allInnerTexts()).join(' ').replace(/\s+/g, ' '), SHOWN);
}

beforeAll(async () => {
	if (!hasChromium) return;
	browser = await openBrowser();
	a = await node('a');
	b = await node('b', [`127.0.0.1:${a.address.port}`]);
	const server = createServer(createHandler(a));
	closers.push(() => server.close());
	url = `${await listen(server)}/mesh`;
	({ page } = await visit(browser, `${url}/#/service`));
});

afterAll(async () => {
	await browser?.close();
	for (const close of closers) await close();
});

describe.runIf(hasChromium)('the Service view', () => {
	it('is absent while the node uses none of its features', async () => {
		await shows('main').toContain('a uses no jobs, groups, registries or messages.');
		await shows('nav').toBe('Overview Members Ring Events Doctor');
	});

	it('shows jobs, groups, registries and messages, and their names as text', async () => {
		for (const mesh of [a, b]) {
			mesh.own(MARKUP, () => undefined, { quorum: 2 });
			mesh.schedule('report', 3_600_000, () => undefined);
			mesh.group({ role: MARKUP });
			mesh.registry<number>(MARKUP).add(mesh.name, 1);
		}
		await b.send('a', 'hello');
		await shows('nav').toContain('Service');
		await shows('.rows[aria-label^=Jobs]').toMatch(/report (standby|not due) [ab].* \d\d:\d\d:00 all/);
		await shows('.rows[aria-label=Groups]').toContain(`role=${AS_TEXT} 0 of 0 none`);
		await shows('.rows[aria-label=Registries]').toContain(`${AS_TEXT} 2 1 complete`);
		await shows('h1').toBe('All 2 members are alive.');
	});

	it('names a lost quorum in the headline, and lists its job first among 10,000', async () => {
		await b.leave();
		for (let i = 0; i < 10_000; i++) a.own(`job-${i}`, () => undefined);
		await shows('h1').toBe('This node is alone. 1 job does not run.');
		await shows('.verdict').toContain('the quorum needs 2 voting members, and the cluster has 1');
		await shows('.service').toContain('50 of 10,002 jobs');
		await shows('tbody tr >> nth=0').toContain(`${AS_TEXT} does not run`);
		expect(await page.locator('main img').count()).toBe(0);
	});

	it.each([
		['light', DESKTOP],
		['dark', PHONE],
	] as const)('is accessible and fits, %s at %o', async (theme, size) => {
		const own = await visit(browser, `${url}/#/service`, { theme, size });
		await own.page.locator('tr.dead').first().waitFor();
		const layout = await own.page.evaluate(layoutProblems, size === PHONE);
		expect([await axeViolations(own.page), layout, own.problems]).toEqual([[], [], []]);
		await own.context.close();
	});

	it('offers a command that reaches this node', async () => {
		await page.getByRole('link', { name: 'Members' }).click();
		await shows('.inspector code').toBe(`longbow-mesh why a --addr ${url}`);
		expect(await cli(['why', 'a', '--addr', url])).toMatchObject({ code: 0 });
	});
});
