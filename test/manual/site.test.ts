// The site of `npm run docs` has no broken link, and works in a browser without the internet.

import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { pagesOfManual, UNLISTED } from '../../scripts/site/pages.mjs';
import { repository } from '../package/installed.ts';
import {
	axeViolations,
	DESKTOP,
	hasChromium,
	openBrowser,
	PHONE,
	type Visit,
	visit,
} from '../support/dashboard/browser.ts';
import { read } from '../support/manual.ts';
import { PRINTED_LINKS } from '../support/printed-links.ts';
import { Running } from '../support/running.ts';

const site = mkdtempSync(join(tmpdir(), 'longbow-site-'));
const urlOf = (path: string): URL => new URL(path.replace('.md', '.html'), pathToFileURL(`${site}/`));

/** By the path of the file. */
const html = new Map<string, string>();

beforeAll(async () => {
	const build = new Running(process.execPath, ['scripts/site.mjs', '--out', site], { cwd: repository });
	expect(await build.closed, build.output).toBe(0);
	for (const path of readdirSync(site, { recursive: true, encoding: 'utf8' }))
		if (path.endsWith('.html')) html.set(join(site, path), readFileSync(join(site, path), 'utf8'));
}, 300_000);
afterAll(() => rmSync(site, { recursive: true, force: true }));

function resolves(url: URL): boolean {
	const path = fileURLToPath(url).replace(/[\\/]$/, '$&index.html');
	if (!html.has(path)) return existsSync(path);
	return url.hash === '' || html.get(path)!.includes(` id="${decodeURIComponent(url.hash.slice(1))}"`);
}

it('every link, anchor and picture resolves', () => {
	const links = [...html].flatMap(([path, text]) =>
		Array.from(text.matchAll(/<(?:a|img|link|script) [^>]*?(?:href|src)="([^"]*)"/g), ([, target]) => ({
			path,
			url: new URL(target!, pathToFileURL(path)),
		})),
	);
	expect(links.length).toBeGreaterThan(1_000);
	const broken = links.filter(({ url }) => url.protocol === 'file:' && !resolves(url));
	expect(broken.map(({ path, url }) => `${path}: ${url}`)).toEqual([]);
});

it('has the paths and anchors that programs print', () => {
	expect(Object.keys(PRINTED_LINKS).filter((link) => !resolves(urlOf(link)))).toEqual([]);
});

describe.runIf(hasChromium)('in a browser', () => {
	let browser: Browser;
	beforeAll(async () => {
		browser = await openBrowser();
	});
	afterAll(() => browser?.close());

	const diagramsOf = (path: string): number => read(path).match(/^```mermaid$/gm)?.length ?? 0;
	const paths = pagesOfManual().map(({ path }) => path);

	async function expectDiagrams({ page, problems, foreign }: Visit, path: string): Promise<void> {
		const drawn = page.locator('.mermaid > svg[aria-roledescription]:not([aria-roledescription="error"])');
		const outcome = async () => ({
			diagrams: await drawn.count(),
			// A page that is opened as a file may not load icons.svg, so typedoc provides its icons as a script too.
			problems: [...problems, ...foreign].filter((problem) => !problem.includes('icons.svg')),
		});
		await expect.poll(outcome, { timeout: 60_000 }).toEqual({ diagrams: diagramsOf(path), problems: [] });
	}

	it.each([...paths.filter(diagramsOf), 'docs/guide/getting-started.md', 'docs/reference.md'])(
		'%s draws its diagrams from local files, and fits a phone',
		async (path) => {
			const visited = await visit(browser, urlOf(path).href, { size: PHONE });
			await expectDiagrams(visited, path);
			expect(await visited.page.evaluate('document.documentElement.scrollWidth')).toBe(PHONE.width);
			await visited.context.close();
		},
		120_000,
	);

	it('draws a diagram if Mermaid loads while typedoc still hides the page', async () => {
		// typedoc shows the page when it has built the navigation, or from a timer. This prevents both.
		const first = `
			Object.defineProperty(window, 'navigationData', { set() {} });
			const startTimer = window.setTimeout;
			window.setTimeout = (run, ...rest) => (String(run).includes('showPage') ? 0 : startTimer(run, ...rest));
		`;
		const visited = await visit(browser, urlOf('ARCHITECTURE.md').href, { first });
		await expectDiagrams(visited, 'ARCHITECTURE.md');
		await visited.context.close();
	}, 120_000);

	it.each([
		['index.html', 'light', DESKTOP],
		['docs/deploying.md', 'dark', DESKTOP],
		['docs/deploying.md', 'light', PHONE],
	] as const)(
		'%s is accessible in the %s theme at %j',
		async (path, theme, size) => {
			const { page, context } = await visit(browser, urlOf(path).href, { theme, size });
			await page.locator('#tsd-nav-container details').first().waitFor({ state: 'attached' });
			expect(await axeViolations(page)).toEqual([]);
			await context.close();
		},
		120_000,
	);

	it('finds the text of the manual and the names of the API', async () => {
		const { page, context } = await visit(browser, urlOf('index.html').href);
		await page.click('#tsd-search-trigger');
		// The index loads in the background, and only a new input searches it.
		async function search(text: string): Promise<string[]> {
			await page.fill('#tsd-search-input', text);
			return page.locator('#tsd-search-results a').allInnerTexts();
		}
		const patience = { timeout: 60_000, interval: 500 };
		await expect.poll(() => search('PowerShell'), patience).toContain('Getting started');
		await expect.poll(() => search('createCounters'), patience).toContain('longbow-mesh/rate-limit.createCounters');
		const best = async (text: string) => (await search(text))[0];
		await expect.poll(() => best('presence'), patience).toBe('Presence and registries');
		await expect.poll(() => best('lock'), patience).toBe('Jobs, cron and locks');
		await expect.poll(() => best('split brain'), patience).toBe('Troubleshooting');
		await expect.poll(() => best('ackTimeout'), patience).toBe('Tuning');
		expect(await search('soak')).not.toContain('Maintaining the project');
		await context.close();
	}, 180_000);

	it('has only the pages for users in its navigation', async () => {
		const { page, context } = await visit(browser, urlOf('docs/README.md').href);
		const parts = page.locator('#tsd-nav-container > li > details > summary');
		await parts.first().waitFor({ state: 'attached' });
		expect(await parts.allInnerTexts()).toEqual(expect.arrayContaining(['Guide', 'Services', 'Operating']));
		expect(await parts.allInnerTexts()).not.toContain(UNLISTED);
		await context.close();
	}, 120_000);
});
