// A member without keys that watches the processes of a service stop, and sends each of them a second signal.

import { onTestFinished } from 'vitest';
import { formatAddress } from '../../src/base/index.ts';
import { createMesh, type Mesh } from '../../src/mesh/index.ts';

export interface Observer {
	readonly mesh: Mesh;
	readonly address: string;
	/** The events `dead` and `leave` so far. */
	readonly departures: readonly string[];
	/** The processes that have got a second signal. */
	readonly signalled: ReadonlySet<string>;
}

/** A member that has the tag `pid` gets the signal when it begins to drain. */
export async function startObserver(signal: NodeJS.Signals): Promise<Observer> {
	const mesh = await createMesh({ name: 'observer', bindHost: '127.0.0.1', port: 0, weight: 0 });
	onTestFinished(() => mesh.close());
	const departures: string[] = [];
	const signalled = new Set<string>();
	for (const event of ['dead', 'leave'] as const) mesh.on(event, () => departures.push(event));
	mesh.on('update', ({ tags: { w, pid } }) => {
		if (w !== '0' || pid === undefined || signalled.has(pid)) return;
		signalled.add(pid);
		process.kill(Number(pid), signal);
	});
	return { mesh, address: formatAddress(mesh.address), departures, signalled };
}
