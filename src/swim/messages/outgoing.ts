// Sends direct messages and retransmits them until they are acknowledged (rule X20).

import { utf8 } from '../bytes.ts';
import type { Instant } from '../member.ts';
import type { DirectAck } from '../message.ts';
import type { MessageCommand } from '../message-io.ts';
import type { Context } from '../state/context.ts';
import { NO_SLOT, type Slot } from '../state/member-table.ts';
import { Timer } from '../state/timers.ts';
import type { Streams } from '../streams/streams.ts';
import { supports } from '../versions.ts';
import { Backlogs } from './backlogs.ts';
import { Lane, type Queue } from './lane.ts';

type Tell = Extract<MessageCommand, { type: 'tell' }>;

/** Delivery timeout of a message. */
const GIVE_UP_MS = 5_000;
/** Delays before the first and later retransmissions. Both are at least two round trips. */
const FIRST_REPEAT_MS = 200;
const LATER_REPEAT_MS = 400;
/** Packets that may be unacknowledged at a time. A member that has crashed holds up only its own share. */
const PACKETS = 64;
const PACKETS_TO_ONE = 16;
const STREAMS = 16;
/** Maximum messages per packet. Halved with each retransmission, because the path may drop large packets. */
const BATCH_MAX = 16;
/** After this many unacknowledged packets to an alive member, the message is sent over TCP. */
const PACKETS_MAX = 6;
/** Approximate memory for each receiver of a message. */
const RECEIVER_BYTES = 128;
/** Memory of all messages in flight. Each member has its own, lower limit. */
const TOTAL_BYTES_MAX = 128 * 1_048_576;

/** A message of this node, for all its receivers. */
interface Message {
	/** Id of the command that sent it. */
	readonly id: number;
	readonly number: number;
	readonly encoded: Uint8Array;
	readonly heldBytes: number;
	deliveries: readonly Delivery[];
	until: Instant;
	readonly of: number;
	told: number;
	/** Number of pending receivers; 0 once the result has been reported. */
	open: number;
}

/** A message to one member. */
interface Delivery {
	readonly message: Message;
	readonly to: Slot;
	tries: number;
	/** The batch in which it is in flight. */
	batch: Batch | undefined;
}

/** A batch of messages to one member, sent in one packet or stream. */
interface Batch {
	readonly deliveries: readonly Delivery[];
	readonly lane: Lane<Delivery>;
	readonly queue: Queue<Delivery>;
	/** Deliveries that are not acknowledged yet. */
	open: number;
	repeatAt: Instant;
}

