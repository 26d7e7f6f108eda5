// The commands for developers accept files and titles, and explain themselves with `--help`.
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { helpOf } from '../../scripts/help.mjs';
import { onlyNamed, selectLayers } from '../../scripts/test-selection.mjs';
import { repository } from './tree.ts';

const read = (path: string): string => readFileSync(join(repository, path), 'utf8');
const { scripts } = JSON.parse(read('package.json'));

/** Runs a script of package.json that starts with `node`, without its `pre` script. */
function run(script: string, ...args: string[]): { status: number | null; lines: string[] } {
	const [, ...command] = scripts[script].split(' ');
	const options = { cwd: repository, encoding: 'utf8', timeout: 100_000 } as const;
	const { status, stdout, stderr } = spawnSync(process.execPath, [...command, ...args], options);
	return { status, lines: (stderr + stdout).trimEnd().split('\n') };
}

describe('npm test', () => {
	it.each([
		['src/ring', ['unit']],
		['./src/wire/label.test.ts:12', ['unit']],
		[join(repository, 'test/mesh'), ['mesh']],
		['test/simulation/mutants.mixed.test.ts', ['simulation']],
		['test/simulation/refusals.slow.test.ts', ['slow']],
		['src/net/node-transport.real.test.ts', ['integration']],
	])('runs %s in the layers %j', (filter, layers) => {
		expect(selectLayers('quick', [filter]).map(({ name }) => name)).toEqual(layers);
	});

	it('runs the tests of one file whose title matches', () => {
		const { status, lines } = run('test', 'test/golden/public-api.test.ts', '-t', 'package.json publishes');
		expect([status, lines.at(-1)]).toEqual([0, '1 passed, 0 failed']);
	});

	it('fails if no title matches', () => {
		const { status, lines } = run('test', 'src/wire/label.test.ts', '-t', 'no such title');
		expect([status, lines.at(-1)]).toEqual([1, '0 passed, 1 failed']);
	});

	it('fails if no file matches', () => {
		expect(run('test', 'nowhere')).toEqual({ status: 2, lines: ['error: no test file has "nowhere" in its path'] });
	});
});

describe('npm run test:real', () => {
	it('selects the layers that --layer names', () => {
		const names = ['integration', 'compliance'];
		expect(onlyNamed(selectLayers('real', []), names).map(({ name }) => name)).toEqual(names);
	});

	it('fails if --layer names none of its layers', () => {
		const lines = [expect.stringMatching(/^error: --layer: "unit" cannot be selected; use integration, /)];
		expect(run('test:real', '--layer=unit')).toEqual({ status: 2, lines });
	});
});

describe('--help', () => {
	it.each([
		['test', '-t <pattern>'],
		['search', '--count <value>         Default: 200'],
		['fuzz', '--seed <value>'],
		['scenarios', '--rewrite'],
		['soak', '--minutes'],
		['bench', 'sim-scale'],
		['example', 'scheduler'],
	])('describes %s', (script, text) => {
		expect(run(script, '--help')).toEqual({
			status: 0,
			lines: expect.arrayContaining([expect.stringContaining(text)]),
		});
	});

	it('lists every option that a benchmark declares', () => {
		for (const file of readdirSync(join(repository, 'bench')).filter((name) => name.endsWith('.ts'))) {
			const declared = read(`bench/${file}`).match(/type: '(string|boolean)'/g) ?? [];
			const [, options = ''] = helpOf(join(repository, 'bench', file)).split('Options:');
			expect(options.match(/^ {2}--/gm) ?? [], file).toHaveLength(declared.length);
		}
	});
});
