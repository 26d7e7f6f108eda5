// The page of a playback in Chromium: it shows the moment that was asked for, however the user gets there.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { LiveSnapshot } from '../../src/status/index.ts';
import { hasChromium, openBrowser, PHONE, visit } from '../support/dashboard/browser.ts';
import { type PlaybackProcess, startPlayback } from '../support/playback-process.ts';

const LONG = 'payments-gateway-production-7d9f8b6c5d-x2k9q';
const SCENARIO = {
	seed: 7,
	durationMs: 480_000,
	weather: { nodes: 12 },
	history: [
		{ type: 'join', at: 2_000, hosts: [LONG] },
		{ type: 'leave', at: 8_000, host: 'n10' },
		{ type: 'leave', at: 8_000, host: 'n11' },
		{ type: 'crash', at: 10_000, host: 'n1', back: { afterMs: 20_000, moves: false } },
		{ type: 'crash', at: 20_000, host: LONG, back: { afterMs: 10_000, moves: false } },
		{ type: 'partition', at: 60_000, forMs: 30_000, side: ['n0', 'n1', 'n2', 'n3', 'n4', 'n5'], flapMs: 0 },
		{ type: 'crash', at: 120_000, host: 'n0', back: { afterMs: 20_000, moves: false } },
	],
};
const SHOWN = { timeout: 30_000 };

let directory: string;
let playback: PlaybackProcess;
let browser: Browser;
let page: Page;
let problems: string[];

const slider = (): Locator => page.getByRole('slider', { name: 'Moment' });
const timeField = (): Locator => page.getByLabel('Time since the start');
const textOf = async (selector: string, on = page): Promise<string> =>
	(await on.locator(selector).allInnerTexts()).join(' ').replace(/\s+/g, ' ');
const shows = (selector: string) => expect.poll(() => textOf(selector), SHOWN);

async function serverState(): Promise<LiveSnapshot['playback']> {
	return ((await (await fetch(`${playback.url}api/v1/status`)).json()) as LiveSnapshot).playback;
}

async function goTo(seconds: number): Promise<void> {
	await timeField().fill(String(seconds));
	await timeField().press('Enter');
	await expect.poll(serverState, SHOWN).toMatchObject({ positionMs: Math.round(seconds * 1_000), seeking: false });
}

