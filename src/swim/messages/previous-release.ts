// Receives the broadcasts of delegates from members of 0.16.0, which repeat them until they are acknowledged.

import { utf8 } from '../../base/index.ts';
import type { DirectMessage } from '../message.ts';
import type { Context } from '../state/context.ts';
import type { Identity } from '../state/identity.ts';
import { NO_SLOT } from '../state/member-table.ts';
import { Deduplicator } from './deduplicator.ts';

/** The sender of each message must be a member. */
export class PreviousReleaseReceiver {
	readonly #context: Context;
	readonly #seen = new Deduplicator();

	constructor(context: Context) {
		this.#context = context;
	}

	/** Delivers a broadcast, and acknowledges it in a packet. */
	receive(message: DirectMessage): void {
		const ack = this.deliver(message);
		if (ack === undefined) return;
		const { codec, outbox } = this.#context;
		const packet = codec.packet();
		packet.message(ack);
		outbox.send(this.#senderOf(message).address, packet.finish({ crc: false }), 'user');
	}

	/** Delivers a broadcast once. Returns its encoded acknowledgement; undefined if it may be a duplicate. */
	deliver(message: DirectMessage): Uint8Array | undefined {
		const { codec, counters, delegate, nameBytes } = this.#context;
		const { life, number, body } = message;
		const { name, address } = this.#senderOf(message);
		const novelty = this.#seen.note(name, life, number);
		if (novelty === 'too-old') return undefined;
		if (novelty === 'new') {
			counters.messages.received++;
			delegate.userMessage?.(body, address);
		}
		return codec.directAck({ life, number, from: nameBytes });
	}

	/** Drops the deduplication state of former members. */
	reap(): void {
		this.#seen.keep((name) => this.#context.table.findName(utf8(name)) !== NO_SLOT);
	}

	#senderOf({ from }: DirectMessage): Identity {
		const { table } = this.#context;
		return table.identity(table.findName(from));
	}
}
