// Starts a node for each line of its input, which names a state directory, and prints the outcome.

import { createInterface } from 'node:readline';
import { createMesh } from '../../dist/esm/mesh.js';

const key = (fill) => new Uint8Array(32).fill(fill);
for await (const stateDir of createInterface(process.stdin)) {
	try {
		const { keyring } = await createMesh({ bindHost: '127.0.0.1', port: 0, stateDir, keys: [key(1)] });
		keyring.add(key(2));
		await keyring.stored;
		console.log('started');
	} catch (error) {
		console.log(error.code ?? error);
	}
}
