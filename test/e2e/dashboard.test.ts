// The dashboard in Chromium with real agents: live updates, agent restarts, keyboard navigation and accessibility.

import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import {
	axeViolations,
	DESKTOP,
	hasChromium,
	openBrowser,
	PHONE,
	type Visit,
	visit,
} from '../support/dashboard/browser.ts';
import { layoutProblems } from '../support/dashboard/layout-problems.mjs';
import { freePort } from '../support/ports.ts';
import { until } from '../support/until.ts';

/** Keeps a crashed member suspect long enough to observe that state. */
const SUSPICION = { LONGBOW_GOSSIP_DEAD_ON_REFUSAL: 'false', LONGBOW_GOSSIP_SUSPICION_TIMEOUT: '2s' };
const running = new Map<string, AgentProcess>();
const addresses = new Map<string, { readonly gossip: string; readonly metrics: string }>();
let browser: Browser;
let open: Visit;
let page: Page;

/** Starts an agent, on the same ports after each restart. */
async function start(name: string, join: readonly string[]): Promise<AgentProcess> {
	const known = addresses.get(name) ?? { gossip: String(await freePort()), metrics: `127.0.0.1:${await freePort()}` };
	addresses.set(name, known);
	const env = { ...SUSPICION, LONGBOW_GOSSIP_PORT: known.gossip, LONGBOW_METRICS_ADDR: known.metrics };
	const agent = await startAgentProcess(name, { join, env });
	running.set(name, agent);
	return agent;
}

async function kill(name: string): Promise<void> {
	await running.get(name)?.end();
	running.delete(name);
}

/** The status headline and its detail text. */
async function verdict(): Promise<string> {
	const parts = await page.locator('.verdict > :is(h1, p):not(.unseen)').allInnerTexts();
	return parts.join(' ').replace(/\s+/g, ' ');
}

function says(what: RegExp, withinMs = 30_000): Promise<boolean> {
	return until(`the verdict is ${what}`, async () => what.test(await verdict()), withinMs);
}

function shows(selector: string, what: RegExp, withinMs = 20_000): Promise<boolean> {
	return until(
		`${selector} shows ${what}`,
		async () => what.test((await page.locator(selector).allInnerTexts()).join(' ')),
		withinMs,
	);
}

function at(hash: RegExp): Promise<boolean> {
	return until(`the address is ${hash}`, () => hash.test(new URL(page.url()).hash));
}

beforeAll(async () => {
	if (!hasChromium) return;
	browser = await openBrowser();
	const a = await start('api-1', []);
	await start('api-2', [a.gossip]);
	await start('api-3', [a.gossip]);
	open = await visit(browser, `http://${a.metrics}/`);
	page = open.page;
});

afterAll(async () => {
	await browser?.close();
	await Promise.all([...running.keys()].map(kill));
});

