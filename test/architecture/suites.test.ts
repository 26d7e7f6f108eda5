// Every test file belongs to a layer, `npm test` does not depend on real time, and the time limits of CI agree.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { LAYERS, usesRealTime } from '../layers.mjs';
import { repository } from './tree.ts';

const layersOf = (file: string): string[] => LAYERS.filter(({ files }) => files.includes(file)).map(({ name }) => name);

it.each(LAYERS.filter(({ suite }) => suite === 'quick'))('the layer $name has no real-time imports', ({ files }) => {
	expect(files.length).toBeGreaterThan(0);
	expect(files.filter(usesRealTime)).toEqual([]);
});

it.each([
	['src/net/memory-transport.test.ts', ['unit']],
	['src/net/node-transport.test.ts', ['integration']],
	['test/simulation/mutants.test.ts', ['simulation', 'slow']],
])('assigns %s to %j', (file, layers) => {
	expect(layersOf(file)).toEqual(layers);
});

it('assigns every test file under test/ to a layer', () => {
	const files = readdirSync(join(repository, 'test'), { withFileTypes: true })
		.filter(({ name }) => name !== 'tools') // third-party packages
		.flatMap((entry) =>
			entry.isDirectory()
				? readdirSync(join(repository, 'test', entry.name), { recursive: true }).map(
						(path) => `test/${entry.name}/${path}`,
					)
				: [`test/${entry.name}`],
		);
	expect(files.filter((file) => file.endsWith('.test.ts') && layersOf(file).length === 0)).toEqual([]);
});

it('gives the CI job the time limits of all suites, and ten minutes for the other steps', () => {
	const read = (path: string): string => readFileSync(join(repository, path), 'utf8');
	const limits = Array.from(read('.ci/run').matchAll(/^\t?suite (\d+)m /gm), ([, minutes]) => Number(minutes));
	const [, jobMinutes] = /timeout-minutes: (\d+)/.exec(read('.github/workflows/ci.yml'))!;
	expect(limits.length).toBeGreaterThanOrEqual(3);
	expect(limits.reduce((sum, minutes) => sum + minutes, 10)).toBeLessThanOrEqual(Number(jobMinutes));
});
