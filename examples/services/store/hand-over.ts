// Moves shards. After each change, a replica pulls the copies of the other members, and they offer theirs to it.
//
// Pull, from a replica to each other member:
//   store.digests  asks for the checksums of that member's copies
//   store.copy     fetches one copy whose checksum is new
// Offer, from a member that has a copy to each replica:
//   store.offer    sends the checksums. The reply for each is `stored`, or `will-pull`, after which the replica pulls
//
// Each request names the replicas that its sender expects. A member with another ring rejects it, and the sender repeats
// it in the next round. A member that is no longer a replica deletes its copy when all replicas have replied `stored`.

import type { Group, Mesh } from 'longbow-mesh';
import { COPIES, type Data, type Entry, QUORUM, type Shard, type Sleep, type View } from './data.ts';

type Offer = View & { readonly digest: number };
type OfferReply = 'stored' | 'will-pull' | 'rejected';
type Copy = { readonly digest: number; readonly entries: readonly Entry[] };
/** The members that each shard waits for. New work replaces the set, so that a late reply cannot mark it as done. */
type Tasks = Map<Shard, Set<string>>;

const ROUND_MS = 100;

export class HandOver {
	/** Whether this member has had all its shards once. Until then, it may not even know the members that have them. */
	wasFilled = false;
	readonly #mesh: Mesh;
	readonly #group: Group;
	readonly #data: Data;
	readonly #sleep: Sleep;
	readonly #pullFrom: Tasks = new Map();
	readonly #offerTo: Tasks = new Map();
	#hasJoined = false;

