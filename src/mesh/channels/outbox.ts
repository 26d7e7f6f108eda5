// The send queues of a node together: admits records within the memory limit, and counts what becomes of them.

import type { ChannelPort } from '../../swim/index.ts';
import type { Channel } from './channel.ts';
import { CHANNEL_LIMITS, ENTRY_BYTES, MESSAGE_OVERHEAD_BYTES } from './limits.ts';
import type { Outcome, Outgoing } from './outgoing.ts';
import { rulesOf } from './record.ts';
import type { Scheduler } from './scheduler.ts';

/** A record that joins a queue of this length will wait. */
const BACKLOG_RECORDS = 256;

export class Outbox {
	/** Once per recipient, without this node, and only for the kinds that are counted. */
	queuedMessages = 0;
	queuedBytes = 0;
	readonly #counters: ChannelPort['counters'];
	readonly #scheduler: Scheduler;
	readonly #channels: () => readonly Channel[];

	/** `channels` lists those of application data. */
	constructor(counters: ChannelPort['counters'], scheduler: Scheduler, channels: () => readonly Channel[]) {
		this.#channels = channels;
		this.#counters = counters;
		this.#scheduler = scheduler;
	}

	/** Queues a record for at least one channel. Where there is no room, it is settled before this returns. */
	send(to: readonly Channel[], message: Outgoing): void {
		const { kind } = message;
		const { delaysLeave, isCounted, isControl } = rulesOf(kind);
		const scheduler = this.#scheduler;
		if (delaysLeave === 'local' ? to.length === 1 && to[0]!.isLocal : delaysLeave) message.release = scheduler.hold();
		message.queuedAt = Math.ceil(scheduler.time);
		message.pending = to.length;
		message.isUrgent ||= scheduler.isHurrying;
		this.queuedBytes += message.length + MESSAGE_OVERHEAD_BYTES + to.length * ENTRY_BYTES;
		// The longest queues reject it, because dropping their oldest record could mean that none ever finishes.
		const bytesMax = this.#isFull && !isControl ? this.#longest().outgoing.bytes / 2 : Number.POSITIVE_INFINITY;
		let hasBacklog = false;
		for (const recipient of to) {
			const channel = isControl && recipient.isIdentified ? recipient.control : recipient;
			const { outgoing } = channel;
			if (isCounted && !channel.isLocal) {
				this.queuedMessages++;
				channel.traffic.queued++;
			}
			if (channel.isDisposed) this.settle(channel, message, 'ended');
			else if (outgoing.bytes > bytesMax || !outgoing.accepts(kind)) this.settle(channel, message, 'queue-full');
			else {
				outgoing.push(message);
				hasBacklog ||= outgoing.length > BACKLOG_RECORDS;
				if (message.isUrgent) channel.wake();
				else scheduler.gathering.wake(channel);
			}
		}
		if (hasBacklog) message.compact();
		if (!isControl) this.#makeRoom();
	}

	/** Called once for each recipient. */
	settle(to: Channel, message: Outgoing, outcome: Outcome): void {
		if (!to.isLocal && rulesOf(message.kind).isCounted) {
			this.queuedMessages--;
			to.traffic.queued--;
			this.#counters.messages[outcome === 'acknowledged' ? 'delivered' : 'lost']++;
			to.traffic[outcome === 'acknowledged' ? 'sent' : 'lost']++;
		}
		this.queuedBytes -= ENTRY_BYTES;
		if (--message.pending === 0) {
			this.queuedBytes -= message.length + MESSAGE_OVERHEAD_BYTES;
			message.release?.();
		}
		message.settled(to, outcome);
	}

	get #isFull(): boolean {
		return this.queuedBytes > CHANNEL_LIMITS.totalQueueBytes;
	}

	#longest(): Channel {
		return this.#channels().reduce((a, b) => (b.outgoing.bytes > a.outgoing.bytes ? b : a));
	}

	#makeRoom(): void {
		while (this.#isFull) {
			const { outgoing } = this.#longest();
			if (outgoing.length === 0) return;
			while (this.#isFull && outgoing.length > 0) outgoing.dropOldest('queue-full');
		}
	}
}
