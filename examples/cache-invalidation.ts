// A cache in each process. A write publishes the key, so that all members evict it.
//
//   npm run example -- cache-invalidation

import { createMesh } from 'longbow-mesh';
import { formatAddress } from 'longbow-mesh/swim';

const database = new Map([['user:42', 'Ada']]);

async function start(name: string, seeds: readonly string[] = []) {
	const mesh = await createMesh({ name, seeds, bindHost: '127.0.0.1', port: 0 });
	const cache = new Map<string, string | undefined>();
	mesh.subscribe('changed', (message) => cache.delete(message.text()));
	function read(key: string): string | undefined {
		if (!cache.has(key)) cache.set(key, database.get(key));
		return cache.get(key);
	}
	function write(key: string, value: string): ReturnType<typeof mesh.publish> {
		database.set(key, value);
		return mesh.publish('changed', key);
	}
	return { mesh, read, write };
}

const first = await start('api-1');
const second = await start('api-2', [formatAddress(first.mesh.address)]);
await Promise.all([first, second].map(({ mesh }) => mesh.ready({ members: 2 })));

console.log(`api-2 reads ${second.read('user:42')}`);
const { told, of } = await first.write('user:42', 'Grace');
console.log(`api-1 writes Grace, acknowledged by ${told} of ${of}`);
console.log(`api-2 reads ${second.read('user:42')}`);

await Promise.all([first.mesh.leave(), second.mesh.leave()]);