	constructor(mesh: Mesh, group: Group, data: Data, sleep: Sleep) {
		this.#mesh = mesh;
		this.#group = group;
		this.#data = data;
		this.#sleep = sleep;
		mesh.handle('store.digests', (message) =>
			(message.json() as View[]).map((view) => data.shardIfAgreed(view)?.digest ?? 'rejected'),
		);
		mesh.handle('store.copy', (message): Copy | undefined => {
			const shard = data.shardIfAgreed(message.json() as View);
			return shard && { digest: shard.digest, entries: [...shard.entries.values()] };
		});
		mesh.handle('store.offer', (message) =>
			(message.json() as Offer[]).map((offer) => this.#answer(offer, message.from as string)),
		);
		group.on('rebalance', () => this.#plan());
		// Copies can differ although this ring has not changed: after a quick restart, or if this member was declared dead.
		mesh.on('missed', () => this.#plan());
		this.#plan();
	}

	/** For the readiness probe: a rollout must not stop the next member before this one has its shards. */
	get isReady(): boolean {
		return this.wasFilled && this.#mesh.readiness.ready;
	}

	/** Whether this member has nothing left to pull for a shard. */
	isFilled(shard: Shard): boolean {
		return this.#hasJoined && !this.#pullFrom.get(shard)?.size;
	}

	/** Keeps this member's copy of a shard until all replicas have it. */
	scheduleOffer(shard: Shard): void {
		this.#offerTo.set(shard, this.#others(shard.replicas));
	}

	/** Moves shards until the node has left. */
	async run(): Promise<void> {
		await this.#mesh.ready().catch((error) => {
			if (this.#mesh.readiness.ready) throw error; // otherwise the node has stopped first
		});
		this.#hasJoined = true;
		while (this.#mesh.self.state !== 'left') {
			for (const { name, state } of this.#group.members) {
				if (state !== 'alive') continue;
				// The tasks of a failed request remain for the next round.
				await Promise.allSettled([this.#pull(name), this.#offer(name)]);
			}
			this.#deleteHandedOver();
			this.wasFilled ||= this.#data.shards.every((shard) => this.isFilled(shard));
			await this.#sleep(ROUND_MS);
		}
	}

	/** Call it after `mesh.drain()`. Resolves when all shards are handed over, or rejects with what is left. */
	async finish(deadline: AbortSignal): Promise<void> {
		while (this.#data.size > 0 && !deadline.aborted) await this.#sleep(ROUND_MS);
		const left = this.#data.shards.filter(({ entries }) => entries.size > 0);
		if (left.length === 0) return;
		const what = `${this.#data.size} keys in ${left.length} shards`;
		throw new Error(`${this.#mesh.name} did not hand over ${what}; it needs ${QUORUM} other members, and enough time`);
	}

	/** Only notes what to do, because a listener blocks the process. */
	#plan(): void {
		const { ring, members } = this.#group;
		// After several changes in a row, any member can have a copy.
		const holders = members.map(({ name }) => name).filter((name) => ring.has(name));
		for (const shard of this.#data.shards) {
			shard.replicas = ring.owners(shard.id, COPIES);
			shard.merged.clear();
			this.#pullFrom.set(shard, this.#others(this.#isReplica(shard) ? holders : []));
			if (shard.entries.size > 0) this.scheduleOffer(shard);
		}
	}

	/** Fetches the copies that differ, one at a time, so that no turn of the event loop is long. */
	async #pull(from: string): Promise<void> {
		const tasks = tasksFor(from, this.#pullFrom);
		if (tasks.length === 0) return;
		const views = tasks.map(({ shard }) => shard.view);
		const digests = await this.#request<(number | 'rejected')[]>(from, 'store.digests', views);
		const different = [];
		for (const [i, task] of tasks.entries()) {
			const digest = digests[i];
			if (typeof digest !== 'number') continue;
			if (task.shard.includes(digest)) task.done();
			else different.push(task);
		}
		for (const { shard, done } of different) {
			const copy = await this.#request<Copy | undefined>(from, 'store.copy', shard.view);
			if (!copy || !this.#isReplica(shard)) return; // the ring has changed
			for (const entry of copy.entries) shard.merge(entry);
			shard.merged.add(copy.digest);
			done();
		}
	}

	async #offer(to: string): Promise<void> {
		const tasks = tasksFor(to, this.#offerTo);
		if (tasks.length === 0) return;
		const offers = tasks.map(({ shard }): Offer => ({ ...shard.view, digest: shard.digest }));
		const replies = await this.#request<OfferReply[]>(to, 'store.offer', offers);
		for (const [i, { shard, done }] of tasks.entries()) {
			// A member that will delete its copy repeats the offer until the copy has arrived.
			if (replies[i] === 'stored' || (replies[i] === 'will-pull' && this.#isReplica(shard))) done();
		}
	}

	#answer(offer: Offer, from: string): OfferReply {
		const shard = this.#data.shardIfAgreed(offer);
		if (!shard || !this.#group.ring.has(from)) return 'rejected';
		if (shard.includes(offer.digest)) return 'stored';
		this.#pullFrom.set(shard, new Set(this.#pullFrom.get(shard)).add(from));
		return 'will-pull';
	}

	/** Deletes a shard only after all its replicas have stored this member's copy. */
	#deleteHandedOver(): void {
		for (const [shard, waiting] of this.#offerTo) {
			if (waiting.size > 0 || shard.replicas.length < QUORUM) continue;
			if (!this.#isReplica(shard)) shard.clear();
			this.#offerTo.delete(shard);
		}
	}

	#isReplica(shard: Shard): boolean {
		return shard.replicas.includes(this.#mesh.name);
	}

	#others(names: readonly string[]): Set<string> {
		return new Set(names.filter((name) => name !== this.#mesh.name));
	}

	async #request<Reply>(to: string, topic: string, data: unknown): Promise<Reply> {
		return (await this.#mesh.request(to, topic, data)).json() as Reply;
	}
}

function tasksFor(member: string, tasks: Tasks): { shard: Shard; done(): void }[] {
	const found = [];
	for (const [shard, waiting] of tasks) {
		if (waiting.has(member)) found.push({ shard, done: () => waiting.delete(member) });
	}
	return found;
}
