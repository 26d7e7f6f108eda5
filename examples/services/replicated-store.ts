// An in-memory key-value store with three replicas in three zones. Used by ../replicated-store.ts.

import type { Group, Mesh } from 'longbow-mesh';

/** The write with the latest `time` wins, so the clocks of writers must be close. */
type Entry = { readonly key: string; readonly value: string; readonly time: number };
type Sleep = (ms: number) => Promise<unknown>;

const newestFirst = (a: Entry, b: Entry): number => b.time - a.time || +(b.value > a.value) - +(b.value < a.value);

export class ReplicatedStore {
	readonly entries = new Map<string, Entry>();
	/** Keys that one of their replicas may lack. */
	readonly #pending = new Set<string>();
	readonly #mesh: Mesh;
	readonly #group: Group;
	#time = 0;

	constructor(mesh: Mesh) {
		this.#mesh = mesh;
		this.#group = mesh.group({ role: 'store' }, { spread: 'zone' });
		mesh.handle('store.get', (message) => this.entries.get(message.text()));
		mesh.handle('store.put', (message) => this.#merge(message.json() as Entry));
		this.#group.on('rebalance', (ring, before) => {
			this.#mark((key) => ring.owners(key, 3).join() !== before.owners(key, 3).join());
		});
		// A quick restart changes no ring, but the new process is empty.
		mesh.on('restart', ({ name }) => this.#mark((key) => this.#isReplica(name, key)));
	}

	/** Resolves if at least two replicas have the value. */
	async put(key: string, value: string): Promise<void> {
		this.#time = Math.max(Date.now(), this.#time + 1);
		await this.#request(2, key, 'store.put', { key, value, time: this.#time });
	}

	async get(key: string): Promise<string | undefined> {
		return (await this.#request(2, key, 'store.get', key)).sort(newestFirst)[0]?.value;
	}

	/** Refills replicas until this member has weight 0 and has handed over all keys. Then leaves. */
	async run(sleep: Sleep): Promise<void> {
		while (this.#mesh.self.tags.w !== '0' || this.entries.size > 0) {
			await Promise.all([...this.#pending].slice(0, 200).map((key) => this.#refill(key)));
			await sleep(100);
		}
		await this.#mesh.leave();
	}

	async #refill(key: string): Promise<void> {
		this.#pending.delete(key);
		await this.#request(3, key, 'store.put', this.entries.get(key)).catch(() => this.#pending.add(key));
		if (!this.#pending.has(key) && !this.#isReplica(this.#mesh.name, key)) this.entries.delete(key);
	}

	#merge(entry: Entry): void {
		const known = this.entries.get(entry.key);
		const isNewer = !known || newestFirst(entry, known) < 0;
		if (isNewer) this.entries.set(entry.key, entry);
		// The sender may have missed a replica, or have another view.
		if (isNewer || !this.#isReplica(this.#mesh.name, entry.key)) this.#pending.add(entry.key);
	}

	#mark(isAffected: (key: string) => boolean): void {
		for (const key of this.entries.keys()) if (isAffected(key)) this.#pending.add(key);
	}

	#isReplica(name: string, key: string): boolean {
		return this.#group.ring.owners(key, 3).includes(name);
	}

	async #request(needed: number, key: string, topic: string, data: unknown): Promise<Entry[]> {
		const results = await this.#mesh.query(topic, data, { to: this.#group.replicas(key, 3), timeoutMs: 1_000 });
		const replies = results.filter((result) => result.status === 'fulfilled');
		if (replies.length < needed) throw new Error(`${key}: ${replies.length} replicas replied, ${needed} are needed`);
		return replies.flatMap(({ value }) => (value.json() as Entry | undefined) ?? []);
	}
}
