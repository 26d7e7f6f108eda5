// Every test file belongs to a layer, and `npm test` imports nothing that depends on sockets, processes or real time.
import { readdirSync } from 'node:fs';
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
