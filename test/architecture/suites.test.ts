// Every test file belongs to a layer, every slow case runs, and the time limits of CI agree.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { findFiles, LAYERS } from '../layers.mjs';
import { repository } from './tree.ts';

const TEST_FILES = findFiles('{src,agent,dashboard,test}/**/*.test.ts');
const layers = LAYERS.map(({ name, include }) => ({ name, files: findFiles(include) }));

const read = (path: string): string => readFileSync(join(repository, path), 'utf8');
const layersOf = (file: string): string[] => layers.filter(({ files }) => files.includes(file)).map(({ name }) => name);

it.each([
	['src/net/memory-transport.test.ts', ['unit']],
	['src/net/node-transport.real.test.ts', ['integration']],
	['test/simulation/mutants.mixed.test.ts', ['simulation', 'slow']],
	['test/manual/rooms-simulated.slow.test.ts', ['slow']],
])('assigns %s to %j', (file, names) => {
	expect(layersOf(file)).toEqual(names);
});

it('assigns every test file to a layer', () => {
	expect(TEST_FILES.filter((file) => layersOf(file).length === 0)).toEqual([]);
});

it('runs the slow cases of every file that has some', () => {
	const divided = TEST_FILES.filter((file) => /\/support\/slow\.ts|testMutants\(/.test(read(file)));
	const misnamed = divided.filter((file) => !layersOf(file).includes('slow'));
	expect(misnamed, 'rename these files to *.mixed.test.ts').toEqual([]);
});

it('gives the CI job the time limits of all suites, and ten minutes for the other steps', () => {
	const limits = Array.from(read('.ci/run').matchAll(/^\t?suite (\d+)m /gm), ([, minutes]) => Number(minutes));
	const [, jobMinutes] = /timeout-minutes: (\d+)/.exec(read('.github/workflows/ci.yml'))!;
	expect(limits.length).toBeGreaterThanOrEqual(3);
	expect(limits.reduce((sum, minutes) => sum + minutes, 10)).toBeLessThanOrEqual(Number(jobMinutes));
});
