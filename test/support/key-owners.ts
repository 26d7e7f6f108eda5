// A simulated service for the tests of `requestByKey`: a caller without keys, and owners that record their handlers' runs.

import type { Mesh, MeshError, Message } from '../../src/mesh/index.ts';
import { type NodeOptions, type NodeProcess, runCluster, type TestCluster } from '../../src/testing/index.ts';
import { converged } from './simulated.ts';

export const KEY = 'user:42';
/** Longer than the detection of a death, so that a timeout cannot explain a result. */
export const PATIENT = { timeoutMs: 120_000 } as const;

export const never = (): Promise<never> => new Promise(() => undefined);

export interface Setting {
	/** Default 4. */
	readonly size?: number;
	readonly options?: Omit<NodeOptions, 'name'>;
	/** The handler of `get` on each owner. Default: it replies with the data after `workMs`. */
	readonly handler?: (message: Message, mesh: Mesh, process: NodeProcess) => unknown;
	/** Default 20. */
	readonly workMs?: number;
}

export interface KeyOwners {
	readonly cluster: TestCluster;
	readonly caller: Mesh;
	/** The names of all owners, in the order of the route for `KEY`. They have the tag `role: 'store'`. */
	readonly route: readonly [string, string, string, ...string[]];
	/** The member of each run of the handler. */
	readonly runs: string[];
	/** The codes of all warnings. */
	readonly warnings: string[];
	startOwner(name: string): Promise<Mesh>;
	/** The number of requests for the topic that have ended on the caller. */
	attempts(topic?: string): number;
}

export function withOwners(setting: Setting, test: (service: KeyOwners) => Promise<void>): Promise<void> {
	const { size = 4, options, workMs = 20 } = setting;
	const { handler = ({ bytes }, _, { sleep }) => sleep(workMs).then(() => bytes) } = setting;
	const runs: string[] = [];
	const warnings: string[] = [];
	return runCluster({ onWarning: ({ code }) => warnings.push(code) }, async (cluster) => {
		const startOwner = (name: string): Promise<Mesh> =>
			cluster.start({ name, tags: { role: 'store' }, ...options }, (mesh, process) =>
				mesh.handle('get', (message) => {
					runs.push(name);
					return handler(message, mesh, process);
				}),
			);
		const caller = await cluster.start({ name: 'caller', weight: 0, ...options });
		for (let i = 0; i < size; i++) await startOwner(`s${i}`);
		await converged(cluster);
		await cluster.sleep(2_000);
		const route = caller.ring.owners(KEY, size) as [string, string, string];
		const attempts = (topic = 'get'): number =>
			caller.status.messages?.topics?.busiest.find((each) => each.topic === topic)?.requests ?? 0;
		await test({ cluster, caller, route, runs, warnings, startOwner, attempts });
	});
}

/** Resolves to the error of a call that must fail. */
export function errorOf(call: Promise<Message>): Promise<MeshError> {
	return call.then(
		({ from }) => Promise.reject(new Error(`${from} has replied`)),
		(error) => error,
	);
}

/** Resolves once the member rejects requests. A handler that hangs keeps it from announcing its leave. */
export async function beginLeave({ cluster, caller }: KeyOwners, name: string): Promise<void> {
	const mesh = cluster.node(name);
	mesh.handle('nap', () => cluster.sleep(100));
	mesh.handle('hang', never);
	caller.request(name, 'nap').catch(() => undefined);
	await cluster.sleep(10);
	void mesh.leave();
	caller.request(name, 'hang').catch(() => undefined);
	await cluster.sleep(150);
}
