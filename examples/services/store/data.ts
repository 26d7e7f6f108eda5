// The data of one member, in a fixed number of shards. The ring places shards, so a change costs no time per key.

import { xxHash32 } from 'longbow-mesh/swim';

export const COPIES = 3;
/** Reads and writes need this many replicas, so each read meets one that has the latest write. */
export const QUORUM = 2;

export type Entry = { readonly key: string; readonly value: string; readonly version: number };
/** Where the sender of a request believes that a shard belongs. */
export type View = { readonly id: number; readonly replicas: readonly string[] };
/** A parameter, so that tests can pass simulated time. */
export type Sleep = (ms: number) => Promise<unknown>;

const hash = (text: string): number => xxHash32(Buffer.from(text));
const hashOf = ({ key, value, version }: Entry): number => hash(`${version} ${key.length} ${key}${value}`);

/** Concurrent writes can have the same version. Their values then decide, so that all members keep the same one. */
export function isNewer(entry: Entry, other: Entry | undefined): boolean {
	if (!other) return true;
	return entry.version === other.version ? entry.value > other.value : entry.version > other.version;
}

export class Shard {
	readonly id: number;
	readonly entries = new Map<string, Entry>();
	/** A checksum of the entries, with which members compare their copies without sending them. */
	digest = 0;
	/** The digests of other copies that have been merged into this one. */
	readonly merged = new Set<number>();
	replicas: readonly string[] = [];

	constructor(id: number) {
		this.id = id;
	}

	get view(): View {
		return { id: this.id, replicas: this.replicas };
	}

	/** Keeps the newer entry of a key, so entries can arrive twice and in any order. */
	merge(entry: Entry): void {
		const known = this.entries.get(entry.key);
		if (!isNewer(entry, known)) return;
		this.entries.set(entry.key, entry);
		this.digest ^= hashOf(entry) ^ (known ? hashOf(known) : 0);
	}

	/** Whether a copy with this digest would add nothing. */
	includes(digest: number): boolean {
		return digest === 0 || digest === this.digest || this.merged.has(digest);
	}

	clear(): void {
		this.entries.clear();
		this.merged.clear();
		this.digest = 0;
	}
}

export class Data {
	readonly shards: readonly Shard[];

	constructor(shardCount: number) {
		this.shards = Array.from({ length: shardCount }, (_, id) => new Shard(id));
	}

	/** The number of keys on this member. */
	get size(): number {
		return this.shards.reduce((sum, { entries }) => sum + entries.size, 0);
	}

	shardOf(key: string): Shard {
		return this.shards[hash(key) % this.shards.length] as Shard;
	}

	/** Rejects a sender with another view, which could otherwise write to a shard that has already moved. */
	shardIfAgreed({ id, replicas }: View): Shard | undefined {
		const shard = this.shards[id];
		return shard?.replicas.join() === replicas.join() ? shard : undefined;
	}
}
