// Dashboard layout with simulated clusters: nothing scrolls, overlaps or is clipped, and the least healthy member is
// preselected.

import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { DESKTOP, hasChromium, openBrowser, PHONE, visit } from '../support/dashboard/browser.ts';
import { layoutProblems } from '../support/dashboard/layout-problems.mjs';
import { serveMesh } from '../support/dashboard/serve.ts';
import { type SimMesh, type Story, simulateMesh } from '../support/dashboard/sim-mesh.ts';
import { tableMesh } from '../support/dashboard/table-mesh.ts';
import { until } from '../support/until.ts';

const LARGE = 3_000;
/** Time to render thousands of members on a busy machine. */
const DRAWN_MS = 60_000;
let browser: Browser;

beforeAll(async () => {
	if (hasChromium) browser = await openBrowser();
});

afterAll(() => browser?.close());

describe.runIf(hasChromium).each<[number, Story, RegExp]>([
	[3, 'healthy', /^All 3 members are alive\.$/],
	[3, 'suspect', /^1 of 3 is suspect\. The other 2 agree\.$/],
	[24, 'suspect', /^1 suspect, 1 dead\. The other 22 agree\.$/],
	[24, 'split', /^8 dead\. The other 16 agree\.$/],
	[LARGE, 'suspect', /^6 suspect, 2 dead of 2,999\. /],
	[LARGE, 'split', /^1,000 dead of 3,000\. All 1,000 are in eu-1c\.$/],
])('%i members, %s', (count, story, line) => {
	let mesh: SimMesh;
	beforeAll(() => {
		mesh = count === LARGE ? tableMesh(count, story) : simulateMesh(count, story);
	}, 120_000);

	it.each([
		['light', DESKTOP],
		['dark', PHONE],
	] as const)('%s at %o', async (theme, size) => {
		const served = await serveMesh(mesh, false);
		const { page, context, problems, foreign } = await visit(browser, served.url, { theme, size });
		try {
			await until('the verdict', async () => line.test((await page.locator('h1').allInnerTexts()).join('')), DRAWN_MS);
			const selected = page.locator('.inspector h2');
			const isSelected = async (): Promise<boolean> => /^longbow-\d+$/.test((await selected.allInnerTexts()).join(''));
			await until('a member is selected', isSelected, DRAWN_MS);
			const state = story === 'healthy' ? /this node/ : /suspect|dead/;
			expect((await page.locator('.inspector .who').allInnerTexts()).join('')).toMatch(state);
			const cause = story === 'split' ? /^Likely they crashed together, or the network is partitioned/ : /./;
			const isTold = async (): Promise<boolean> =>
				cause.test((await page.locator('.inspector .cause').allInnerTexts()).join(''));
			await until('the explanation is shown', isTold, DRAWN_MS);
			expect([await page.evaluate(layoutProblems, size === PHONE), problems, foreign]).toEqual([[], [], []]);
		} finally {
			await context.close();
			await served.close();
		}
	});
});

it.runIf(hasChromium)('shows all of a long cause in the headline, and of a long report of the doctor', async () => {
	const text = 'This sentence is one of many in a long explanation. '.repeat(6);
	const checks = Array.from({ length: 18 }, (_, at) => ({
		id: `check-${at}`,
		result: 'warn',
		text,
		try: [text, 'dig A web'],
	}));
	const served = await serveMesh(simulateMesh(3, 'healthy'), false);
	const { page, context } = await visit(browser, `${served.url}#/doctor`, { theme: 'light', size: DESKTOP });
	try {
		await page.route('**/api/v1/doctor', (route) => route.fulfill({ json: { ok: true, checks } }));
		await page.getByRole('button', { name: 'Run' }).click();
		const last = await page.getByText('check-17', { exact: true }).boundingBox();
		expect(last?.x).toBeLessThan(DESKTOP.width);
		expect(await page.locator('.checks code').allTextContents()).toEqual(checks.map(() => 'dig A web'));
		const hiddenHeight = await page.locator('.verdict p > span').evaluate((detail, cause) => {
			detail.append(cause);
			return detail.scrollHeight - detail.clientHeight;
		}, text);
		expect(hiddenHeight).toBe(0);
	} finally {
		await context.close();
		await served.close();
	}
});

it.runIf(hasChromium)(
	'says that a table scrolls sideways only while it does, and then has all of its text',
	async () => {
		const served = await serveMesh(simulateMesh(3, 'healthy'), false);
		const { page, context } = await visit(browser, `${served.url}#/members`, { size: { ...PHONE, width: 375 } });
		try {
			const hint = page.getByText('Scroll sideways for more columns');
			await hint.waitFor();
			const tags = page.locator('td.rest').first();
			expect(await tags.evaluate((cell) => cell.scrollWidth - cell.clientWidth)).toBe(0);
			await page.setViewportSize(DESKTOP);
			await hint.waitFor({ state: 'detached' });
		} finally {
			await context.close();
			await served.close();
		}
	},
);
