// Everyday tasks in the dashboard, with numbered and long names: the page shows the member that the user asked for, all
// of its data, and nothing stale.

import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { hasChromium, openBrowser, PHONE, visit } from '../support/dashboard/browser.ts';
import { type ServedMesh, serveMesh } from '../support/dashboard/serve.ts';
import { type NumberedMesh, numberedMesh, POD, POD_TAGS } from '../support/dashboard/sim-mesh.ts';

const LAPTOP = { width: 1366, height: 650 };
const REPORT = { ok: true, checks: [{ id: 'gossip', result: 'pass', text: `${POD} answers`, try: [] }] };
let browser: Browser;
let mesh: NumberedMesh;
let served: ServedMesh;
let page: Page;

beforeAll(async () => {
	if (hasChromium) browser = await openBrowser();
});

afterAll(() => browser?.close());

/** Opens the page of node-1 in a new cluster, in which the members of `dead` have crashed. */
async function open(route: string, { size = LAPTOP, dead = [] as string[] } = {}): Promise<void> {
	mesh = numberedMesh();
	for (const name of dead) mesh.crash(name);
	served = await serveMesh(mesh, false);
	const { context, problems, ...opened } = await visit(browser, `${served.url}#/${route}`, { size });
	page = opened.page;
	onTestFinished(async () => {
		await context.close();
		await served.close();
		expect(problems).toEqual([]);
	});
	await text('footer').toContain('node-1');
}

function eventually<T>(read: () => Promise<T>): ReturnType<typeof expect.poll<T>> {
	return expect.poll(read, { timeout: 20_000 });
}

function text(selector: string): ReturnType<typeof eventually<string>> {
	return eventually(async () => (await page.locator(selector).allInnerTexts()).join('\n'));
}

/** The members that the listed events are about. */
async function listedMembers(): Promise<string[]> {
	return [...new Set(await page.locator('.list .name').allInnerTexts())];
}

/** Whether the element is on the screen from its first to its last line, and nothing covers it. */
function isInSight(selector: string): Promise<boolean> {
	return page.locator(selector).evaluate((element) => {
		const { left, right, top, bottom } = element.getBoundingClientRect();
		const holds = (x: number, y: number): boolean => element.contains(element.ownerDocument.elementFromPoint(x, y));
		return holds(left + 2, top + 2) && holds(right - 2, bottom - 2);
	});
}

async function find(name: string): Promise<void> {
	await page.getByRole('combobox').fill(name);
	await page.keyboard.press('Enter');
}

describe.runIf(hasChromium)('choosing a member', () => {
	it('opens the member with the exact name, although one with a longer name is dead', async () => {
		await open('doctor', { dead: ['node-12'] });
		await find('node-1');
		await text('#inspected').toBe('node-1');
		await find('node-');
		await text('#inspected').toBe('node-12');
	});

	it('filters the events by a whole name, without longer names and events that mention it', async () => {
		await open('events', { dead: [POD] });
		await text('.list').toMatch(/suspected: .*node-10/);
		for (const name of ['node-10', 'node-1', POD]) {
			await page.getByLabel('Filter Events').fill(name);
			await eventually(listedMembers).toEqual([name]);
		}
	});

	it('keeps the events of the selected member when it recovers, and after a reload', async () => {
		await open('events', { dead: ['node-9'] });
		await page.getByRole('button', { name: 'Selected member' }).click();
		mesh.add('node-9');
		await text('h1').toMatch(/^All 13/);
		expect(await listedMembers()).toEqual(['node-9']);
		await page.reload();
		await eventually(listedMembers).toEqual(['node-9']);
	});

	it('brings the member into sight on a phone, and opens each view at its top', async () => {
		await open('members', { size: PHONE, dead: [POD] });
		await page.getByRole('button', { name: 'node-2', exact: true }).tap();
		await text('#inspected').toBe('node-2');
		await eventually(() => isInSight('.inspector .cause')).toBe(true);
		await page.getByRole('link', { name: 'Overview', exact: true }).tap();
		await eventually(() => page.evaluate('scrollY')).toBe(0);
		await page.locator('.chip').tap();
		await eventually(() => isInSight('.inspector .cause.dead')).toBe(true);
		await page.getByRole('combobox').fill('node-1');
		await page.getByRole('option').first().tap();
		await text('#inspected').toBe('node-1');
		await eventually(() => isInSight('#inspected')).toBe(true);
	});
});

describe.runIf(hasChromium)('reading all of its data', () => {
	it.each([LAPTOP, PHONE])('shows every tag in the inspector and the table at %o', async (size) => {
		await open(`members?m=${POD}`, { size });
		for (const selector of ['.inspector dd:last-child', '.selected .rest']) {
			await text(selector).toContain(`team=${POD_TAGS.team}`);
			const hidden = (box: { scrollWidth: number; clientWidth: number; scrollHeight: number; clientHeight: number }) =>
				box.scrollWidth - box.clientWidth + box.scrollHeight - box.clientHeight;
			expect(await page.locator(selector).evaluate(hidden)).toBe(0);
		}
	});

	it('scrolls to every step of the evidence on a laptop', async () => {
		await open('overview', { dead: [POD] });
		await text('#why').toMatch(/Last ack.*Suspected.*Dead/s);
		await page.locator('#inspected').hover();
		await page.mouse.wheel(0, 5_000);
		await eventually(() => isInSight('#why li:last-child')).toBe(true);
		expect(await page.evaluate('scrollY')).toBe(0);
	});

	it('shows the figures of the shares beside a long name', async () => {
		await open('ring');
		await eventually(() => isInSight('thead th:last-child')).toBe(true);
	});
});

