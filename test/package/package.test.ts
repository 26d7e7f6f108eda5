// Checks the packed tarball: its contents, entry points, types and executable.
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { buildSync } from 'esbuild';
import { publint } from 'publint';
import { formatMessage } from 'publint/utils';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { replaceLinks } from '../../scripts/manual-links.mjs';
import { PRINTED_LINKS } from '../support/printed-links.ts';
import { entryPoints, type InstalledPackage, installPackage, manifest, repository } from './installed.ts';

let installed: InstalledPackage;

beforeAll(() => {
	installed = installPackage();
});

afterAll(() => installed?.[Symbol.dispose]());

describe('npm install longbow-mesh', () => {
	it('adds exactly one package', () => {
		const lock = JSON.parse(readFileSync(join(installed.project, 'package-lock.json'), 'utf8'));
		expect(Object.keys(lock.packages)).toEqual(['', 'node_modules/longbow-mesh']);
		const directories = readdirSync(join(installed.project, 'node_modules')).filter((name) => !name.startsWith('.'));
		expect(directories).toEqual(['longbow-mesh']);
	});

	it('runs no install scripts', () => {
		const hooks = ['preinstall', 'install', 'postinstall'];
		expect(Object.keys(manifest.scripts ?? {}).filter((name) => hooks.includes(name))).toEqual([]);
	});

	it('installs the longbow-mesh executable', () => {
		const binary = join(installed.project, 'node_modules/.bin/longbow-mesh');
		expect(execFileSync(binary, ['version'], { encoding: 'utf8' })).toContain(manifest.version);
	});
});