describe.runIf(hasChromium)('the page of a playback', () => {
	beforeAll(async () => {
		directory = await mkdtemp(join(tmpdir(), 'longbow-moments-'));
		const file = join(directory, 'run.json');
		await writeFile(file, JSON.stringify(SCENARIO));
		[playback, browser] = await Promise.all([startPlayback(['sim', '--scenario', file, '--open']), openBrowser()]);
		const headers = { 'Content-Type': 'application/json' };
		await fetch(`${playback.url}api/v1/playback`, { method: 'POST', headers, body: '{"speed":3}' });
		({ page, problems } = await visit(browser, playback.url));
	}, 90_000);

	afterAll(async () => {
		await Promise.all([browser?.close(), playback?.end()]);
		await rm(directory, { recursive: true, force: true });
	});

	it('has a headline whose counts add up while members have left', async () => {
		await goTo(19);
		await shows('h1').toBe('1 of 11 is dead. The other 10 agree.');
	});

	it('says that the dead were dead, after their return', async () => {
		await goTo(40);
		await shows('.verdict').toContain('was declared dead once in the last 2 min; 1 other was declared dead.');
	});

	it('counts the newest state change above the list of events', async () => {
		await goTo(20);
		const count = async (): Promise<number> => Number(/(\d+) state change/.exec(await textOf('.panel.events'))?.[1]);
		await expect.poll(count, SHOWN).toBe(4);
		await page.getByRole('button', { name: 'Next state change' }).click();
		await expect.poll(count, SHOWN).toBe(5);
	});

	it('says that a node is not running, in place of its last view', async () => {
		await goTo(25);
		await page.getByLabel('seen from').selectOption(LONG);
		await shows('h1').toBe(`${LONG} crashed at 0:20.0.`);
		expect(await textOf('.top dl, main > :not(.top)')).not.toMatch(/\d+ of \d+|Good|this node/);
		await goTo(1);
		await shows('h1').toBe(`${LONG} has not started yet.`);
		await goTo(40);
		await shows('h1').toBe('All 11 members are alive.');
		await page.getByLabel('seen from').selectOption('n10');
		await shows('h1').toMatch(/^n10 left at 0:0[89]\.\d\.$/);
	});

	it('speaks for all running nodes when seen from everyone', async () => {
		await page.getByLabel('seen from').selectOption('n0');
		await page.getByLabel('seen from').selectOption('everyone');
		await goTo(80);
		await shows('.verdict').toMatch(/^The nodes disagree about 11 members\. Seen from n0: /);
		await goTo(135);
		await shows('.verdict').toMatch(/^1 of 11 is dead\. The other 10 agree\. All running nodes agree\. n0 died/);
		await page.getByLabel('seen from').selectOption('n0');
		await shows('h1').toBe('n0 crashed at 2:00.0.');
	});

	it('explains the new moment after a seek that changes no state', async () => {
		await page.goto(`${playback.url}#/overview?m=n9`);
		await goTo(40);
		await shows('.inspector .cause').toMatch(/the last one in 0\.6 ms/);
		await goTo(55);
		await shows('.inspector .cause').toMatch(/the last one in 0\.5 ms/);
	});

	it('shows the same after playing to a moment as after seeking it', async () => {
		const panels = '.inspector, .panel.traffic, .top dl';
		await page.goto(`${playback.url}#/overview?m=${LONG}`);
		await goTo(66);
		await shows('.inspector h2').toBe(LONG);
		await slider().press('Space');
		await expect.poll(async () => Number(await slider().inputValue()), SHOWN).toBeGreaterThan(70_000);
		await slider().press('Space');
		await page.getByRole('button', { name: 'Play' }).waitFor();
		const { positionMs } = (await serverState())!;
		const traffic = async (): Promise<unknown> =>
			((await (await fetch(`${playback.url}api/v1/status`)).json()) as LiveSnapshot).seconds;
		const playedTraffic = await traffic();
		const fresh = await visit(browser, page.url());
		await fresh.page.locator('.inspector .cause').waitFor();
		const isSame = async (): Promise<void> => expect(await textOf(panels)).toBe(await textOf(panels, fresh.page));
		await vi.waitFor(isSame, SHOWN);
		const played = await textOf(panels);
		await fresh.context.close();

		await goTo(68);
		await shows(panels).not.toBe(played);
		await goTo(positionMs / 1_000);
		await shows(panels).toBe(played);
		expect(await traffic()).toEqual(playedTraffic);
	});

	it('goes back by one step for each Left, and shows no other moment on the way', async () => {
		const box = await slider().boundingBox();
		await goTo(480);
		await shows('.verdict').toMatch(/^All 11 members are alive\. Nothing has changed/);
		await page.evaluate(`globalThis.headlines = [];
			new MutationObserver(() => headlines.push(document.querySelector('h1').innerText))
				.observe(document.querySelector('h1'), { subtree: true, childList: true, characterData: true })`);
		for (const positionMs of [479_900, 479_800]) {
			await slider().press('ArrowLeft');
			await expect.poll(serverState, SHOWN).toMatchObject({ positionMs });
		}
		for (let presses = 0; presses < 3; presses++) await slider().press('ArrowLeft');
		await expect.poll(serverState, SHOWN).toMatchObject({ positionMs: 479_500, seeking: false });
		await shows('.place').toMatch(/\d\d:\d\d:\d\d$/);
		expect(await timeField().inputValue()).toBe('7:59.5');
		expect((await page.evaluate<string[]>('headlines')).filter((line) => !line.startsWith('All 11'))).toEqual([]);
		expect(await slider().boundingBox()).toEqual(box);
	});

	it('plays from the start after one click at the end, and shows an unusual speed', async () => {
		await slider().press('End');
		await expect.poll(serverState, SHOWN).toSatisfy((now) => now.positionMs === now.durationMs && !now.seeking);
		await page.getByRole('button', { name: 'Play' }).click();
		await expect.poll(() => timeField().inputValue(), SHOWN).toMatch(/^0:(?!00)/);
		await page.getByRole('button', { name: 'Pause' }).click();
		expect(await page.getByLabel('Speed').inputValue()).toBe('3');
	});

	it('explains a time that it cannot read, and offers no doctor', async () => {
		await timeField().fill('noon');
		await timeField().press('Enter');
		await shows('[role=alert]').toMatch(/^Type a time since the start, such as \d:/);
		await page.getByRole('link', { name: 'Doctor' }).click();
		await shows('main').toContain('The doctor needs a running node');
	});

	it('fits a phone with a long name, and has logged no errors', async () => {
		await page.setViewportSize(PHONE);
		await page.getByLabel('seen from').selectOption(LONG);
		expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(PHONE.width);
		expect(problems).toEqual([]);
	});
});
