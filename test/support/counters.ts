// Starts simulated processes with counters, and reads their counts.

import { type Counters, createCounters } from '../../src/rate-limit/index.ts';
import type { RateLimitStatus } from '../../src/status/index.ts';
import type { NodeOptions, TestCluster } from '../../src/testing/index.ts';

export const MINUTE_MS = 60_000;
/** Enough that each member is the first holder of some. */
export const KEYS: readonly string[] = Array.from({ length: 60 }, (_, i) => `user:${i}`);

/** Resolves when all processes count keys, unless `settleMs` is too short for that. */
export async function startCounters<const Names extends readonly string[]>(
	cluster: TestCluster,
	names: Names,
	options: Omit<NodeOptions, 'name'> = {},
	settleMs = 1_500,
): Promise<{ [At in keyof Names]: Counters }> {
	const all: Counters[] = [];
	for (const name of names) all.push(createCounters(await cluster.start({ ...options, name }), 'login'));
	await Promise.all(names.map((name) => cluster.node(name).ready()));
	await cluster.sleep(settleMs);
	return all as { [At in keyof Names]: Counters };
}

export function countsOf(counters: Counters, keys: readonly string[] = KEYS): Promise<number[]> {
	return Promise.all(keys.map(async (key) => (await counters.get(key)).count));
}

/** Resolves to the new counts. The window is a minute. */
export function addToEach(counters: Counters, amount: number, keys: readonly string[] = KEYS): Promise<number[]> {
	return Promise.all(keys.map(async (key) => (await counters.add(key, amount, MINUTE_MS)).count));
}

/** The same count for all keys. */
export function each(count: number, keys: readonly string[] = KEYS): number[] {
	return keys.map(() => count);
}

export function statusOf(cluster: TestCluster, name: string): RateLimitStatus {
	return cluster.node(name).status.rateLimits![0]!;
}

/** Resolves to the simulated time that the work takes from now on. */
export async function timed(cluster: TestCluster, work: Promise<unknown>): Promise<number> {
	const startedAt = cluster.now;
	await work;
	return cluster.now - startedAt;
}

/** Lets the process read some keys ten times a second, as its other clients would. Returns a function that ends this. */
export function keepChecking(cluster: TestCluster, name: string): () => void {
	const counters = createCounters(cluster.node(name), 'login');
	let isChecking = true;
	const check = async (): Promise<void> => {
		for (; isChecking; await cluster.sleep(100)) void countsOf(counters, KEYS.slice(0, 10));
	};
	void check();
	return () => {
		isChecking = false;
	};
}
