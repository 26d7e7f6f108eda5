// Checks the links between documents, and references to documents in source files.

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { replaceLinks } from '../../scripts/manual-links.mjs';
import { pagesOfManual, UNLISTED } from '../../scripts/site/pages.mjs';
import { anchorsOf } from '../support/anchors.ts';
import { read } from '../support/manual.ts';
import { PRINTED_LINKS } from '../support/printed-links.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const GENERATED = new Set(['node_modules', 'dist', '.git', '.cache', 'THIRD-PARTY.md', 'package-lock.json']);
const GENERATED_PAGES = join(root, 'site');

function filesIn(folder: string): readonly string[] {
	if (folder === GENERATED_PAGES) return [];
	return readdirSync(folder, { withFileTypes: true })
		.filter(({ name }) => !GENERATED.has(name))
		.flatMap((entry) => {
			const path = join(folder, entry.name);
			return entry.isDirectory() ? filesIn(path) : [path];
		});
}

const texts = new Map(
	filesIn(root)
		.filter((path) => /\.(md|ts|mjs|svelte|json|ya?ml|tpl|txt)$|Dockerfile$/.test(path) && existsSync(path))
		.map((path) => [path, readFileSync(path, 'utf8')]),
);
const pages = [...texts].filter(([path]) => path.endsWith('.md'));

/** Returns the link if it is broken, otherwise an empty list. */
function problem(from: string, target: string, base = dirname(from)): readonly string[] {
	const [path = '', anchor] = target.split('#');
	const to = path === '' ? from : join(base, path);
	const leads =
		existsSync(to) &&
		(anchor === undefined || statSync(to).isDirectory() || anchorsOf(texts.get(to) ?? '').has(`#${anchor}`));
	return leads ? [] : [`${relative(root, from)}: ${target}`];
}

it('every relative link and anchor in a document resolves', () => {
	const links = pages.flatMap(([path, text]) =>
		[...text.matchAll(/\]\(([^)\s]+)\)/g)]
			.map(([, target = '']) => target)
			.filter((target) => !/^[a-z]+:/.test(target))
			.map((target) => [path, target] as const),
	);
	expect(links.length).toBeGreaterThan(100);
	expect(links.flatMap(([path, target]) => problem(path, target))).toEqual([]);
});

it('every file and directory that a document names exists', () => {
	const named = pages.flatMap(([path, text]) =>
		[...text.matchAll(/`((?:src|agent|dashboard|test|bench|scripts|deploy|examples)\/[\w./-]+)`/g)].map(
			([, name = '']) => [path, name] as const,
		),
	);
	expect(named.length).toBeGreaterThan(30);
	expect(named.flatMap(([path, name]) => problem(path, name, root))).toEqual([]);
});

it('every page that a source file names exists', () => {
	const named = [...texts].flatMap(([path, text]) =>
		[...text.matchAll(/(?<![\w/.-])(?:docs|bench)\/[\w/-]+\.(?:md|svg)(?:#[\w-]+)?/g)].map(
			([name]) => [path, name] as const,
		),
	);
	expect(named.length).toBeGreaterThan(20);
	expect(named.flatMap(([path, name]) => problem(path, name, root))).toEqual([]);
});

describe('the two parts of the manual', () => {
	const pathsOf = (isListed: boolean): string[] =>
		pagesOfManual().flatMap(({ path, group }) =>
			(group !== UNLISTED) === isListed && path.startsWith('docs/') ? path : [],
		);

	function targetsOf(page: string): string[] {
		const targets: string[] = [];
		replaceLinks(page, read(page), ({ path }) => void targets.push(path));
		return targets;
	}

	it('the index lists each page for users once, and ARCHITECTURE.md the others', () => {
		expect(pathsOf(true)).toEqual([...new Set(pathsOf(true))]);
		const isPointer = (path: string): boolean => path in PRINTED_LINKS && targetsOf(path).length === 1;
		const forContributors = targetsOf('ARCHITECTURE.md');
		expect(pathsOf(false).filter((path) => !forContributors.includes(path) && !isPointer(path))).toEqual([]);
	});

	it('a page for users links to no unlisted page, except for stability.md', () => {
		const unlisted = pathsOf(false);
		const links = pathsOf(true)
			.filter((page) => page !== 'docs/stability.md')
			.flatMap((page) => targetsOf(page).flatMap((target) => (unlisted.includes(target) ? `${page}: ${target}` : [])));
		expect(links).toEqual([]);
	});
});