describe.runIf(hasChromium)('the page of an agent', () => {
	it('shows that all members are alive, and the ring', async () => {
		await says(/^All 3 members are alive\. Nothing has changed since/);
		await shows('.ring', /3 owners; a stripe is a range of keys/);
		await shows('footer', /Seen from api-1.*not encrypted/s);
	});

	it('explains the stripes of the ring and both checksums', async () => {
		await page.keyboard.type('gr');
		await shows('.ringview', /3 owners, 3,072 ranges of keys/);
		await shows('.circle .caption', /^Each stripe is a range of keys.* with a tick belong to api-1\./);
		await shows(
			'.caption',
			/fingerprint is a checksum of the ring.*member list of one node\. The digest is its checksum/,
		);
		await shows('.ringview thead', /Owner\s+Keys\s+Compared to average/);
		await page.keyboard.type('go');
		await shows('.events', /State changes/);
		expect(await page.textContent('body')).not.toMatch(/[Vv]erdict|fair share|Flight|RTT/);
	});

	it('shows a member suspect, dead, out of the ring, and back, without a reload', async () => {
		// Record headlines inside the page, since polling could miss a brief state.
		await page.evaluate(`
			window.verdicts = [];
			new MutationObserver(() => window.verdicts.push(document.querySelector('h1').innerText))
				.observe(document.querySelector('h1'), { subtree: true, childList: true, characterData: true });
			window.fades = [];
			const { animate } = Element.prototype;
			Element.prototype.animate = function (frames, ms) {
				window.fades.push(ms);
				return animate.call(this, frames, ms);
			};
		`);
		await kill('api-3');
		await says(/^1 of 3 is dead\. The other 2 agree\. api-3 died .* ago; its keys have moved\./);
		const verdicts = (await page.evaluate('window.verdicts')) as string[];
		expect(verdicts.some((text) => text.startsWith('1 of 3 is suspect.'))).toBe(true);
		// One fade for the transition to suspect, and one for dead.
		expect(await page.evaluate('window.fades')).toEqual([150, 150]);
		await shows('.ring', /2 owners/);
		await shows('.inspector', /api-3\s+dead/);
		await shows('.chips', /api-3/);
		await page.keyboard.type('gr');
		await shows('.ask', /api-3 is dead\s+It owns no keys/i);
		await page.keyboard.type('go');
		await start('api-3', [running.get('api-1')!.gossip]);
		await says(/^All 3 members are alive\./);
		await shows('.ring', /3 owners/);
		// The recorded list still exists, so the page has not reloaded.
		expect(await page.evaluate('window.verdicts.length')).toBeGreaterThan(2);
		// The event list renders a few frames after the headline. Wait for it, so that the next test starts with a stable
		// list.
		await shows('.events', /dead to alive.*suspect to dead.*alive to suspect/s);
		await shows('.events', /alive again: .*declared dead: .*suspected: /s);
	});

	it('marks its data stale within 12 s of losing the agent, and resumes without duplicate events', async () => {
		const before = await page.locator('.events time').allInnerTexts();
		await kill('api-1');
		await says(
			/^No updates from api-1 for \d+ s\. Showing data from [\d:]+\. Trying again (now|in \d s)\. Try now$/,
			12_000,
		);
		expect(await page.locator('.app.stale').count()).toBe(1);
		expect(await page.locator('.legend').allInnerTexts()).toEqual([expect.stringMatching(/alive\s+3/)]);
		expect(await page.locator('.events time').allInnerTexts()).toEqual(before);
		await start('api-1', [running.get('api-2')!.gossip]);
		await says(/^All 3 members are alive\. api-1 restarted .* ago\./);
		expect(await page.locator('.app.stale').count()).toBe(0);
		await page.keyboard.press('g');
		await page.keyboard.press('e');
		const rows = await page.locator('.list li').allInnerTexts();
		expect(rows.length).toBeGreaterThan(0);
		expect(new Set(rows).size).toBe(rows.length);
		await page.keyboard.press('g');
		await page.keyboard.press('o');
	});

	it('can be operated by keyboard', async () => {
		await page.keyboard.press('/');
		await page.keyboard.type('api-2');
		await page.keyboard.press('Enter');
		await at(/^#\/overview\?m=api-2$/);
		await shows('.inspector h2', /^api-2$/);
		for (const [keys, hash] of [
			['j', /m=api-3/],
			['k', /m=api-2/],
			['gm', /^#\/members/],
			['gr', /^#\/ring/],
			['ge', /^#\/events/],
			['gd', /^#\/doctor/],
			['go', /^#\/overview/],
			['[', /r=1h/],
			[']', /m=api-2$/],
		] as const) {
			for (const key of keys) await page.keyboard.press(key);
			await at(hash);
		}
		await page.keyboard.press('w');
		await until(
			'the explanation has the focus',
			async () => (await page.evaluate('document.activeElement.id')) === 'why',
		);
		await page.keyboard.press('Space');
		await shows('header', /Paused \d+ s/);
		await page.keyboard.press('Space');
		await shows('header', /Live/);
		await page.keyboard.press('t');
		expect(await page.evaluate('document.documentElement.dataset.theme')).toBe('light');
		await page.keyboard.press('u');
		await shows('header', /UTC/);
		await page.keyboard.press('?');
		await shows('dialog', /next, previous problem/);
		await page.keyboard.press('Escape');
		await until('the help is closed', async () => (await page.locator('dialog').count()) === 0);
		await page.keyboard.press('Escape');
		await at(/^#\/overview$/);
	});

	it('moves through the member grid with the arrow keys', async () => {
		// Tab reaches the grid from the top of the page.
		await page.evaluate('document.activeElement.blur()');
		const inField = 'document.activeElement.getAttribute("role") === "gridcell"';
		for (let tabs = 0; tabs < 60 && !(await page.evaluate(inField)); tabs++) await page.keyboard.press('Tab');
		const label = () => page.evaluate('document.activeElement.getAttribute("aria-label")');
		expect(await label()).toMatch(/^api-1, alive, this node$/);
		await page.keyboard.press('ArrowRight');
		await until('the next cell has focus', async () => /^api-2, alive, [\d.]+ ms$/.test(String(await label())));
		await page.keyboard.press('Enter');
		await at(/m=api-2/);
	});

	it('keeps grid positions across a reload, even after a member that sorts first has joined', async () => {
		await page.keyboard.press('g');
		await page.keyboard.press('o');
		/** The grid position of each member. */
		const places = async (): Promise<Map<string, string>> => {
			const found = new Map<string, string>();
			for (const name of ['api-1', 'api-2', 'api-3']) {
				await page.goto(`${page.url().split('#')[0]}#/overview?m=${name}`);
				const cell = page.locator('[role="gridcell"]');
				await until(`${name} is selected`, async () =>
					((await cell.getAttribute('aria-label')) ?? '').startsWith(name),
				);
				const { x, y } = (await cell.boundingBox())!;
				found.set(name, `${Math.round(x)} ${Math.round(y)}`);
			}
			return found;
		};
		await start('api-0', [running.get('api-1')!.gossip]);
		await says(/^All 4 members are alive\./);
		const before = await places();
		await page.reload();
		await says(/^All 4 members are alive\./);
		expect(await places()).toEqual(before);
		// It joined last, so it is placed last.
		await page.goto(`${page.url().split('#')[0]}#/overview?m=api-0`);
		const cell = page.locator('[role="gridcell"]');
		await until('it is selected', async () => ((await cell.getAttribute('aria-label')) ?? '').startsWith('api-0'));
		const { x, y } = (await cell.boundingBox())!;
		for (const place of before.values()) {
			const [left, top] = place.split(' ').map(Number) as [number, number];
			expect(y > top || x > left).toBe(true);
		}
		await kill('api-0');
		await says(/^1 of 4 is dead\./);
	});

	it('runs the doctor on the agent', async () => {
		await page.keyboard.press('g');
		await page.keyboard.press('d');
		await page.getByRole('button', { name: 'Run' }).click();
		await shows('.doctor .summary', /pass/, 40_000);
		await shows('.checks', /gossip|udp-out/);
	});

	it('shows a message when no member matches the filter', async () => {
		await page.goto(`${page.url().split('#')[0]}#/members?q=lng`);
		await shows('.list', /No member matches “lng”\. Esc clears\./);
	});

	// Each theme and each size once: colours do not depend on the size.
	it.each([
		['dark', DESKTOP],
		['light', PHONE],
	] as const)(
		'has no axe violations, %s at %o',
		async (theme, size) => {
			const own = await visit(browser, `http://${running.get('api-2')!.metrics}/`, { theme, size });
			const found: unknown[] = [];
			for (const view of ['overview', 'members', 'ring', 'events', 'doctor']) {
				await own.page.evaluate(`location.hash = '#/${view}'`);
				await until(`${view} is there`, async () => (await own.page.locator('main section').count()) > 1);
				found.push(...(await axeViolations(own.page)).map((violation) => [view, violation]));
				const layout = await own.page.evaluate(layoutProblems, size === PHONE || view !== 'overview');
				found.push(...layout.map((problem) => [view, problem]));
			}
			expect([found, own.problems, own.foreign]).toEqual([[], [], []]);
			await own.context.close();
		},
		120_000,
	);

	it('made no third-party requests and logged no errors', () => {
		expect([open.problems, open.foreign]).toEqual([[], []]);
	});
});
