// One outgoing message, shared by the queues of all its recipients: counts their acknowledgements and its memory.

import type { ChannelPort } from '../../swim/index.ts';
import { OVERHEAD_BYTES } from './limits.ts';
import { rulesOf } from './record.ts';

/** The totals of a node. */
export interface Sender {
	readonly port: Pick<ChannelPort, 'counters'>;
	readonly time: number;
	/** Once per recipient, without this node, and only for the kinds that are counted. */
	queuedMessages: number;
	queuedBytes: number;
}

export class Outgoing {
	readonly record: Uint8Array;
	readonly queuedAt: number;
	/** Number of other members that have acknowledged it. */
	acknowledgements = 0;
	local: 'none' | 'blocked' | 'delivered' = 'none';
	/** Recipients that have neither acknowledged nor lost it. */
	pending: number;
	readonly #sender: Sender;
	readonly #bytes: number;
	readonly #onChange: (message: Outgoing) => void;

	constructor(
		sender: Sender,
		record: Uint8Array,
		to: readonly { readonly isLocal: boolean }[],
		onChange: (message: Outgoing) => void,
	) {
		this.record = record;
		this.queuedAt = sender.time;
		this.pending = to.length;
		this.#sender = sender;
		this.#bytes = record.length + to.length * OVERHEAD_BYTES;
		this.#onChange = onChange;
		sender.queuedBytes += this.#bytes;
		if (rulesOf(record).isCounted) for (const { isLocal } of to) if (!isLocal) sender.queuedMessages++;
	}

	/** Called once for each recipient. */
	settle(isLocal: boolean, isAcknowledged: boolean): void {
		const sender = this.#sender;
		if (isLocal) this.local = isAcknowledged ? 'delivered' : 'none';
		else if (rulesOf(this.record).isCounted) {
			sender.queuedMessages--;
			if (isAcknowledged) sender.port.counters.messages.delivered++;
			else sender.port.counters.messages.lost++;
			if (isAcknowledged) this.acknowledgements++;
		}
		if (--this.pending === 0) sender.queuedBytes -= this.#bytes;
		this.#onChange(this);
	}

	/** The message waits for busy subscribers of this node, in a queue that is less than half full. */
	blockLocally(): void {
		this.local = 'blocked';
		this.#onChange(this);
	}
}
