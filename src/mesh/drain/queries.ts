// Sends the queries of a drain, no faster than this node can read the responses (X35: drain).

import { shuffle } from '../../base/index.ts';
import { FAN_IN_MAX, type Instant, Kind } from '../../swim/index.ts';
import type { ChannelHub } from '../channels/channel-hub.ts';
import type { Runtime } from '../runtime/runtime.ts';

const ROUND_MS_MAX = 500;
/** A little less than the interval of polls. Several calls of `drain` each poll, but must not multiply the rate. */
const BATCH_MS = 20;
/** After a longer turn, responses can be waiting in the socket. */
const LONG_TURN_MS = 75;

/** A round asks each member once. In a large cluster, it takes several batches. */
export class Queries {
	readonly #runtime: Runtime;
	readonly #channelHub: Pick<ChannelHub, 'send'>;
	readonly #unacknowledged = new Set<string>();
	/** The members that the current round has yet to ask. */
	#round: string[] = [];
	#roundAt: Instant = Number.NEGATIVE_INFINITY;
	#batchAt: Instant = Number.NEGATIVE_INFINITY;
	#isLarge = false;

	constructor(runtime: Runtime, channelHub: Pick<ChannelHub, 'send'>) {
		this.#runtime = runtime;
		this.#channelHub = channelHub;
	}

	/** The intervals between rounds grow with `elapsedMs`. `pending` lists the members that have not confirmed. */
	poll(elapsedMs: number, pending: () => string[]): void {
		const now = this.#runtime.clock.now();
		if (this.#round.length === 0 && now >= this.#roundAt) {
			this.#roundAt = now + Math.min(elapsedMs / 4, ROUND_MS_MAX);
			this.#beginRound(pending());
		}
		this.#sendBatch(now, pending);
	}

	#beginRound(names: string[]): void {
		this.#isLarge ||= names.length >= FAN_IN_MAX;
		if (this.#isLarge) {
			this.#round = names.filter((name) => !this.#unacknowledged.has(name));
			// Nodes that drain together must not all begin with the same members.
			shuffle(this.#runtime.random, this.#round, this.#round.length);
		} else void this.#send(names);
	}

	#sendBatch(now: Instant, pending: () => string[]): void {
		const turnMs = now - this.#batchAt;
		if (turnMs < BATCH_MS) return;
		this.#batchAt = now;
		if (this.#round.length === 0) return;
		// A member that has become suspect need not confirm, and its query must not hold up the others.
		const unread = turnMs > LONG_TURN_MS ? pending().filter((name) => this.#unacknowledged.has(name)).length : 0;
		for (const name of this.#round.splice(0, Math.max(0, FAN_IN_MAX - unread))) {
			this.#unacknowledged.add(name);
			void this.#send([name]).then(() => this.#unacknowledged.delete(name));
		}
	}

	#send(names: readonly string[]): Promise<void> {
		return this.#channelHub.send(Kind.drainQuery, names, new Uint8Array(0));
	}
}
