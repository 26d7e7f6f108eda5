// Gives pages and routes the node of their server.

import { connection } from 'next/server';
import { register } from './handlers.js';

// During development, Next.js evaluates this module again after an edit, at the next request that imports it.
if (process.env.NODE_ENV === 'development' && globalThis.mesh) register(globalThis.mesh);

/** @returns {Promise<import('longbow-mesh').Mesh>} */
export async function getMesh() {
	await connection(); // a build does not prerender beyond this line
	return globalThis.mesh;
}
