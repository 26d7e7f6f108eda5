// The lint rule against the system clock and Math.random applies to the deterministic directories only.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { repository, toolReport, withTree } from './tree.ts';

interface Report {
	readonly diagnostics: readonly { readonly category: string; readonly location: { readonly path: string } }[];
}

const AMBIENT = [
	'Date.now()',
	'Date.now',
	'new Date()',
	'Math.random()',
	'performance.now()',
	'process.hrtime.bigint()',
] as const;
const HARMLESS = ['new Date(1_700_000_000_000)', 'Math.floor(1.5)', 'Date.UTC(2020, 0)'] as const;
const PURE_DIRECTORIES = ['base', 'swim', 'wire', 'ring', 'sim', 'status'] as const;

/** Puts each expression in its own file, so that the path in a diagnostic identifies the expression. */
function files(directory: string, expressions: readonly string[]): Record<string, string> {
	return Object.fromEntries(
		expressions.map((text, i) => [`src/${directory}/${i}.ts`, `export const value: unknown = ${text};\n`]),
	);
}

function reportedFiles(tree: Readonly<Record<string, string>>): string[] {
	const rules = ['biome.json', 'scripts/no-ambient.grit'];
	const configuration = Object.fromEntries(rules.map((path) => [path, readFileSync(join(repository, path), 'utf8')]));
	return withTree({ ...configuration, ...tree }, (directory) => {
		const report = toolReport(
			'@biomejs/biome/bin/biome',
			['lint', '--reporter=json', '--max-diagnostics=none', '.'],
			directory,
		);
		const found = (report as Report).diagnostics.filter(({ category }) => category === 'plugin');
		return found.map(({ location }) => location.path).sort();
	});
}

it.each(PURE_DIRECTORIES)('rejects the system clock and Math.random in src/%s', (directory) => {
	const tree = files(directory, AMBIENT);
	expect(reportedFiles(tree)).toEqual(Object.keys(tree).sort());
});

it('allows deterministic uses of Date and Math', () => {
	expect(reportedFiles(files('swim', HARMLESS))).toEqual([]);
});

it('allows the system clock outside the deterministic directories', () => {
	expect(reportedFiles({ ...files('mesh', AMBIENT), ...files('agent', AMBIENT) })).toEqual([]);
});
