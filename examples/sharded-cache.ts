// A cache that is sharded over the members: each stores only the keys that it owns.
//
//   npm run example -- sharded-cache

import { createMesh, type Mesh } from 'longbow-mesh';
import { formatAddress } from 'longbow-mesh/swim';
import { ShardedCache } from './services/sharded-cache.ts';

const KEYS = Array.from({ length: 3_000 }, (_, i) => `user:${i}`);
const caches = new Map<string, ShardedCache>();
const meshes: Mesh[] = [];
let loads = 0;

function load(key: string): string {
	loads++;
	return `value of ${key}`;
}

async function start(name: string): Promise<void> {
	const seeds = meshes.slice(0, 1).map(({ address }) => formatAddress(address));
	const mesh = await createMesh({ name, seeds, bindHost: '127.0.0.1', port: 0 });
	meshes.push(mesh);
	caches.set(name, new ShardedCache(mesh, load));
	await Promise.all(meshes.map((each) => each.ready({ members: meshes.length })));
}

/** Reads every key through the first member, 100 at a time. Resolves to the number of cache misses. */
async function readAll(): Promise<number> {
	const before = loads;
	const cache = caches.get('cache-1') as ShardedCache;
	for (let i = 0; i < KEYS.length; i += 100) await Promise.all(KEYS.slice(i, i + 100).map((key) => cache.get(key)));
	return loads - before;
}

function report(what: string, loaded: number): void {
	const sizes = [...caches].map(([name, { size }]) => `${name} ${size}`).join(', ');
	console.log(`${what}: ${loaded} loaded; ${sizes}`);
}

for (const name of ['cache-1', 'cache-2', 'cache-3']) await start(name);
report('three members, all keys read', await readAll());
report('read again', await readAll());

await start('cache-4');
// About a quarter of the keys have moved, all of them to the new member.
report('a fourth joined', await readAll());

await meshes.pop()?.leave();
caches.delete('cache-4');
report('the fourth left', await readAll());

await Promise.all(meshes.map((mesh) => mesh.close()));
