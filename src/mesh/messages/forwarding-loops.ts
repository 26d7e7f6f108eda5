// Ends the loop of a handler that forwards the keys that it does not own, while its node leaves without a drain.
// `owns` is false on that node, but the other members still route its keys to it, and so send each request back.

import { xxHash32 } from '../../base/index.ts';
import { weightOf } from '../../ring/index.ts';
import type { Member } from '../../swim/index.ts';
import type { Message } from '../api/message.ts';
import type { KeyRequest } from './key-call.ts';

export interface ForwardingLoopsParts {
	/** Name of this node. */
	readonly name: string;
	member(name: string): Member | undefined;
	/** Makes the other members route the keys of this node elsewhere. */
	giveUpKeys(): void;
}

/**
 * Only a loop makes the node give up its keys. Otherwise they stay until its work has ended, because that work can
 * need the last owner of a group.
 */
export class ForwardingLoops {
	readonly #parts: ForwardingLoopsParts;
	/** The topic and key of each unfinished call that has passed a key of this node to another member. */
	readonly #forwarded = new Set<string>();
	/** The sender, topic and data of each request that this node has rejected to another owner. */
	readonly #rejected = new Set<string>();

	constructor(parts: ForwardingLoopsParts) {
		this.#parts = parts;
	}

	/** Called for each call of a leaving node, with the member that it asks. Settles like `reply`. */
	watch({ group, key, topic }: KeyRequest, to: string, reply: Promise<Message>): Promise<Message> {
		const { name, giveUpKeys } = this.#parts;
		if (to === name || group.ring.owner(key) !== name) return reply;
		const id = JSON.stringify([topic, String(key)]);
		if (this.#forwarded.has(id)) giveUpKeys();
		this.#forwarded.add(id);
		return reply.finally(() => this.#forwarded.delete(id));
	}

	/** Once this node rejects requests, the successor runs its own handler, which forwards the same request again. */
	noteRejected({ from, topic, bytes }: Message): void {
		const { name, member, giveUpKeys } = this.#parts;
		const sender = from === undefined || from === name ? undefined : member(from);
		if (sender === undefined || weightOf(sender) === 0) return;
		const id = JSON.stringify([from, topic, xxHash32(bytes)]);
		if (this.#rejected.has(id)) giveUpKeys();
		this.#rejected.add(id);
	}
}
