// Validates options by starting a node that has no sockets and writes no files.

import { resolve } from 'node:path';
import { createStaticDiscovery } from '../discovery/index.ts';
import { checkJournalPath } from '../journal/index.ts';
import { causedBy } from './api/errors.ts';
import type { MeshOptions } from './api/mesh.ts';
import { DEFAULT_PORT } from './arguments/options.ts';
import { startNode } from './create-mesh.ts';
import { nullTransport } from './null-transport.ts';
import type { StateStorage } from './runtime/runtime.ts';
import { createSystemRuntime } from './system-runtime.ts';

/** Rejects as `createMesh` would, except for an address that cannot be bound. */
export async function dryRun({ journal, ...options }: MeshOptions): Promise<void> {
	const system = createSystemRuntime();
	const node = await startNode(
		// Whether there are providers decides if a host with only a public address starts.
		{
			...options,
			discovery: options.discovery?.map(() => createStaticDiscovery({ peers: [], defaultPort: DEFAULT_PORT })),
		},
		{
			...system,
			transport: ({ host, port }) => nullTransport({ host, port: port || 65_535 }),
			resolve: async () => [],
			stateStorage: (directory) => readOnly(system.stateStorage(directory)),
			warn: () => undefined,
		},
	);
	await node.close();
	try {
		if (journal) await checkJournalPath(resolve(journal.path));
	} catch (error) {
		throw causedBy('MESH_JOURNAL_FAILED', error as Error);
	}
}

function readOnly(storage: StateStorage): StateStorage {
	return {
		path: storage.path,
		processId: storage.processId,
		directoryId: storage.directoryId,
		isRunning: (processId) => storage.isRunning(processId),
		read: () => storage.read(),
		lock: async () => true,
		claim: async () => !(await storage.isClaimed()),
		isClaimed: () => storage.isClaimed(),
		unlock: (lastWrite) => lastWrite,
		write: async () => undefined,
		setAside: async () => storage.path,
	};
}