describe.runIf(hasChromium)('showing nothing stale', () => {
	it('looks up a key again when the node is back, and drops the error with the key', async () => {
		await open('ring');
		await served.close();
		const key = page.getByLabel('Key', { exact: true });
		await key.fill('user:44');
		await text('.ask ol').toBe('The node does not answer.');
		await key.fill('');
		await text('.ask ol').toMatch(/^Shows the owner/);
		await key.fill('user:44');
		await text('.ask ol').toBe('The node does not answer.');
		served = await serveMesh(mesh, false, Number(new URL(served.url).port));
		await text('.ask ol').toMatch(new RegExp(`^owner\\s+${mesh.source.ring.owner('user:44')}\\n`));
	});

	it('shows one moment while it is paused', async () => {
		await open('members', { dead: [POD] });
		await text('#why').toContain('Dead');
		await page.keyboard.press('Space');
		mesh.crash('node-7');
		await text('header').toContain('new events');
		await find('node-7');
		await text('.inspector').toMatch(/^node-7\s+alive\s+It has changed since the pause/);
		expect(await page.textContent('.inspector')).not.toMatch(/Likely|Dead/);
		await find('node-2');
		await text('.inspector .cause').toMatch(/^Nothing to explain/);
		await page.keyboard.type('gr');
		await page.getByLabel('Key', { exact: true }).fill('user:44');
		await text('.ask ol').toMatch(/^The ring has changed since the pause/);
		await page.getByRole('button', { name: 'Paused' }).click();
		await text('.ask ol').toMatch(/^owner/);
	});

	it("keeps the doctor's report with its time, until the next run", async () => {
		await open('doctor');
		await page.route('**/v1/doctor', (route) => route.fulfill({ json: REPORT }));
		await page.getByRole('button', { name: 'Run' }).click();
		await text('.summary').toMatch(/^1 check passes\. Checked at [\d:]{8}\.$/);
		await page.getByRole('link', { name: 'Members' }).click();
		await page.goBack();
		await text('.checks').toContain(POD);
		await page.route('**/v1/doctor', (route) => route.fulfill({ status: 502, body: '<html><h1>Bad Gateway' }));
		await page.getByRole('button', { name: 'Run' }).click();
		await text('.summary').toMatch(/^The checks could not be run at [\d:]{8}\. The node returned HTTP 502\.$/);
		await text('.checks').toBe('');
	});

	it('ends a run of the doctor that gets no response, and keeps the focus on its button', async () => {
		await open('doctor');
		await page.clock.install();
		await page.route('**/v1/doctor', () => undefined);
		await page.getByRole('button', { name: 'Run' }).press('Enter');
		await text('.summary').toBe('Checking node-1…');
		await page.clock.fastForward(12_000);
		await text('.summary').toMatch(/The node does not answer\.$/);
		await text(':focus').toBe('Run');
	});
});

describe.runIf(hasChromium)('moving around', () => {
	it('never drops the keyboard focus', async () => {
		await open('overview');
		await find('node-9');
		await text(':focus').toBe('node-9');
		await page.keyboard.press('?');
		await page.keyboard.press('Escape');
		await text(':focus').toBe('node-9');
		await page.getByRole('gridcell').press('j');
		await eventually(() => page.getAttribute(':focus', 'aria-label')).toMatch(/^node-10,/);
		await page.keyboard.type('gm');
		await eventually(() => page.getAttribute(':focus', 'id')).toBe('main');
	});

	it('takes the key to the next view but not the filter, and returns to the same order', async () => {
		await open('members?q=role%3Dapi&k=user');
		await page.getByRole('button', { name: 'Name' }).dblclick();
		await page.keyboard.type('ge');
		expect(new URL(page.url()).hash).toBe('#/events?k=user');
		await page.goBack();
		await text('tbody th').toMatch(/^node-12\nnode-11\nnode-10\nnode-9\n/);
	});

	it('marks the linked one of two events in a millisecond, and does not scroll back to it', async () => {
		await open('events', { dead: ['node-2', 'node-3', 'node-4', 'node-5', 'node-6'] });
		mesh.add('node-2');
		const rows = page.locator('.list li');
		const older = rows.filter({ hasText: 'alive again' });
		await older.getByLabel('Link to this event').click();
		const linked = await older.textContent();
		expect(await rows.first().textContent()).not.toBe(linked);
		expect(await rows.first().locator('time').textContent()).toBe(await older.locator('time').textContent());
		await page.reload();
		await eventually(() => page.textContent('.linked')).toBe(linked);
		const list = page.getByLabel('List of events');
		await list.evaluate((box) => box.scrollTo(0, 200));
		mesh.crash('node-7');
		await text('h1').toMatch(/^5 /);
		expect(await list.evaluate((box) => box.scrollTop)).toBeGreaterThanOrEqual(200);
	});
});
