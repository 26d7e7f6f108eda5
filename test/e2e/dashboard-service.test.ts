// The Service view and the headline in Chromium, on real nodes with jobs, messages and a registry.

import { createServer } from 'node:http';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createHandler } from '../../src/exports/http.ts';
import { createCounters } from '../../src/exports/rate-limit.ts';
import { createMesh, type Mesh } from '../../src/mesh/index.ts';
import { cli } from '../support/cli.ts';
import { axeViolations, DESKTOP, hasChromium, openBrowser, PHONE, visit } from '../support/dashboard/browser.ts';
import { layoutProblems } from '../support/dashboard/layout-problems.mjs';
import { listen } from '../support/service-servers.ts';

const MARKUP = '<img src=x onerror=alert(1)>\x1b[2J\u202e';
const AS_TEXT = '<img src=x onerror=alert(1)>\\x1b[2J\\u{202e}';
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
		await shows('.rows[aria-label^=Jobs]').toMatch(/report scheduled [ab].* all .*\d\d:\d\d:00/);
		await shows('.rows[aria-label=Groups]').toContain(`role=${AS_TEXT} 0 of 0 none`);
		await shows('.rows[aria-label=Registries]').toContain(`${AS_TEXT} 2 1`);
		await shows('h1').toBe('All 2 members are alive.');
	});

	it('shows counters with their keys and holders', async () => {
		const [counters] = [a, b].map((mesh) => createCounters(mesh, 'api'));
		await shows('.rows[aria-label=Counters]').toContain('api 0 0 a, b');
		await counters!.add('user', 1, 600_000);
		await shows('.rows[aria-label=Counters]').toContain('api 1 1 a, b');
		await shows('.rows[aria-label=Topics]').toContain('rate limit api');
		await shows('.service').not.toContain('longbow-mesh/');
	});

	it('begins with the jobs, and gives the charts at most a quarter of its height', async () => {
		await shows('.service h2').toMatch(/^Jobs and schedules Topics Messages by member Messages and requests /);
		const [view, charts] = await Promise.all(['.service', '.charts'].map((part) => page.locator(part).boundingBox()));
		expect(charts!.height).toBeLessThanOrEqual(view!.height / 4);
	});

	it('shows the busiest of 10,000 topics, with their errors', async () => {
		b.handle(MARKUP, () => Promise.reject(new Error('no price')));
		for (let i = 0; i < 10_000; i++) await a.send('a', `topic-${i}`);
		for (let i = 0; i < 200; i++) await a.request('b', MARKUP).catch(() => undefined);
		await shows('.rows[aria-label=Topics] tbody >> nth=0').toSatisfy(
			(row: string) => row.startsWith(AS_TEXT) && row.trim().endsWith(' 200'),
		);
		await shows('.top dl').toMatch(/Errors .* 200 in total/);
		expect(await page.locator('.rows[aria-label=Topics] tbody').count()).toBe(20);
	});

	it('shows the runs of a schedule that throws on another member, and counts it as down', async () => {
		const key = Array.from({ length: 100 }, (_, i) => `mail-${i}`).find((each) => a.ring.owner(each) === 'b')!;
		const registration = new AbortController();
		for (const mesh of [a, b])
			mesh.schedule(key, 1_000, () => Promise.reject(new Error('no database')), { signal: registration.signal });
		await shows('.rows[aria-label="Latest runs"]').toMatch(/mail-\d+ \d\d:\d\d:\d\d b failed [\d.]+ m?s/);
		await shows('tbody.failed').toMatch(/mail-\d+ down for .* no database/i);
		await shows('.top dl').toContain('Healthy jobs 2 of 3');
		registration.abort();
	});

	it('shows a missed event after the crash of a member, whose name cannot reverse the text', async () => {
		const crashing = await node('\u202eevil', [`127.0.0.1:${a.address.port}`]);
		await crashing.ready({ members: 3 });
		await crashing.send('a', 'hello');
		await crashing.close();
		await shows('.rows[aria-label$=member]').toMatch(/\\u\{202e\}evil .*maybe This node emitted “missed”/);
		await page.getByRole('link', { name: 'Overview', exact: true }).click();
		await shows('.inspector h2').toBe('\\u{202e}evil');
		await shows('.inspector .cause.dead').not.toBe('');
		expect(await page.content()).not.toContain('\u202e');
		await page.getByRole('link', { name: 'Service' }).click();
		await a.remove('\u202eevil');
	});

	it('lists that death in Events also at two frames a second', async () => {
		const first = 'window.requestAnimationFrame = (callback) => setTimeout(callback, 500)';
		const slow = await visit(browser, `${url}/`, { first });
		await expect
			.poll(async () => (await slow.page.locator('.panel.events').allInnerTexts()).join(), SHOWN)
			.toContain('evil');
		await slow.context.close();
	});

	it('names a lost quorum in the headline, and lists its job first among 10,000', async () => {
		await b.leave();
		for (let i = 0; i < 10_000; i++) a.own(`job-${i}`, () => undefined);
		await shows('h1').toBe('This node is alone. 1 job does not run.');
		await shows('.verdict').toContain('the quorum needs 2 voting members, and the cluster has 1');
		await shows('.service').toContain('50 of 10,002 jobs');
		await shows('.rows[aria-label^=Jobs] tbody >> nth=0').toContain(`${AS_TEXT} down for`);
		expect(await page.locator('main img').count()).toBe(0);
	});

	it.each([
		['light', { ...DESKTOP, width: 1_280 }],
		['dark', PHONE],
	] as const)('is accessible and fits, %s at %o', async (theme, size) => {
		const own = await visit(browser, `${url}/#/service`, { theme, size });
		await own.page.locator('tbody.failed').first().waitFor();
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
