// Launches Debian's Chromium in headless mode, for tests and screenshots.

import { existsSync } from 'node:fs';
import axe from 'axe-core';
import { type Browser, type BrowserContext, chromium, type Page } from 'playwright-core';

export const CHROMIUM = '/usr/bin/chromium';
export const hasChromium: boolean = existsSync(CHROMIUM);

export async function openBrowser(): Promise<Browser> {
	// Tests run as root in a container without a sandbox and with a small /dev/shm.
	return chromium.launch({
		executablePath: CHROMIUM,
		args: ['--no-sandbox', '--disable-dev-shm-usage', '--disable-gpu'],
	});
}

export const DESKTOP = { width: 1440, height: 900 };
export const PHONE = { width: 390, height: 844 };

export interface Visit {
	readonly page: Page;
	readonly context: BrowserContext;
	/** Uncaught exceptions, console errors and content security policy violations. */
	readonly problems: string[];
	/** URLs of cross-origin requests. */
	readonly foreign: string[];
}

export async function visit(
	browser: Browser,
	url: string,
	{
		theme = 'dark',
		size = DESKTOP,
		first,
	}: {
		readonly theme?: 'dark' | 'light';
		readonly size?: typeof DESKTOP;
		/** A script to run before the page's own scripts. */
		readonly first?: string;
	} = {},
): Promise<Visit> {
	const context = await browser.newContext({ viewport: size, colorScheme: theme, hasTouch: size.width < 641 });
	const page = await context.newPage();
	const problems: string[] = [];
	const foreign: string[] = [];
	page.on('pageerror', (error) => problems.push(error.stack ?? error.message));
	page.on('console', (message) => {
		// Ignore the network errors that the browser logs when a server is down, or is closing a WebSocket.
		if (message.type() === 'error' && !/ERR_|Failed to load resource|already in CLOSING/.test(message.text()))
			problems.push(message.text());
	});
	page.on('request', (request) => {
		if (new URL(request.url()).origin !== new URL(url).origin) foreign.push(request.url());
	});
	if (first !== undefined) await page.addInitScript(first);
	await page.goto(url);
	return { page, context, problems, foreign };
}

/** The page's violations of WCAG 2.2 AA and of best practices, with the elements. */
export async function axeViolations(page: Page): Promise<string[]> {
	await page.evaluate(axe.source);
	const tags = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'];
	const options = JSON.stringify({ runOnly: { type: 'tag', values: tags } });
	const { violations } = (await page.evaluate(`axe.run(document, ${options})`)) as axe.AxeResults;
	return violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html.slice(0, 160)}`));
}
