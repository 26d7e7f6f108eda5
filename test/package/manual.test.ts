// The pages in the package link only to files of the package, and packing leaves the checkout as it was.

import { execFileSync } from 'node:child_process';
import { appendFileSync, cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { plainPath, replaceLinks } from '../../scripts/manual-links.mjs';
import { read } from '../support/manual.ts';
import { packReport } from '../support/pack-report.ts';
import { manifest, npm, repository } from './installed.ts';

const PAGE = 'docs/simulation.md';

let tree: string;
const inTree = (path: string): string => readFileSync(join(tree, path), 'utf8');

function packManual(...args: string[]): void {
	execFileSync(process.execPath, ['scripts/pack-manual.mjs', ...args], { cwd: tree, stdio: 'pipe' });
}

// A copy, because other tests read the pages. It has the real hooks, without the build that precedes them.
beforeEach(() => {
	tree = mkdtempSync(join(tmpdir(), 'longbow-pages-'));
	const copied = [...manifest.files.filter((entry) => !/^(dist|!)/.test(entry)), 'README.md', 'LICENSE', 'scripts'];
	for (const entry of copied) cpSync(join(repository, entry), join(tree, entry), { recursive: true });
	const { prepack = '', postpack } = manifest.scripts!;
	const scripts = { prepack: prepack.split(' && ').at(-1), postpack };
	writeFileSync(join(tree, 'package.json'), JSON.stringify({ ...manifest, scripts }));
});
afterEach(() => rmSync(tree, { recursive: true, force: true }));

it('npm pack writes pages without a broken link, and restores the originals', () => {
	const { filename, files } = packReport(npm(['pack', '--json', '--ignore-scripts=false'], tree));
	execFileSync('tar', ['-xzf', filename], { cwd: tree });
	const pages: string[] = files.map(({ path }) => path).filter((path: string) => /\.md$/.test(path));
	const targets = pages.flatMap((page) => {
		const links = inTree(`package/${page}`).match(/(?<=\]\()(?![a-z]+:)[^)#\s]+/g) ?? [];
		return links.map((link) => join(tree, 'package', dirname(page), link));
	});
	expect(targets.length).toBeGreaterThan(100);
	expect(targets.filter((target) => !existsSync(target))).toEqual([]);
	expect(inTree(`package/${PAGE}`)).toContain('`examples/simulate.ts`');
	expect(inTree('package/docs/services/state.md')).toContain('](../../examples/recipes/rooms.ts)');
	expect(pages.filter((page) => inTree(page) !== read(page))).toEqual([]);
});

it('the originals return after a pack that failed, but no edit is lost', () => {
	packManual();
	appendFileSync(join(tree, 'README.md'), 'An edit.\n');
	packManual();
	packManual('--restore');
	expect(inTree(PAGE)).toBe(read(PAGE));
	expect(inTree('README.md')).toContain('An edit.');
});

it.each([
	['[the times](../bench/RESULTS.md#detection)', 'the times (`bench/RESULTS.md#detection`)'],
	['[`rules.yml`](../deploy/prometheus/rules.yml)', '`deploy/prometheus/rules.yml`'],
	['[here](#limits) and [there](https://example.com)', '[here](#limits) and [there](https://example.com)'],
	['`handlers[name](message)`', '`handlers[name](message)`'],
	['```js\nhandlers[name](message)\n```', '```js\nhandlers[name](message)\n```'],
])('%j becomes %j', (markdown, plain) => {
	expect(replaceLinks(PAGE, markdown, plainPath)).toBe(plain);
});
