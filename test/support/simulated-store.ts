// Runs examples/longbow-store.ts on a node of a simulated cluster, with calls in place of HTTP connections.

import { Readable } from 'node:stream';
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
}

/** The status of a response, and its body if it has one, as in `200 hello`. */
type Response = string;

type RequestListener = (
	request: Readable,
	response: { writeHead(status: number): { end(body?: string): void } },
) => void;

export interface SimulatedStore extends Variables {
	readonly log: readonly string[];
	get(key: string): Promise<Response>;
	put(key: string, value: string): Promise<Response>;
	/** Stops the store as SIGTERM does, and resolves to its exit code. */
	stop(): Promise<number>;
}

const BODY = transformSync(read('examples/longbow-store.ts'), { loader: 'ts' })
	.code.replace(/^import [^;]*;/gm, '')
	.replace('await runService(', 'expose({ entries, ownerOf }); $&');

export async function startSimulatedStore(
	cluster: TestCluster,
	name: string,
	clockOffsetMs = 0,
): Promise<SimulatedStore> {
	const stopping = new AbortController();
	const log: string[] = [];
	const print = (line: string) => log.push(line);
	let sleep: (ms: number) => Promise<unknown>;
	let listener: RequestListener;
	let variables: Variables | undefined;
	// These replace the imports and globals of the program.
	const scope = {
		createHashRing,
		weightOf,
		startAgent: (options: Pick<MeshOptions, 'events'>) =>
			cluster.start({ ...options, name, clockOffsetMs }, (_, context) => {
				sleep = context.sleep;
			}),
		runService: (mesh: Mesh, { listen: _, ...options }: ServiceOptions) =>
			runService(mesh, { ...options, drainMs: 5_000, signal: stopping.signal }),
		createServer: (given: RequestListener) => (listener = given),
		Date: { now: () => Date.UTC(2026, 0) + Math.floor(cluster.now) + clockOffsetMs },
		setTimeout: (ms: number) => sleep(ms),
		console: { warn: print, error: print },
		process: { env: {}, exitCode: 0 },
		expose: (exposed: Variables) => (variables = exposed),
	};
	const program = new Function(...Object.keys(scope), `return (async () => { ${BODY} })()`);
	const ended: Promise<void> = program(...Object.values(scope));
	await cluster.until(() => variables !== undefined && cluster.node(name).readiness.ready);
	const call = (method: string, key: string, value = '') =>
		new Promise<Response>((resolve) => {
			const request = Object.assign(Readable.from([value]), { method, url: `/keys/${key}` });
			listener(request, { writeHead: (status) => ({ end: (body = '') => resolve(`${status} ${body}`.trim()) }) });
		});
	return {
		...variables!,
		log,
		get: (key) => call('GET', key),
		put: (key, value) => call('PUT', key, value),
		async stop() {
			stopping.abort();
			await ended;
			return scope.process.exitCode;
		},
	};
}