export class OutgoingMessages {
	readonly #context: Context;
	readonly #streams: Streams;
	readonly backlogs: Backlogs<Delivery> = new Backlogs((each) => this.#laneOf(each).add(each.to, each, false));
	/** The recipients and the memory of all messages in flight. */
	deliveries = 0;
	bytes = 0;
	/** Ordered by deadline. */
	readonly #messages = new Set<Message>();
	/** Deliveries without an acknowledgement, by receiver and number. */
	readonly #open = new Map<number, Delivery>();
	readonly #inFlight = new Set<Batch>();
	readonly #toAlive = new Lane<Delivery>(PACKETS, PACKETS_TO_ONE);
	readonly #toSuspects = new Lane<Delivery>(PACKETS, PACKETS_TO_ONE);
	readonly #overStreams = new Lane<Delivery>(STREAMS, 1);
	/** The process id. A node of an older version generates it at its first message. */
	#processId: number | undefined;
	#number = 0;

	constructor(context: Context, streams: Streams) {
		this.#context = context;
		this.#streams = streams;
	}

	/** Whether messages can be sent to that member. */
	understands(slot: Slot): boolean {
		const { table, self, config } = this.#context;
		if (!config.extensions || slot === NO_SLOT || slot === self || !table.isLive(slot)) return false;
		return supports(table.identity(slot), 'directMessages');
	}

	tell({ id, to, kind, body }: Tell): void {
		const { codec, config, outbox, random, nameBytes, now, timers } = this.#context;
		const receivers = to === undefined ? this.#everybody() : this.#named(to);
		const of = receivers.length;
		if (of === 0) {
			outbox.report({ type: 'told', id, told: 0, of });
			return;
		}
		this.#processId ??= this.#context.selfIdentity.processId ?? random.uint32();
		const number = (this.#number + 1) >>> 0;
		const encoded = codec.directMessage({ kind, life: this.#processId, number, from: nameBytes, body });
		const heldBytes = encoded.length + of * RECEIVER_BYTES;
		const isTooLarge = encoded.length > codec.packetRoom && !config.streams;
		const until = now + GIVE_UP_MS;
		const message: Message = { id, number, encoded, heldBytes, deliveries: [], until, of, told: 0, open: 0 };
		if (!isTooLarge && this.bytes + heldBytes <= TOTAL_BYTES_MAX) {
			const wanted = receivers.map((slot) => ({ message, to: slot, tries: 0, batch: undefined }));
			message.deliveries = wanted.filter((delivery) => this.backlogs.add(delivery));
		}
		message.open = message.deliveries.length;
		if (message.open === 0) {
			outbox.report({ type: 'refused', id, code: isTooLarge ? 'too-large' : 'busy' });
			return;
		}
		this.#number = number;
		this.#messages.add(message);
		this.deliveries += of;
		this.bytes += heldBytes;
		for (const delivery of message.deliveries) this.#open.set(keyOf(delivery), delivery);
		timers.setEarlier(Timer.message, message.until);
		this.#send();
	}

	/** Processes an acknowledgement that came in a packet. */
	ack(ack: DirectAck): void {
		const delivery = this.#find(ack);
		if (!delivery) return;
		this.#context.table.streamOnly[delivery.to] = 0;
		this.#acked(delivery);
	}

	/** Called by the message timer: retransmits and expires messages. */
	tick(): void {
		const { now } = this.#context;
		for (const message of this.#messages) {
			if (message.until > now) break;
			this.#settle(message);
		}
		for (const batch of this.#inFlight) if (batch.repeatAt <= now) this.#endBatch(batch);
		this.#send();
		this.#schedule();
	}

	/** Shifts all deadlines, because this process was not running for that time (X9: stalls). */
	delay(lateMs: number): void {
		for (const message of this.#messages) message.until += lateMs;
		for (const batch of this.#inFlight) batch.repeatAt += lateMs;
	}

	/** Ends all deliveries because the node has stopped. */
	stop(): void {
		for (const message of this.#messages) this.#settle(message);
	}

	#find({ life, number, from }: DirectAck): Delivery | undefined {
		const to = this.#context.table.findName(from);
		return life === this.#processId ? this.#open.get(keyOf({ to, message: { number } })) : undefined;
	}

	/** Sends as much as the in-flight limits allow. */
	#send(): void {
		const streams = this.#overStreams;
		for (let queue = streams.next(); queue !== undefined; queue = streams.next()) this.#sendOverStream(queue);
		for (const lane of [this.#toAlive, this.#toSuspects]) {
			for (let queue = lane.next(); queue !== undefined; queue = lane.next()) this.#sendPacket(lane, queue);
		}
	}

	#sendPacket(lane: Lane<Delivery>, queue: Queue<Delivery>): void {
		const { codec, table, outbox } = this.#context;
		const packet = codec.packet();
		const deliveries: Delivery[] = [];
		const tries = this.#first(queue)?.tries ?? 0;
		for (let next = this.#first(queue); next !== undefined; next = this.#first(queue)) {
			if (deliveries.length >= Math.max(1, BATCH_MAX >> tries)) break;
			if (next.message.encoded.length > packet.room) break;
			packet.message(next.message.encoded);
			deliveries.push(next);
			queue.waiting.shift();
		}
		lane.taken(queue, deliveries.length > 0);
		if (deliveries.length === 0) return;
		outbox.send(table.identity(queue.to).address, packet.finish({ crc: false }), 'user');
		this.#repeatLater(this.#batch(deliveries, lane, queue));
	}

	#sendOverStream(queue: Queue<Delivery>): void {
		const delivery = this.#first(queue);
		queue.waiting.shift();
		const lane = delivery && this.#laneOf(delivery);
		this.#overStreams.taken(queue, lane === this.#overStreams);
		if (delivery === undefined || lane === undefined) return;
		if (lane !== this.#overStreams) {
			// Packets get through again.
			lane.add(delivery.to, delivery, false);
			return;
		}
		const batch = this.#batch([delivery], lane, queue);
		const { codec, outbox, table } = this.#context;
		const { address } = table.identity(queue.to);
		const { encoded } = delivery.message;
		if (encoded.length <= codec.packetRoom) {
			const packet = codec.packet();
			packet.message(encoded);
			outbox.send(address, packet.finish({ crc: false }), 'user');
		}
		// Another member can have taken over the address, so only the name in the acknowledgement counts.
		const isOpened = this.#streams.message(address, encoded, {
			acked: (ack) => {
				const acked = this.#find(ack);
				if (acked) this.#acked(acked);
			},
			done: () => {
				if (this.#inFlight.has(batch)) this.#repeatLater(batch);
			},
		});
		if (!isOpened) this.#repeatLater(batch);
	}

	/** Returns the first pending delivery in the queue and drops obsolete ones before it. */
	#first({ waiting }: Queue<Delivery>): Delivery | undefined {
		while (waiting[0] !== undefined && !this.#isPending(waiting[0])) waiting.shift();
		return waiting[0];
	}

	/** Whether the receiver may still get it, and the application waits for the result. */
	#isPending(delivery: Delivery): boolean {
		if (!this.#open.has(keyOf(delivery))) return false;
		if (delivery.message.open > 0 && this.#context.table.isLive(delivery.to)) return true;
		this.#close(delivery);
		return false;
	}

	#batch(deliveries: readonly Delivery[], lane: Lane<Delivery>, queue: Queue<Delivery>): Batch {
		const batch = { deliveries, lane, queue, open: deliveries.length, repeatAt: Number.POSITIVE_INFINITY };
		for (const delivery of deliveries) delivery.batch = batch;
		this.#inFlight.add(batch);
		return batch;
	}

	#repeatLater(batch: Batch): void {
		const { table, timers, now } = this.#context;
		const firstMs = Math.max(FIRST_REPEAT_MS, 2 * table.rttMs[batch.queue.to]!);
		const tries = Math.min(...batch.deliveries.map((delivery) => delivery.tries++));
		batch.repeatAt = now + (tries === 0 ? firstMs : Math.max(firstMs, LATER_REPEAT_MS));
		timers.setEarlier(Timer.message, batch.repeatAt);
	}

	#acked(delivery: Delivery): void {
		if (delivery.message.open > 0) delivery.message.told++;
		this.#close(delivery);
		this.#send();
	}

	/** Marks the delivery as finished. */
	#close(delivery: Delivery): void {
		const { message, batch } = delivery;
		this.#open.delete(keyOf(delivery));
		this.backlogs.remove(delivery);
		if (batch && --batch.open === 0) this.#endBatch(batch);
		if (message.open > 0 && --message.open === 0) this.#settle(message);
	}

	/** Ends a batch and puts its unacknowledged deliveries back at the front of the queue. */
	#endBatch(batch: Batch): void {
		this.#inFlight.delete(batch);
		batch.lane.done(batch.queue, batch.open < batch.deliveries.length);
		for (const delivery of batch.deliveries.toReversed()) {
			delivery.batch = undefined;
			if (this.#open.has(keyOf(delivery))) this.#laneOf(delivery).add(delivery.to, delivery, true);
		}
	}

	#settle(message: Message): void {
		const { id, told, of, heldBytes } = message;
		message.open = 0;
		this.#messages.delete(message);
		for (const delivery of message.deliveries) this.backlogs.remove(delivery);
		this.deliveries -= of;
		this.bytes -= heldBytes;
		const { outbox, counters } = this.#context;
		counters.messages.delivered += told;
		counters.messages.lost += of - told;
		outbox.report({ type: 'told', id, told, of });
	}

	#schedule(): void {
		const [next] = this.#messages;
		let at = next?.until ?? Number.POSITIVE_INFINITY;
		for (const { repeatAt } of this.#inFlight) at = Math.min(at, repeatAt);
		this.#context.timers.set(Timer.message, at);
	}

	#laneOf({ message, to, tries }: Delivery): Lane<Delivery> {
		const { table, codec, config } = this.#context;
		if (message.encoded.length > codec.packetRoom || table.streamOnly[to]) return this.#overStreams;
		if (!table.isAlive(to)) return this.#toSuspects;
		return tries >= PACKETS_MAX && config.streams ? this.#overStreams : this.#toAlive;
	}

	#everybody(): Slot[] {
		const { table } = this.#context;
		return Array.from({ length: table.slots }, (_, slot) => slot).filter((slot) => this.understands(slot));
	}

	#named(names: readonly string[]): Slot[] {
		const slots = names.map((name) => this.#context.table.findName(utf8(name)));
		return slots.filter((slot) => this.understands(slot));
	}
}

/** Slots are below 2²¹ and numbers below 2³², so a double holds both. */
function keyOf({ to, message }: { readonly to: Slot; readonly message: { readonly number: number } }): number {
	return to * 2 ** 32 + message.number;
}
