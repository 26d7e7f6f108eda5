// The build is repeated exactly when its sources change, and writes only the declarations that users can reach.

import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { hashInputs, isBuilt, recordBuild } from '../../scripts/build-inputs.mjs';
import { writeDeclarations } from '../../scripts/declarations.mjs';
import { repository, withTree } from './tree.ts';

describe('a build', () => {
	const INPUTS = [
		'src/a/b.ts',
		'agent/a.ts',
		'dashboard/A.svelte',
		'scripts/a.mjs',
		'package-lock.json',
		'vite.config.ts',
	];
	const OTHERS = ['src/a/b.test.ts', 'README.md', 'test/a.ts'];

	const isBuiltAfter = (change: (root: string) => void): boolean =>
		withTree(Object.fromEntries([...INPUTS, ...OTHERS].map((path) => [path, 'a'])), (root) => {
			mkdirSync(join(root, 'dist'));
			recordBuild(root, hashInputs(root));
			change(root);
			return isBuilt(root);
		});

	it.each(INPUTS)('is outdated after %s is changed or deleted', (path) => {
		expect(isBuiltAfter((root) => writeFileSync(join(root, path), 'b'))).toBe(false);
		expect(isBuiltAfter((root) => rmSync(join(root, path)))).toBe(false);
	});

	it('is outdated after a source is renamed, or dist is deleted', () => {
		expect(isBuiltAfter((root) => renameSync(join(root, 'src/a/b.ts'), join(root, 'src/a/c.ts')))).toBe(false);
		expect(isBuiltAfter((root) => rmSync(join(root, 'dist'), { recursive: true }))).toBe(false);
	});

	it.each(OTHERS)('is current after %s is changed', (path) => {
		expect(isBuiltAfter((root) => writeFileSync(join(root, path), 'b'))).toBe(true);
	});
});

it('a build without the devDependencies fails with one line that says how to install them', () =>
	withTree({}, (root) => {
		cpSync(join(repository, 'scripts'), join(root, 'scripts'), { recursive: true });
		const { status, stderr } = spawnSync(process.execPath, ['scripts/prepare.mjs'], { cwd: root, encoding: 'utf8' });
		expect(stderr).toMatch(/^.*npm ci --include=dev\n$/);
		expect(status).toBe(1);
	}));

describe('declarations', () => {
	const TREE = {
		'src/exports/main.ts': "export {\n/** @deprecated */\ntype A } from '../lib/a.ts';",
		'src/lib/a.ts': "import { c } from './c.ts';\nc();\nexport type A = import('./b.ts').B;",
		'src/lib/b.ts': 'export type B = 1;',
		'src/exports/.DS_Store': '\0',
		'src/exports/._main.ts': '\0',
		'src/lib/c.ts': 'export function c(): void {}',
	};

	it('are written for what the types of an entry point reach, with their comments', () =>
		withTree(TREE, (root) => {
			writeDeclarations(root, [join(root, 'dist')]);
			expect(readdirSync(join(root, 'dist/lib'))).toEqual(['a.d.ts', 'b.d.ts']);
			expect(readFileSync(join(root, 'dist/exports/main.d.ts'), 'utf8')).toContain('@deprecated');
		}));

	it('fail with the position of an export whose type would have to be inferred', () =>
		withTree({ ...TREE, 'src/lib/b.ts': 'export const B = Math.abs(1);' }, (root) => {
			expect(() => writeDeclarations(root, [])).toThrow(/lib\/b\.ts\(1,14\).*explicit type annotation/);
		}));
});
