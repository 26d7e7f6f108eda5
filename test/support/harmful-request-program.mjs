// An owner of keys whose handler ends or blocks its process in the way that the request names.

import { writeSync } from 'node:fs';

const { library, options } = JSON.parse(process.argv[2]);
const { createMesh } = await import(library);

const HARMS = {
	'an uncaught exception': () =>
		new Promise(() =>
			process.nextTick(() => {
				throw new Error('a bug of the handler');
			}),
		),
	'an exhausted heap': () => {
		for (const kept = []; ;) kept.push(new Array(100_000).fill(0));
	},
	// Unlike a loop, it leaves the CPU to the other tests.
	'a blocked event loop': () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0),
};

process.on('disconnect', () => process.exit());
const mesh = await createMesh({ ...options, bindHost: '127.0.0.1', port: 0 });
mesh.handle('render', (message) => {
	writeSync(1, 'got the request\n');
	return HARMS[message.text()]();
});
process.send('listening');
