// A request to the owner of a key, which goes to the successor as soon as the owner is suspect.

import type { Mesh, MeshError } from 'longbow-mesh';

/**
 * Keep the timeout. When most hosts fail at once, the second attempt can also go to a failed host. If the handler
 * uses a database, its pool needs shorter timeouts.
 */
export async function requestByKey(mesh: Mesh, topic: string, key: string, timeoutMs = 2_000) {
	const [owner] = mesh.route(key);
	const suspicion = new AbortController();
	const stopListening = mesh.on('suspect', ({ name }) => {
		if (name === owner.name) suspicion.abort();
	});
	try {
		return await mesh.request(owner, topic, key, { signal: suspicion.signal, timeoutMs });
	} catch (error) {
		if (!suspicion.signal.aborted && (error as MeshError).code !== 'MESH_NO_ANSWER') throw error;
		return mesh.request(mesh.route(key)[0], topic, key, { timeoutMs });
	} finally {
		stopListening();
	}
}
