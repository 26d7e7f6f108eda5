// A maintenance script that joins a service to publish a message, and takes none of its keys or jobs.

import { randomUUID } from 'node:crypto';
import { createMesh, type MeshOptions } from 'longbow-mesh';

export async function evictEverywhere(serviceOptions: MeshOptions, key: string): Promise<void> {
	const mesh = await createMesh({ ...serviceOptions, name: `script-${randomUUID()}`, port: 0, weight: 0 });
	try {
		// Without `members`, a script that reaches nobody would publish only to itself.
		await mesh.ready({ members: 2, signal: AbortSignal.timeout(10_000) });
		const { told, of } = await mesh.publish('evict', key);
		if (told !== undefined && told < of) throw new Error(`only ${told} of ${of} members have received it`);
	} finally {
		await mesh.leave();
	}
}
