// Takes the replicated store of the examples through planned changes and crashes, simulated or with real processes.

import { expect } from 'vitest';
import { type Random, randomBelow, seededRandom } from '../../src/base/index.ts';

/** A cluster of stores. The zone of a member is the first letter of its name. */
export interface StoreCluster {
	/** Resolves when the store is ready. Kills a running process with that name first. */
	start(name: string): Promise<void>;
	/** Resolves when the process has handed over its keys and left. */
	drain(name: string): Promise<void>;
	kill(name: string): void;
	put(name: string, key: string, value: string): Promise<void>;
	get(name: string, key: string): Promise<string | undefined>;
	shards(name: string): Promise<readonly { replicas: readonly string[]; keys: number; digest: number }[]>;
	sleep(ms: number): Promise<void>;
}

const ZONES = ['a', 'b', 'c'];
const CLIENTS = 3;
const POLL_MS = 200;
const MAX_POLLS = 450;

/** Each begins and ends with three members. A step waits only for what an orchestrator sees: readiness and exits. */
const CHANGES = {
	async 'scaling to 10 and back'(history) {
		const added = await Promise.all([...ZONES, ...ZONES, 'a'].map((zone) => history.add(zone)));
		await history.shrinkTo(added.slice(0, 3));
	},
	async 'rollout with the same names'(history) {
		for (const name of history.names) {
			await history.drain(name);
			await history.start(name);
		}
	},
	async 'rollout with new names'(history) {
		for (const name of history.names) {
			await history.add(name[0]!);
			await history.drain(name);
		}
	},
	async 'quick restart'(history) {
		for (const name of history.names) {
			history.kill(name);
			await history.sleepUpTo(1_000);
			await history.start(name);
		}
	},
	async 'lost zone'(history) {
		const added = await Promise.all(ZONES.map((zone) => history.add(zone)));
		const zone = history.pick(ZONES);
		for (const name of history.names) if (name[0] === zone) history.kill(name);
		await history.sleepUpTo(1_000);
		await history.shrinkTo([...added, await history.add(zone)]);
	},
	async 'two changes at once'(history) {
		const [crashed, drained, replaced] = history.names as [string, string, string];
		await Promise.all([history.add(replaced[0]!), history.drain(replaced)]);
		await Promise.all([history.add(crashed[0]!), history.add(drained[0]!)]);
		await Promise.all([history.drain(drained), history.sleepUpTo(300).then(() => history.kill(crashed))]);
	},
} satisfies Record<string, (history: History) => Promise<void>>;

type Change = keyof typeof CHANGES;

/** Clients read and write during each change. After it, every acknowledged write must have three copies. */
export async function runStoreHistory(
	cluster: StoreCluster,
	seed: number,
	changes = Object.keys(CHANGES) as Change[],
): Promise<void> {
	const history = new History(cluster, seed);
	for (const zone of ZONES) await history.add(zone);
	await history.withTraffic(() => cluster.sleep(500));
	for (const change of changes) {
		await history.withTraffic(() => CHANGES[change](history));
		await history.expectThreeCopies(change);
		await history.expectAllWrites();
	}
}

class History {
	readonly #cluster: StoreCluster;
	readonly #random: Random;
	/** The members that get requests. Each has a function for every request, which fails it if it is still in flight. */
	readonly #ready = new Map<string, Set<() => void>>();
	/** The values of a key count up, so a read must return at least the last acknowledged one. */
	readonly #acknowledged = new Map<string, number>();
	#writes = 0;
	#failures = 0;
	#starts = 0;

	constructor(cluster: StoreCluster, seed: number) {
		this.#cluster = cluster;
		this.#random = seededRandom(seed);
	}

	get names(): string[] {
		return [...this.#ready.keys()];
	}

	pick(items: readonly string[]): string {
		return items[randomBelow(this.#random, items.length)]!;
	}

	sleepUpTo(ms: number): Promise<void> {
		return this.#cluster.sleep(randomBelow(this.#random, ms));
	}

	add(zone: string): Promise<string> {
		return this.start(`${zone}-${++this.#starts}`);
	}

	async start(name: string): Promise<string> {
		await this.#cluster.start(name);
		this.#ready.set(name, new Set());
		return name;
	}

	async drain(name: string): Promise<void> {
		const requests = this.#ready.get(name)!;
		this.#ready.delete(name);
		await this.#cluster.drain(name);
		for (const fail of requests) fail();
	}

	async shrinkTo(kept: readonly string[]): Promise<void> {
		await Promise.all(this.names.filter((name) => !kept.includes(name)).map((name) => this.drain(name)));
	}

	kill(name: string): void {
		this.#cluster.kill(name);
		for (const fail of this.#ready.get(name)!) fail();
		this.#ready.delete(name);
	}

	async withTraffic(change: () => Promise<void>): Promise<void> {
		let isDone = false;
		const clients = Array.from({ length: CLIENTS }, () => this.#runClient(() => isDone));
		await Promise.all([...clients, change().finally(() => (isDone = true))]);
	}

	async expectAllWrites(): Promise<void> {
		for (const key of this.#acknowledged.keys()) this.#check(key, await this.#cluster.get(this.pick(this.names), key));
		expect(this.#failures, 'failed writes').toBeLessThan(0.2 * this.#writes);
	}

	/** Waits until the three members have equal copies of each shard, and know no other replica. */
	async expectThreeCopies(change: string): Promise<void> {
		const names = this.names.sort();
		expect(names).toHaveLength(3);
		for (let polls = 0; polls < MAX_POLLS; polls++) {
			const states = await Promise.all(names.map(this.#cluster.shards));
			const isPlaced = states[0]!.every(({ replicas }) => replicas.toSorted().join() === names.join());
			if (isPlaced && new Set(states.map((shards) => JSON.stringify(shards))).size === 1) return;
			await this.#cluster.sleep(POLL_MS);
		}
		throw new Error(`after the ${change}, the shards of ${names} differ`);
	}

	/** Creates keys, and reads each before it overwrites it, so that no later write hides a loss. */
	async #runClient(isDone: () => boolean): Promise<void> {
		const keys: string[] = [];
		while (!isDone()) {
			const value = ++this.#writes;
			if (keys.length === 0 || value % 2 === 0) keys.push(`user:${value}`);
			const key = this.pick(keys);
			const read = await this.#request((name) => this.#cluster.get(name, key));
			if (read) this.#check(key, read.result);
			const mayWrite = read || !this.#acknowledged.has(key);
			const text = `${value}`.padStart(6, '0');
			if (mayWrite && (await this.#request((name) => this.#cluster.put(name, key, text))))
				this.#acknowledged.set(key, value);
			else this.#failures++;
			await this.sleepUpTo(200);
		}
	}

	#check(key: string, value: string | undefined): void {
		expect(Number(value ?? 0), key).toBeGreaterThanOrEqual(this.#acknowledged.get(key) ?? 0);
	}

	/** Resolves to undefined if the request fails, or its member ends. */
	#request<T>(send: (name: string) => Promise<T>): Promise<{ result: T } | undefined> {
		const name = this.pick(this.names);
		return new Promise((resolve) => {
			const fail = (): void => resolve(undefined);
			this.#ready.get(name)!.add(fail);
			send(name).then((result) => resolve({ result }), fail);
		});
	}
}
