// The maintenance script of docs/deploying.md reaches a service, and takes nothing from it.

import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { createMesh } from '../../src/mesh/index.ts';
import { freePort } from '../support/ports.ts';
import { buildRecipe } from '../support/recipes.ts';
import { until } from '../support/until.ts';

const KEYS = Array.from({ length: 100 }, (_, i) => `user:${i}`);

it('a script with the options of a service publishes to it, owns no key, and leaves', async () => {
	const { evictEverywhere } = await import(pathToFileURL(await buildRecipe('examples/recipes/script.ts')).href);
	const options = { name: 'shop', bindHost: '127.0.0.1', port: await freePort(), label: 'shop' };
	await using service = await createMesh(options);
	const evictions: unknown[] = [];
	const left: string[] = [];
	service.subscribe('evict', (message) => {
		evictions.push({ key: message.text(), keysOfScript: KEYS.filter((key) => service.ring.owner(key) !== 'shop') });
	});
	service.on('leave', ({ name }) => left.push(name));

	await evictEverywhere({ ...options, seeds: [`127.0.0.1:${options.port}`] }, 'user:42');

	expect(evictions).toEqual([{ key: 'user:42', keysOfScript: [] }]);
	expect(await until('the script has left', () => left[0])).toMatch(/^script-/);
});
