// Takes the replicated store of the examples through planned changes and crashes, simulated or with real processes.

import { expect } from 'vitest';
import { randomBelow, seededRandom } from '../../src/swim/index.ts';

/** A cluster of stores. The zone of a member is the first letter of its name. */
export interface StoreCluster {
	/** Resolves when the process is ready. Kills a running process with that name first. */
	start(name: string): Promise<void>;
	/** Resolves when the process has handed over its keys and left. */
	drain(name: string): Promise<void>;
	kill(name: string): void;
	put(name: string, key: string, value: string): Promise<void>;
	get(name: string, key: string): Promise<string | undefined>;
	state(name: string): Promise<{ readonly members: number; readonly keys: readonly string[] }>;
	sleep(ms: number): Promise<void>;
}

const POLL_MS = 100;
const MAX_POLLS = 900;

/** Writes during every change. After each, all acknowledged keys must again have three replicas in all zones. */
export async function runStoreHistory(cluster: StoreCluster, seed: number, initial: readonly string[]): Promise<void> {
	const random = seededRandom(seed);
	const pick = (items: readonly string[]): string => items[randomBelow(random, items.length)]!;
	let names = initial;
	const acknowledged: string[] = [];
	let writes = 0;
	const write = async (through: string): Promise<void> => {
		const key = `user:${writes++}`;
		await cluster.put(through, key, `value of ${key}`);
		acknowledged.push(key);
	};
	const change = async (targets: readonly string[], action: (name: string) => unknown): Promise<void> => {
		const others = names.filter((name) => !targets.includes(name));
		const writing = [0, 2, 10, 50, 200, 400].map(async (maxMs) => {
			await cluster.sleep(randomBelow(random, maxMs + 1));
			await write(pick(others));
		});
		await Promise.all([Promise.allSettled(writing), ...targets.map(action)]);
		await refilled(cluster, names, acknowledged);
	};

	for (const name of names) await cluster.start(name);
	await refilled(cluster, names, []);
	await Promise.all(Array.from({ length: 30 }, () => write(pick(names))));

	const added = [`${pick(['a', 'b'])}-9`, 'c-9'];
	names = [...names, ...added];
	await change(added, cluster.start);
	const removed = added.map(([zone]) => pick(initial.filter((name) => name[0] === zone)));
	names = names.filter((name) => !removed.includes(name));
	await change(removed, cluster.drain);
	for (const name of names) await change([name], () => cluster.drain(name).then(() => cluster.start(name)));
	for (const name of names) await change([name], cluster.start);
	const [zone] = pick(names.filter(([letter]) => names.filter((name) => name[0] !== letter).length >= 3));
	const lost = names.filter((name) => name[0] === zone);
	names = names.filter((name) => !lost.includes(name));
	await change(lost, cluster.kill);

	for (const key of acknowledged) expect(await cluster.get(pick(names), key)).toBe(`value of ${key}`);
	expect(acknowledged.length).toBeGreaterThan(0.8 * writes);
}

async function refilled(cluster: StoreCluster, names: readonly string[], keys: readonly string[]): Promise<void> {
	const zones = (members: readonly string[]): number => new Set(members.map(([zone]) => zone)).size;
	for (let polls = 0; ; polls++) {
		const states = await Promise.all(names.map(cluster.state));
		const problems = names.filter((_, i) => states[i]!.members !== names.length).map((name) => `the view of ${name}`);
		for (const key of keys) {
			const holders = names.filter((_, i) => states[i]!.keys.includes(key));
			if (holders.length !== 3 || zones(holders) !== zones(names)) problems.push(`${key} on [${holders}]`);
		}
		if (problems.length === 0) return;
		if (polls === MAX_POLLS) throw new Error(`not refilled among ${names}: ${problems.slice(0, 5).join('; ')}`);
		await cluster.sleep(POLL_MS);
	}
}
