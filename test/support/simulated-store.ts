// Runs examples/longbow-store.ts on a node of a simulated cluster, without its HTTP server.

import { transformSync } from 'esbuild';
import {
	createHashRing,
	type Mesh,
	type MeshOptions,
	runService,
	type ServiceOptions,
	weightOf,
} from '../../src/exports/mesh.ts';
import type { TestCluster } from '../../src/testing/index.ts';
import { read } from './manual.ts';

interface Entry {
	readonly key: string;
	readonly value: string;
	readonly writtenAt: number;
}

/** The variables of the program that tests use. */
interface Variables {
	readonly entries: Map<string, Entry>;
	ownerOf(key: string): string;
	get(key: string): Promise<Entry | undefined>;
}

export interface SimulatedStore extends Variables {
	readonly log: readonly string[];
	/** Stops the store as SIGTERM does, and resolves to its exit code. */
	stop(): Promise<number>;
}

const BODY = transformSync(read('examples/longbow-store.ts'), { loader: 'ts' })
	.code.replace(/^import .*/gm, '')
	.replace('await runService(', 'expose({ entries, ownerOf, get }); $&');

export async function startSimulatedStore(cluster: TestCluster, name: string): Promise<SimulatedStore> {
	const stopping = new AbortController();
	const log: string[] = [];
	const print = (line: string) => log.push(line);
	let sleep: (ms: number) => Promise<unknown>;
	let variables: Variables | undefined;
	// These replace the imports and globals of the program.
	const scope = {
		createHashRing,
		weightOf,
		startAgent: (options: Pick<MeshOptions, 'events'>) =>
			cluster.start({ ...options, name }, (_, context) => {
				sleep = context.sleep;
			}),
		runService: (mesh: Mesh, { listen: _, ...options }: ServiceOptions) =>
			runService(mesh, { ...options, drainMs: 5_000, signal: stopping.signal }),
		createServer: () => undefined,
		setTimeout: (ms: number) => sleep(ms),
		console: { warn: print, error: print },
		process: { env: {}, exitCode: 0 },
		expose: (exposed: Variables) => (variables = exposed),
	};
	const program = new Function(...Object.keys(scope), `return (async () => { ${BODY} })()`);
	const ended: Promise<void> = program(...Object.values(scope));
	await cluster.until(() => variables !== undefined && cluster.node(name).readiness.ready);
	return {
		...variables!,
		log,
		async stop() {
			stopping.abort();
			await ended;
			return scope.process.exitCode;
		},
	};
}
