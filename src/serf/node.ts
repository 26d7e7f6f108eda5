// Shared state of the Serf delegate: clocks, counters, the node to which it is attached.

import type { DelegateHost } from '../swim/index.ts';
import { LamportClock } from './lamport.ts';
import { RecentMessages } from './recent.ts';

/** Counters since the start. */
export interface SerfCounters {
	intentsReceived: number;
	userEventsReceived: number;
	queriesReceived: number;
	/** Messages of other members that were forwarded. */
	rebroadcasts: number;
	acksSent: number;
	/** Responses to `_serf_conflict` queries. */
	votesSent: number;
	/** Responses to key queries, including errors. */
	keyAnswersSent: number;
	/** Leave messages about this node that were refuted. */
	leavesRefuted: number;
	/** Query responses relayed for other members. */
	relayed: number;
	/** Ignored messages by reason. */
	ignored: Record<SerfIgnored, number>;
}

/** Why a Serf message was ignored. */
export type SerfIgnored =
	| 'malformed'
	| 'unknown-type'
	/** A relay request whose destination is not a live member, or whose content is not a query response. */
	| 'relay'
	/** A response that matches no pending query of this node. */
	| 'query-response'
	/** A duplicate, or too old to deduplicate. */
	| 'repeated'
	/** A filter that cannot be evaluated, such as an oversized pattern. */
	| 'unreadable-filter'
	/** A query whose reply address does not belong to a live member. */
	| 'bad-address';

/** A node's Lamport clocks for intents, user events and queries. */
export class SerfClocks {
	readonly members: LamportClock = new LamportClock();
	readonly events: LamportClock = new LamportClock();
	readonly queries: LamportClock = new LamportClock();
}

export type Kind = keyof SerfClocks;

export class SerfNode {
	readonly clocks: SerfClocks;
	readonly counters: SerfCounters = {
		intentsReceived: 0,
		userEventsReceived: 0,
		queriesReceived: 0,
		rebroadcasts: 0,
		acksSent: 0,
		votesSent: 0,
		keyAnswersSent: 0,
		leavesRefuted: 0,
		relayed: 0,
		ignored: {
			malformed: 0,
			'unknown-type': 0,
			relay: 0,
			'query-response': 0,
			repeated: 0,
			'unreadable-filter': 0,
			'bad-address': 0,
		},
	};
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
		const isNew = this.#recent[kind].note(time, hash, clock.time);
		if (!isNew) this.ignore('repeated');
		return isNew;
	}

	/** memberlist sends a broadcast to a few nodes only, so each node must forward it. */
	spread(body: Uint8Array): void {
		this.counters.rebroadcasts++;
		this.host.broadcast(new Uint8Array(body));
	}

	ignore(reason: SerfIgnored): void {
		this.counters.ignored[reason]++;
	}
}
