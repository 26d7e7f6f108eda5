// Every code block of the manual compiles in strict mode and is run by a test, itself or as an excerpt of a file.

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { repository } from '../package/installed.ts';
import { manualPages, read, readAll } from '../support/manual.ts';
import { hasPackages } from '../support/test-packages.ts';
import { type Block, blocksIn, missingPart, otherBlocksIn } from './blocks.ts';
import { compile } from './compile.ts';

function filesIn(directory: string, extension: string): string[] {
	const path = join(repository, directory);
	const names = existsSync(path) ? readdirSync(path) : [];
	return names.filter((name) => name.endsWith(extension)).map((name) => `${directory}/${name}`);
}

const blocks = ['README.md', ...manualPages()].flatMap((page) => blocksIn(page, read(page)));
const excerpts = blocks.filter(({ excerptOf }) => excerptOf !== undefined);
const recipes = [...new Set([...filesIn('examples/recipes', '.ts'), ...excerpts.map(({ excerptOf }) => excerptOf!)])];
const tests = readdirSync(join(repository, 'test'), { withFileTypes: true })
	.filter((entry) => entry.isDirectory() && entry.name !== 'tools')
	.map(({ name }) => readAll(`test/${name}`, /\.ts$/))
	.join('\n');
const fenced = (language: string, ...lines: string[]): string => ['```'.concat(language), ...lines, '```\n'].join('\n');

describe.runIf(hasPackages('compiling the manual', 'fastify', 'socket.io'))('the compiler', () => {
	it('accepts all blocks and recipes', () => {
		const snippets = blocks.filter((block) => !excerpts.includes(block));
		expect(snippets.length).toBeGreaterThan(15);
		expect(compile(snippets, [...recipes, ...filesIn('test/manual/services', '.ts')])).toEqual([]);
	});

	it('reports a wrong type, an unknown name and TypeScript in a JavaScript block, each with its line', () => {
		const page = [
			'<!-- declare const count: string -->',
			fenced('ts', "mesh.route('key', 2)", "mesh.route('key', count)"),
			fenced('js', 'mesh.route(key)'),
			fenced('js', 'const count: number = 2'),
		].join('\n');
		expect(compile(blocksIn('page.md', page)).sort()).toEqual([
			'page.md:12: Type annotations can only be used in TypeScript files.',
			"page.md:4: Argument of type 'string' is not assignable to parameter of type 'number'.",
			"page.md:8: Cannot find name 'key'.",
		]);
	});
});

it('a test runs each block that is no excerpt', () => {
	const samples = [...tests.matchAll(/\b(?:runSample|sampleOf)(?:<.+?>)?\(\s*'([^']+)',\s*(['"])(.+?)\2/gs)];
	const isRun = ({ page, code }: Block): boolean =>
		page === 'docs/guide/getting-started.md' || // by tutorial.test.ts
		samples.some(([, path, , text]) => path === page && code.includes(text!));
	const notRun = blocks.filter((block) => !excerpts.includes(block) && !isRun(block));
	expect(notRun.map(({ page, line }) => `${page}:${line}`)).toEqual([]);
});

it('a test runs each shell, YAML, JSON and PromQL block of the pages for users', () => {
	const samples = [...tests.matchAll(/\bblockOf\(\s*'([^']+)',\s*(['"])(.+?)\2/gs)];
	const isRun = (page: string, code: string): boolean =>
		page === 'docs/guide/getting-started.md' || // tutorial.test.ts takes these steps
		code.includes('docker run ') || // needs Docker; test/netns/containers.test.ts applies the flags
		code.startsWith('kubectl get --raw ') || // the pod proxy needs a kubelet
		samples.some(([, path, , text]) => path === page && code.includes(text!));
	const pages = manualPages().filter((page) => !/^docs\/(cli|protocol|limits|simulation)\.md$/.test(page));
	expect(pages.flatMap((page) => otherBlocksIn(read(page)).filter((code) => !isRun(page, code)))).toEqual([]);
});

describe('excerpts', () => {
	it('equal their files', () => {
		const differences = excerpts.flatMap(({ page, line, code, excerptOf }) => {
			const part = missingPart(code, read(excerptOf!));
			return part === undefined ? [] : [`${page}:${line}: ${excerptOf} lacks these lines:\n${part}`];
		});
		expect(differences).toEqual([]);
	});

	it('come from files that a test runs', () => {
		// test/package/examples.test.ts runs the examples outside this directory.
		// A test names a recipe's file, or the directory of a whole application.
		const names = recipes.flatMap((path) => /^examples\/recipes\/[^/]+/.exec(path) ?? []);
		const unnamed = names.filter((name) => !tests.includes(`${name}'`));
		expect(unnamed).toEqual([]);
	});

	it.each([
		['b()\nc()\n', undefined],
		['a()\n// …\n  d()\n', undefined],
		['// …\nb()\n// …\nc()\n// …\n', undefined],
		['c()\nb()\n', 'c()\nb()'],
		['a()\nc()\n', 'a()\nc()'],
		['c()\n// …\nb()\n', 'b()'],
		['b(\n', 'b('],
	])('%j of a() b() c() d() lacks %j', (excerpt, part) => {
		expect(missingPart(excerpt, 'a()\n\tb()\n\n\tc()\nd()')).toBe(part);
	});
});
