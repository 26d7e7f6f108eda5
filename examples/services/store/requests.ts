// The reads and writes of an in-memory store with three copies in three zones. Used by ../../replicated-store.ts.

import type { Group, Mesh } from 'longbow-mesh';
import { Data, type Entry, isNewer, QUORUM, type Sleep, type View } from './data.ts';
import { HandOver } from './hand-over.ts';

type ReadReply = { readonly entry: Entry | undefined; readonly isFilled: boolean };

/** Views differ for a moment after each change, so a request is repeated after these pauses. */
const PAUSES_MS = [20, 50, 100, 200, 400, 800];
const TIMEOUT_MS = 1_000;

export class ReplicatedStore {
	readonly data: Data;
	readonly handOver: HandOver;
	readonly #mesh: Mesh;
	readonly #group: Group;
	readonly #sleep: Sleep;

	/** All members need the same `shardCount`. A shard travels in one message, so it must stay below 8 MiB. */
	constructor(mesh: Mesh, sleep: Sleep, shardCount = 256) {
		this.#mesh = mesh;
		this.#group = mesh.group({ role: 'store' }, { spread: 'zone' });
		this.#sleep = sleep;
		this.data = new Data(shardCount);
		this.handOver = new HandOver(mesh, this.#group, this.data, sleep);
		mesh.handle('store.read', (message): ReadReply => {
			const { view, key } = message.json() as { view: View; key: string };
			const shard = this.data.shardIfAgreed(view);
			const isFilled = shard !== undefined && this.handOver.isFilled(shard);
			return { entry: this.data.shardOf(key).entries.get(key), isFilled };
		});
		mesh.handle('store.write', (message): boolean => {
			const { view, entry } = message.json() as { view: View; entry: Entry };
			const shard = this.data.shardIfAgreed(view);
			shard?.merge(entry);
			return shard !== undefined;
		});
	}

	async get(key: string): Promise<string | undefined> {
		return (await this.#retry(() => this.#read(key)))?.value;
	}

	/** Resolves when at least two replicas have the value. A write that rejects can still take effect. */
	async put(key: string, value: string): Promise<void> {
		const latest = await this.#retry(() => this.#read(key));
		await this.#retry(() => this.#write({ key, value, version: (latest?.version ?? 0) + 1 }));
	}

	async #read(key: string): Promise<Entry | undefined> {
		if (!this.handOver.wasFilled) throw new Error(`${key}: ${this.#mesh.name} is not ready yet`);
		const shard = this.data.shardOf(key);
		const ask = async (to: readonly string[], needed: number): Promise<ReadReply[]> => {
			const replies = await this.#query<ReadReply>(to, 'store.read', { view: shard.view, key });
			if (replies.length < needed) throw new Error(`${key}: ${replies.length} members replied, ${needed} are needed`);
			return replies;
		};
		const replies = await ask(shard.replicas, QUORUM);
		if (replies.filter(({ isFilled }) => isFilled).length < QUORUM) {
			// The shard is moving, so any two members can have the entry. It moves to the replicas, so they are asked last.
			const all = this.#group.members.map(({ name }) => name);
			replies.push(...(await ask(all, all.length - 1)), ...(await ask(shard.replicas, QUORUM)));
		}
		let latest: Entry | undefined;
		for (const { entry } of replies) if (entry && isNewer(entry, latest)) latest = entry;
		return latest;
	}

	async #write(entry: Entry): Promise<void> {
		const shard = this.data.shardOf(entry.key);
		const { view } = shard;
		const stored = (await this.#query<boolean>(view.replicas, 'store.write', { view, entry })).filter(Boolean).length;
		if (stored < view.replicas.length) {
			// This member keeps the entry for the replicas that have missed it.
			shard.merge(entry);
			this.handOver.scheduleOffer(shard);
		}
		if (stored < QUORUM) throw new Error(`${entry.key}: ${stored} replicas stored it, ${QUORUM} are needed`);
	}

	/** The replies that arrive in time. */
	async #query<Reply>(to: readonly string[], topic: string, data: unknown): Promise<Reply[]> {
		const results = await this.#mesh.query(topic, data, { to, timeoutMs: TIMEOUT_MS });
		return results.filter((result) => result.status === 'fulfilled').map(({ value }) => value.json() as Reply);
	}

	async #retry<T>(attempt: () => Promise<T>): Promise<T> {
		for (const ms of PAUSES_MS) {
			try {
				return await attempt();
			} catch {
				await this.#sleep(ms);
			}
		}
		return attempt();
	}
}
