// TCP pings that a helper sends to confirm another node's refused connection (X18: refused streams).

import type { StreamId } from '../io.ts';
import type { DialResult } from '../message.ts';
import type { Context } from '../state/context.ts';
import { Contact, type Slot } from '../state/member-table.ts';
import type { PingResult, Streams } from '../streams/streams.ts';

/** Limits concurrent pings, so that requests cannot exhaust this node's outgoing streams. */
const MAX_DIALS = 32;

const HAS_ANSWERED = Contact.acked | Contact.listens;

/** A TCP ping on behalf of another node. */
export interface HelperDial {
	readonly stream: StreamId;
	result: DialResult | undefined;
}

export class HelperDials {
	readonly #context: Context;
	readonly #streams: Streams;
	readonly #open = new Set<HelperDial>();

	constructor(context: Context, streams: Streams) {
		this.#context = context;
		this.#streams = streams;
	}

	/**
	 * Starts a TCP ping and calls `refused` on ECONNREFUSED. To prevent port scanning, the member must have responded to
	 * this node at its current address and incarnation. Returns undefined if no ping is sent.
	 */
	start(slot: Slot, refused: () => void): HelperDial | undefined {
		const { table, config } = this.#context;
		const contact = table.contact[slot]!;
		if (!config.extensions || (contact & HAS_ANSWERED) === 0 || this.#open.size >= MAX_DIALS) return undefined;
		const onResult = (result: PingResult): void => {
			dial.result = result === 'refused' && (contact & Contact.listens) !== 0 ? 'closed' : result;
			if (result === 'refused') refused();
		};
		const stream = this.#streams.ping(table.identity(slot), this.#context.nextSeqNo(), onResult);
		if (stream === undefined) return undefined;
		const dial: HelperDial = { stream, result: undefined };
		this.#open.add(dial);
		return dial;
	}

	/** Cancels a ping whose result is no longer needed. */
	end(dial: HelperDial): void {
		this.#open.delete(dial);
		this.#streams.drop(dial.stream);
	}
}
