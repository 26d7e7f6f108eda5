// A simulated cluster that records job runs and warnings.

import type { Mesh } from '../../src/mesh/index.ts';
import { type NodeOptions, runCluster, type TestCluster } from '../../src/testing/index.ts';

interface JobTest {
	readonly cluster: TestCluster;
	/** Such as `a starts`, `a aborts` and `a ends`. */
	readonly log: string[];
	/** Node, code and message. */
	readonly warnings: string[];
	/** Starts nodes, and waits until all nodes are ready and know each other. */
	start<const Names extends readonly string[]>(
		names: Names,
		options?: Omit<NodeOptions, 'name'>,
	): Promise<{ [I in keyof Names]: Mesh }>;
	/** A job that runs until it is aborted, and then for `endsMs` more. */
	work(label: string, endsMs?: number): (signal: AbortSignal) => Promise<void>;
}

export function withJobs(test: (parts: JobTest) => Promise<void>): Promise<void> {
	const log: string[] = [];
	const warnings: string[] = [];
	return runCluster(
		{ onWarning: ({ node, code, message }) => warnings.push(`${node} ${code} ${message}`) },
		(cluster) =>
			test({
				cluster,
				log,
				warnings,
				async start(names, options) {
					for (const name of names) await cluster.start({ ...options, name });
					await Promise.all(cluster.nodes.map((mesh) => mesh.ready({ members: cluster.nodes.length })));
					return names.map((name) => cluster.node(name)) as never;
				},
				work:
					(label, endsMs = 0) =>
					async (signal) => {
						log.push(`${label} starts`);
						await new Promise((resolve) => signal.addEventListener('abort', resolve));
						log.push(`${label} aborts`);
						await cluster.sleep(endsMs);
						log.push(`${label} ends`);
					},
			}),
	);
}

/** The first key that the node owns. */
export function keyOf(mesh: Mesh): string {
	for (let i = 0; ; i++) if (mesh.ring.owner(`job-${i}`) === mesh.name) return `job-${i}`;
}
