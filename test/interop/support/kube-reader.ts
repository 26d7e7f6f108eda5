// Records the results of a discovery provider until the test ends.

import { expect, onTestFinished } from 'vitest';
import { formatAddress } from '../../../src/base/index.ts';
import {
	createKubernetesDiscovery,
	type Discovery,
	type KubernetesDiscoveryOptions,
} from '../../../src/discovery/index.ts';

const SOON = { timeout: 30_000, interval: 20 };

export interface Reader {
	readonly discovery: Discovery;
	/** Every address list yielded, as text. */
	readonly lists: readonly string[];
	/** Waits until the newest list is this one. */
	waitForList(list: string): Promise<void>;
	/** Waits until the provider has this problem; returns its text. */
	waitForProblem(code: string): Promise<string>;
	/** Waits until there is no problem. */
	waitUntilHealthy(): Promise<void>;
	stop(): Promise<void>;
}

/** Starts a provider that discovers pods with the test label, on port 7946. */
export function readDiscovery(options: Partial<KubernetesDiscoveryOptions>, family?: 4 | 6): Reader {
	const labelSelector = 'app.kubernetes.io/name=longbow';
	const discovery = createKubernetesDiscovery({ labelSelector, defaultPort: 7946, ...options });
	const abort = new AbortController();
	const lists: string[] = [];
	const done = (async () => {
		for await (const list of discovery.watch(abort.signal, family)) lists.push(list.map(formatAddress).join(' '));
	})();
	const stop = (): Promise<void> => {
		abort.abort();
		return done;
	};
	onTestFinished(stop);
	const problem = (): string | undefined => discovery.health.problem?.code;
	return {
		discovery,
		lists,
		stop,
		waitForList: (list) => expect.poll(() => lists.at(-1) ?? discovery.health.problem, SOON).toBe(list),
		waitUntilHealthy: () => expect.poll(() => discovery.health.problem, SOON).toBeUndefined(),
		waitForProblem: async (code) => {
			await expect.poll(problem, SOON).toBe(code);
			return discovery.health.problem?.text ?? '';
		},
	};
}
