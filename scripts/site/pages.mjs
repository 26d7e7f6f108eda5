// Prepares the pages of the manual for typedoc. Their titles, parts and order are those of the index.

import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { globSync } from 'tinyglobby';
import { stringify } from 'yaml';
import { plainPath, replaceLinks } from '../manual-links.mjs';
import { withSlashes } from '../paths.mjs';

const HOME = 'README.md';
const INDEX = 'docs/README.md';
/** The group of the pages that the index does not list. Links lead to them, but not the navigation or the search. */
export const UNLISTED = 'Further pages';

/** @typedef {{ path: string, title: string, group: string }} Page */

/**
 * The index, the first link of each of its list items, and then the unlisted pages.
 * @returns {Page[]}
 */
export function pagesOfManual() {
	// typedoc shows the group `none` without a heading.
	const pages = [{ path: INDEX, title: 'Contents', group: 'none' }];
	for (const part of readFileSync(INDEX, 'utf8').split(/^## /m).slice(1)) {
		const [group] = part.split('\n');
		for (const [, title, target] of part.matchAll(/^- \[(.+?)\]\((.+?)\)/gm))
			pages.push({ path: posix.join('docs', target), title, group });
	}
	const unlisted = globSync(['docs/**/*.md', 'ARCHITECTURE.md', 'CONTRIBUTING.md'])
		.filter((path) => !pages.some((page) => page.path === path))
		.sort()
		.map((path) => ({ path, title: /^# (.*)/.exec(readFileSync(path, 'utf8'))[1], group: UNLISTED }));
	return [...pages, ...unlisted];
}

/**
 * Copies the README and the pages into a directory, with their pictures. Other files are not part of the site.
 * @param {readonly Page[]} pages
 * @param {string} directory
 * @param {string | undefined} sourceUrl where the files of the repository can be read; without it, links become paths
 * @returns the options that make typedoc read the copies
 */
export function copyPages(pages, directory, sourceUrl) {
	const paths = [HOME, ...pages.map(({ path }) => path)];

	function replace(link) {
		if (paths.includes(link.path)) return undefined;
		if (/\.(png|svg)$/.test(link.path)) {
			cpSync(link.path, join(directory, link.path));
			return undefined;
		}
		return sourceUrl ? `[${link.text}](${sourceUrl}/${link.path}${link.anchor})` : plainPath(link);
	}

	function copy(path, frontMatter = '') {
		const target = join(directory, path);
		mkdirSync(dirname(target), { recursive: true });
		writeFileSync(target, frontMatter + replaceLinks(path, readFileSync(path, 'utf8'), replace));
		return withSlashes(target);
	}

	return {
		readme: copy(HOME),
		projectDocuments: pages.map((page) => copy(page.path, `---\n${stringify(page)}---\n`)),
	};
}
