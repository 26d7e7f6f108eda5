// The lint rule that keeps the dependency between benchmarks and tests one-way.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { repository, toolReport, withTree } from './tree.ts';

it('rejects imports from bench, and lets benchmarks import test support', () => {
	const rules = ['biome.json', 'scripts/no-ambient.grit'];
	const tree = {
		...Object.fromEntries(rules.map((path) => [path, readFileSync(join(repository, path), 'utf8')])),
		'test/support/shared.ts': "export { table } from '../../bench/support/report.ts';\n",
		'bench/join.ts': "export { table } from '../test/support/shared.ts';\n",
	};
	const report = withTree(tree, (root) =>
		toolReport('@biomejs/biome/bin/biome', ['lint', '--reporter=json', '.'], root),
	);
	expect(report).toMatchObject({
		diagnostics: [{ category: 'lint/style/noRestrictedImports', location: { path: 'test/support/shared.ts' } }],
	});
});
