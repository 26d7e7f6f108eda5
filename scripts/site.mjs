// Builds one searchable site of the manual and the API. It fails on a broken link or an undocumented export.

import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { Application, Converter, DefaultTheme, IndexEvent, KindRouter, PageEvent } from 'typedoc';
import { exitOnHelp } from './help.mjs';
import { describeEntryPoints, entryFiles, FOR_SERVICES, LOW_LEVEL, WITHIN_MODULES } from './site/entry-points.mjs';
import { extendMarkdown } from './site/markdown.mjs';
import { copyPages, pagesOfManual, UNLISTED } from './site/pages.mjs';

exitOnHelp(import.meta.url);
const { values } = parseArgs({
	options: {
		/** The directory to write, which is emptied first. */
		out: { type: 'string', default: 'site' },
		/** The URL of the repository's files. Without it, links to source files become plain paths. */
		source: { type: 'string' },
	},
});

/** A page keeps its path, so that the paths which programs print are found on the site too. */
class Router extends KindRouter {
	getIdealBaseName(reflection) {
		if (reflection.isDocument()) return reflection.frontmatter.path.replace(/\.md$/, '');
		return `api/${super.getIdealBaseName(reflection)}`;
	}
}

class Theme extends DefaultTheme {
	buildNavigation(project) {
		return super.buildNavigation(project).filter(({ text }) => text !== UNLISTED);
	}
}

/** Lets screen readers find the content, and keyboards scroll wide code and tables. typedoc has no option for either. */
function makeAccessible(page) {
	page.contents = page.contents
		.replace('<div class="col-content">', '<div class="col-content" role="main">')
		.replace('<div class="page-menu">', '<div class="page-menu" role="navigation" aria-label="On this page">')
		.replaceAll(/<pre><code|<table/g, '$& tabindex="0"');
}

/** The headings of a page, and the names that it sets in bold. */
function subjectsOf(markdown) {
	const headings = markdown.match(/(?<=^#+ ).*/gm) ?? [];
	const bold = markdown.match(/\*\*.+?\*\*/g) ?? [];
	return [...headings, ...bold.flatMap((text) => text.match(/`\w+`/g) ?? [])].join(' ');
}

function omitUnlisted(event) {
	for (let index = event.searchResults.length - 1; index >= 0; index--)
		if (event.searchResults[index].frontmatter?.group === UNLISTED) event.removeResult(index);
}

/** Lets the search rank the page about a subject above the types and fields that only have a similar name. */
function indexSubjects({ searchResults, searchFields, searchFieldWeights }) {
	searchFieldWeights.subjects = 400;
	for (const [index, result] of searchResults.entries())
		if (result.isDocument()) searchFields[index].subjects = subjectsOf(readFileSync(result.frontmatter.path, 'utf8'));
}

async function build(directory) {
	const pages = pagesOfManual();
	const parts = [...new Set(pages.map(({ group }) => group))];
	const app = await Application.bootstrap({
		...copyPages(pages, directory, values.source),
		entryPoints: entryFiles,
		// The API stands before the last part, the unlisted pages.
		groupOrder: [...parts.slice(0, -1), FOR_SERVICES, LOW_LEVEL, parts.at(-1), ...WITHIN_MODULES],
		router: 'paths',
		theme: 'manual',
		markdownItLoader: extendMarkdown,
	});
	app.renderer.defineRouter('paths', Router);
	app.renderer.defineTheme('manual', Theme);
	app.renderer.on(PageEvent.END, makeAccessible);
	app.renderer.on(IndexEvent.PREPARE_INDEX, omitUnlisted);
	app.renderer.on(IndexEvent.PREPARE_INDEX, indexSubjects);
	app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => describeEntryPoints(project));

	const project = await app.convert();
	if (project === undefined) return false;
	app.validate(project);
	await app.generateDocs(project, values.out);
	cpSync(fileURLToPath(import.meta.resolve('@mermaid-js/tiny')), join(values.out, 'assets/mermaid.js'));
	return !app.logger.hasErrors() && !app.logger.hasWarnings();
}

const directory = mkdtempSync(join(tmpdir(), 'longbow-manual-'));
try {
	if (!(await build(directory))) process.exitCode = 1;
} finally {
	rmSync(directory, { recursive: true, force: true });
}
