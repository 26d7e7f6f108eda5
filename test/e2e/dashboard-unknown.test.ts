// The dashboard states nothing that it does not know yet: while it loads, and after a mass loss.

import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { DESKTOP, hasChromium, openBrowser, PHONE } from '../support/dashboard/browser.ts';
import { layoutProblems } from '../support/dashboard/layout-problems.mjs';
import { serveMesh } from '../support/dashboard/serve.ts';
import { type SimMesh, simulateMesh } from '../support/dashboard/sim-mesh.ts';

describe.runIf(hasChromium)('the dashboard', () => {
	let browser: Browser;
	let healthy: SimMesh;
	let afterLoss: SimMesh;

	beforeAll(async () => {
		browser = await openBrowser();
		healthy = simulateMesh(3, 'healthy');
		afterLoss = simulateMesh(12, 'mass-loss');
	});
	afterAll(() => browser?.close());

	/** Requests that match `pending` get no response. */
	async function open(mesh: SimMesh, view: string, { pending = /^$/, viewport = DESKTOP } = {}): Promise<Page> {
		const served = await serveMesh(mesh, false);
		const page = await browser.newPage({ viewport });
		onTestFinished(async () => {
			await page.close();
			await served.close();
		});
		await page.route(pending, () => undefined);
		await page.goto(`${served.url}#/${view}`);
		return page;
	}

	it.each([
		['members', /api\/v1/, 'main', /0 members|No member/],
		['overview', /v1\/why/, '#why', /No recent events/],
		['ring', /ring-worker/, '.ask', /owns no keys/],
	])('shows that the view %s is loading while it waits for %s', async (view, pending, part, untruth) => {
		const page = await open(healthy, view, { pending });
		await page.locator(part).getByText('Loading…').waitFor();
		expect(await page.textContent('main')).not.toMatch(untruth);
	});

	it.each(['overview', 'ring'])('does not count suspects as new owners in the view %s', async (view) => {
		const page = await open(afterLoss, view);
		await page.getByText('depends on 8 suspects').waitFor();
		expect(await page.textContent('main')).not.toContain('largest gain');
		expect(await page.evaluate(layoutProblems, false)).toEqual([]);
	});

	it('shows whole names in the events on a phone', async () => {
		const page = await open(afterLoss, 'overview', { viewport: PHONE });
		const name = page.locator('.rows .name').first();
		await name.waitFor();
		expect(await name.allInnerTexts()).toEqual([expect.stringMatching(/^longbow-\d+$/)]);
		expect(await page.textContent('main')).not.toMatch(/by \d\d\b/);
	});
});
