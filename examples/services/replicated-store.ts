// An in-memory key-value store with three replicas in three zones. Used by ../replicated-store.ts.

import type { Group, Member, Mesh } from 'longbow-mesh';

/** The write with the latest `time`, in microseconds, wins. */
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
		const write = (after: number): Promise<Entry[]> => {
			this.#time = Math.max(Date.now() * 1_000, this.#time + 1, after + 1);
			return this.#request(2, key, 'store.put', { key, value, time: this.#time });
		};
		// An earlier write can have a later time, because clocks differ. The replicas then return it.
		const [newer] = await write(0);
		if (newer) await write(newer.time);
	}

	async get(key: string): Promise<string | undefined> {
		const found = await this.#request(2, key, 'store.get', key);
		if (found.length >= 2) return found[0]?.value;
		// New replicas may not have it yet. A former one keeps it until they have, so the replicas are asked last.
		const { members } = this.#group;
		const [everywhere, replies] = await this.#query(members, 'store.get', key);
		const [newest] = [...found, ...everywhere, ...(await this.#request(2, key, 'store.get', key))].sort(newestFirst);
		if (!newest && replies < members.length) throw new Error(`${key}: a member that may have it did not reply`);
		return newest?.value;
	}

	/** Refills replicas until this member has weight 0 and has handed over all keys. Then leaves. */
	async run(sleep: Sleep): Promise<void> {
		const hasWork = (): boolean => this.#mesh.self.tags.w !== '0' || this.entries.size > 0;
		while (hasWork() && this.#mesh.self.state !== 'left') {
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

	/** Returns the stored entry if that is newer. */
	#merge(entry: Entry): Entry | undefined {
		const known = this.entries.get(entry.key);
		const isNewer = !known || newestFirst(entry, known) < 0;
		if (isNewer) this.entries.set(entry.key, entry);
		// The sender may have missed a replica, or have another view.
		if (isNewer || !this.#isReplica(this.#mesh.name, entry.key)) this.#pending.add(entry.key);
		return known && newestFirst(known, entry) < 0 ? known : undefined;
	}

	#mark(isAffected: (key: string) => boolean): void {
		for (const key of this.entries.keys()) if (isAffected(key)) this.#pending.add(key);
	}

	#isReplica(name: string, key: string): boolean {
		return this.#group.ring.owners(key, 3).includes(name);
	}

	async #request(needed: number, key: string, topic: string, data: unknown): Promise<Entry[]> {
		const [entries, replies] = await this.#query(this.#group.replicas(key, 3), topic, data);
		if (replies < needed) throw new Error(`${key}: ${replies} replicas replied, ${needed} are needed`);
		return entries;
	}

	/** The returned entries, the newest first, and the number of replies. */
	async #query(to: readonly Member[], topic: string, data: unknown): Promise<[Entry[], number]> {
		const results = await this.#mesh.query(topic, data, { to, timeoutMs: 1_000 });
		const replies = results.filter((result) => result.status === 'fulfilled');
		return [
			replies.flatMap(({ value }) => (value.json() as Entry | undefined) ?? []).sort(newestFirst),
			replies.length,
		];
	}
}
