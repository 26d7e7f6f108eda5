// Shared state of the Serf delegate: clocks, recent messages, the node to which it is attached.

import type { DelegateHost } from '../swim/index.ts';
import { LamportClock } from './lamport.ts';
import { RecentMessages } from './recent.ts';

/** A node's Lamport clocks for intents, user events and queries. */
export class SerfClocks {
	readonly members: LamportClock = new LamportClock();
	readonly events: LamportClock = new LamportClock();
	readonly queries: LamportClock = new LamportClock();
}

export type Kind = keyof SerfClocks;

export class SerfNode {
	readonly clocks: SerfClocks;
	readonly #recent: Record<Kind, RecentMessages> = {
		members: new RecentMessages(),
		events: new RecentMessages(),
		queries: new RecentMessages(),
	};
	#host: DelegateHost | undefined;

	constructor(clocks: SerfClocks) {
		this.clocks = clocks;
	}

	attach(host: DelegateHost): void {
		this.#host = host;
	}

	get host(): DelegateHost {
		if (this.#host === undefined) throw new Error('the delegate is used before it is attached');
		return this.#host;
	}

	get self(): DelegateHost['self'] {
		return this.host.self;
	}

	/** Updates the clock from the time of a message, and returns whether to process the message. */
	isNew(kind: Kind, time: number, hash: number): boolean {
		const clock = this.clocks[kind];
		clock.witness(time);
		return this.#recent[kind].note(time, hash, clock.time);
	}

	/** memberlist sends a broadcast to a few nodes only, so each node must forward it. */
	spread(body: Uint8Array): void {
		this.host.broadcast(new Uint8Array(body));
	}
}
