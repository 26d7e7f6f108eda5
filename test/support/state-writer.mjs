// A node that changes its keys in a loop, so that it constantly writes its state. The argument is the state directory.

import { createMesh } from '../../dist/esm/mesh.js';

const key = (fill) => new Uint8Array(32).fill(fill);
const mesh = await createMesh({ bindHost: '127.0.0.1', port: 0, stateDir: process.argv[2], keys: [key(1)] });
for (let writes = 0; ; writes++) {
	mesh.keyring.add(key(2));
	await mesh.keyring.stored;
	if (writes === 0) console.log('written');
	mesh.keyring.remove(key(2));
	await mesh.keyring.stored;
}
