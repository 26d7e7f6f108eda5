// A short run of the fuzzer (`npm run fuzz`), and its regression inputs.
import { describe, expect, it } from 'vitest';
import { seededRandom } from '../../src/base/index.ts';
import { CORPUS } from '../fuzz/corpus.ts';
import { fuzzedBytes } from '../fuzz/mutate.ts';
import regressions from '../fuzz/regressions.json' with { type: 'json' };
import { SealedMesh } from '../fuzz/sealed-mesh.ts';
import { TARGETS } from '../fuzz/targets.ts';

/** YAML and HTTP are slow to read. */
const COUNTS: Readonly<Record<string, number>> = { config: 150, http: 1_000 };
const COUNT = 4_000;
const MESH_COUNT = 20_000;

describe('fuzzing', () => {
	it.each(TARGETS)('$name rejects invalid input without unexpected exceptions', async ({ name, seeds, run }) => {
		const random = seededRandom(1);
		expect(seeds.length).toBeGreaterThan(0);
		for (let i = 0; i < (COUNTS[name] ?? COUNT); i++) {
			const bytes = fuzzedBytes(random, seeds);
			try {
				await run(bytes, seededRandom(i));
			} catch (cause) {
				const hex = Buffer.from(bytes).toString('hex');
				throw new Error(`npm run fuzz -- --target ${name} --seed ${i} --hex ${hex}`, { cause });
			}
		}
	});

	it.each(regressions)('$target: $note', async ({ target, hex }) => {
		const found = TARGETS.find(({ name }) => name === target);
		expect(found).toBeDefined();
		for (let seed = 0; seed < 20; seed++) await found?.run(new Uint8Array(Buffer.from(hex, 'hex')), seededRandom(seed));
	});

	it('changes no view of an encrypted cluster', () => {
		const mesh = new SealedMesh();
		const random = seededRandom(1);
		const { view } = mesh;
		while (mesh.inputs < MESH_COUNT) mesh.attack(random, [...CORPUS.packets, ...CORPUS.sealed, ...CORPUS.streams]);
		expect(mesh.view).toBe(view);
	});
});