describe('the tarball', () => {
	it('contains only the build output, licence, documents, recipes and deployment files', () => {
		const outside = installed.files.filter((path) => !/^(dist|docs|deploy|examples\/recipes)\//.test(path)).sort();
		const documents = ['ARCHITECTURE.md', 'CHANGELOG.md', 'LICENSE', 'README.md', 'SECURITY.md', 'THIRD-PARTY.md'];
		expect(outside).toEqual([...documents, 'examples/longbow-store.ts', 'package.json']);
		const hiddenOrTests = installed.files.filter((path) => /\/\.|\.test\./.test(path)).sort();
		expect(hiddenOrTests).toEqual(['deploy/helm/longbow/.helmignore', 'deploy/prometheus/rules.test.yml']);
	});

	// These pages are unchanged, as in an installation from a git URL.
	it('contains every recipe and deployment file that its pages link to', () => {
		const root = join(installed.project, 'node_modules/longbow-mesh');
		const targets: string[] = [];
		for (const page of installed.files.filter((path) => path.endsWith('.md')))
			replaceLinks(page, readFileSync(join(root, page), 'utf8'), ({ path }) => void targets.push(path));
		const linked = targets.filter((path) => /^(deploy|examples\/recipes)\b/.test(path));
		expect(linked.length).toBeGreaterThan(20);
		expect(linked.filter((path) => !existsSync(join(root, path)))).toEqual([]);
	});

	it('contains every page that the programs name', () => {
		const pages = Object.keys(PRINTED_LINKS).map((link) => link.replace(/#.*/, ''));
		expect(installed.files).toEqual(expect.arrayContaining(pages));
	});

	it('contains declaration files, and none for deleted sources', () => {
		const types = installed.files.filter((path) => path.endsWith('.d.ts'));
		const source = (path: string) => path.replace(/^dist\/(cjs\/)?/, 'src/').replace(/\.d\.ts$/, '.ts');
		expect(types.length).toBeGreaterThan(30);
		expect(types.filter((path) => !existsSync(join(repository, source(path))))).toEqual([]);
	});

	it('contains the library in few files, with no unused chunk', () => {
		const files = installed.files.filter((path) => path.startsWith('dist/esm/'));
		expect(files.length).toBeLessThanOrEqual(2 * entryPoints.length);
		const code = files.map((path) => readFileSync(join(installed.project, 'node_modules/longbow-mesh', path), 'utf8'));
		const shared = files.map((path) => basename(path)).filter((name) => /-[\w-]{8}\.js$/.test(name));
		expect(shared).toHaveLength(files.length - entryPoints.length);
		for (const name of shared) expect(code.some((text) => text.includes(`"./${name}"`))).toBe(true);
	});

	it('lets ring, swim and status be bundled for browsers', () => {
		const lines = ['ring', 'swim', 'status'].map((name) => `export * as ${name} from '${manifest.name}/${name}';`);
		const stdin = { contents: lines.join('\n'), resolveDir: installed.project };
		const { outputFiles } = buildSync({ stdin, bundle: true, write: false, format: 'esm', platform: 'browser' });
		expect(outputFiles[0]!.text).toContain('createHashRing');
	});

	it('passes publint', async () => {
		const tarball = new Uint8Array(readFileSync(installed.tarball)).buffer;
		const { messages, pkg } = await publint({ pack: { tarball }, strict: true });
		expect(messages.map((message) => formatMessage(message, pkg ?? {}))).toEqual([]);
	});
});

describe('every entry point', () => {
	it.each(entryPoints)('%s can be imported', (entryPoint) => {
		const printed = installed.run(
			'open.js',
			`import * as entryPoint from '${entryPoint}'; console.log(typeof entryPoint);`,
		);
		expect(printed).toBe('object\n');
	});

	it.each(entryPoints)('%s can be required', (entryPoint) => {
		const code = `console.log(Object.keys(require('${entryPoint}')).length > 0);`;
		expect(installed.run('open.cjs', code)).toBe('true\n');
	});

	// The main, sim, testing, http and agent entry points contain most of the library, so the budget does not apply to them.
	const light = entryPoints.filter(
		(entryPoint) => entryPoint !== manifest.name && !/\/(sim|testing|http|agent)$/.test(entryPoint),
	);
	it.each(light)('%s is at most 60 KB when bundled, minified and gzipped', (entryPoint) => {
		const { outputFiles } = buildSync({
			stdin: { contents: `export * from '${entryPoint}';`, resolveDir: installed.project },
			external: Object.keys(manifest.peerDependencies ?? {}),
			bundle: true,
			minify: true,
			write: false,
			format: 'esm',
			platform: 'node',
		});
		expect(gzipSync(outputFiles[0]!.contents).length).toBeLessThanOrEqual(60_000);
	});

	it.each(['esm', 'cjs'] as const)('is bundled into a service (%s) without a warning, and runs there', (format) => {
		const names = entryPoints.map((entryPoint, i) => `import * as entryPoint${i} from '${entryPoint}';`).join('\n');
		const contents = `${names}\nconsole.log(${entryPoints.map((_, i) => `typeof entryPoint${i}`).join()});`;
		const { outputFiles, warnings } = buildSync({
			stdin: { contents, resolveDir: installed.project },
			external: Object.keys(manifest.peerDependencies ?? {}),
			bundle: true,
			write: false,
			format,
			platform: 'node',
			logLevel: 'silent',
		});
		// A CommonJS bundle has no `import.meta`, so it cannot locate the dashboard files.
		const isExpected = (id: string): boolean => format === 'cjs' && id === 'empty-import-meta';
		expect(warnings.filter(({ id }) => !isExpected(id)).map(({ text }) => text)).toEqual([]);
		const file = `bundled.${format === 'esm' ? 'mjs' : 'cjs'}`;
		expect(installed.run(file, outputFiles[0]!.text)).toBe(`${entryPoints.map(() => 'object').join(' ')}\n`);
	});

	it('contains no module-relative URL, which webpack would treat as an import', () => {
		const files = installed.files.filter((path) => path.startsWith('dist/esm/'));
		const code = files.map((path) => readFileSync(join(installed.project, 'node_modules/longbow-mesh', path), 'utf8'));
		expect(code.filter((text) => /new URL\([^)]*import\.meta/.test(text))).toEqual([]);
	});

	it('compiles in strict mode without skipLibCheck, as ES module and as CommonJS', () => {
		const consumer = entryPoints
			.map((entryPoint, i) => `import * as entryPoint${i} from '${entryPoint}';\nexport { entryPoint${i} };\n`)
			.join('');
		expect(installed.compile({ 'consumer.mts': consumer, 'consumer.cts': consumer })).toBe('');
	}, 120_000);
});
