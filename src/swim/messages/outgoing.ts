// Sends direct messages and retransmits them until they are acknowledged (rule X20).

import { utf8 } from '../bytes.ts';
import type { Streams } from '../gossip/streams.ts';
import type { Instant } from '../member.ts';
import type { DirectAck } from '../message.ts';
import type { MessageCommand } from '../message-io.ts';
import type { Context } from '../state/context.ts';
import { NO_SLOT, type Slot } from '../state/member-table.ts';
import { Timer } from '../state/timers.ts';
import { Lane, type Line } from './lane.ts';
import { Load } from './load.ts';

type Tell = Extract<MessageCommand, { type: 'tell' }>;

/** Extension version from which a node understands messages. */
const UNDERSTANDS_MESSAGES = 3;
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
const TOGETHER = 16;
/** After this many unacknowledged packets to an alive member, the message is sent over TCP. */
const MOST_PACKETS = 6;
/** Approximate memory for each receiver of a message. */
const RECEIVER_BYTES = 128;

/** A message of this node, for all its receivers. */
interface Message {
	/** Id of the command that sent it. */
	readonly id: number;
	readonly number: number;
	readonly encoded: Uint8Array;
	readonly heldBytes: number;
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
	parcel: Parcel | undefined;
}

/** A batch of messages to one member, sent in one packet or stream. */
interface Parcel {
	readonly deliveries: readonly Delivery[];
	readonly lane: Lane<Delivery>;
	readonly line: Line<Delivery>;
	/** Deliveries that are not acknowledged yet. */
	open: number;
	repeatAt: Instant;
}

export class OutgoingMessages {
	readonly #context: Context;
	readonly #streams: Streams;
	/** The messages in flight. */
	readonly load: Load = new Load();
	/** Ordered by deadline. */
	private readonly messages = new Set<Message>();
	/** Deliveries without an acknowledgement, by receiver and number. */
	private readonly open = new Map<number, Delivery>();
	private readonly underWay = new Set<Parcel>();
	private readonly toAlive = new Lane<Delivery>(PACKETS, PACKETS_TO_ONE);
	private readonly toSuspects = new Lane<Delivery>(PACKETS, PACKETS_TO_ONE);
	private readonly overStreams = new Lane<Delivery>(STREAMS, 1);
	/** The process id. A node of an older version generates it at its first message. */
	private life: number | undefined;
	private number = 0;

	constructor(context: Context, streams: Streams) {
		this.#context = context;
		this.#streams = streams;
	}

	/** Whether messages can be sent to that member. */
	understands(slot: Slot): boolean {
		const { table, self, config } = this.#context;
		if (!config.extensions || slot === NO_SLOT || slot === self || !table.isLive(slot)) return false;
		return table.identity(slot).extension >= UNDERSTANDS_MESSAGES;
	}

	tell({ id, to, kind, body }: Tell): void {
		const { codec, config, outbox, random, nameBytes, now, timers } = this.#context;
		const receivers = to === undefined ? this.#everybody() : this.#named(to);
		const of = receivers.length;
		if (of === 0) {
			outbox.report({ type: 'told', id, told: 0, of });
			return;
		}
		this.life ??= this.#context.selfIdentity.processId ?? random.uint32();
		const number = (this.number + 1) >>> 0;
		const encoded = codec.directMessage({ kind, life: this.life, number, from: nameBytes, body });
		const heldBytes = encoded.length + of * RECEIVER_BYTES;
		const isTooLarge = encoded.length > codec.packetRoom && !config.streams;
		if (isTooLarge || !this.load.take(heldBytes)) {
			outbox.report({ type: 'refused', id, code: isTooLarge ? 'too-large' : 'busy' });
			return;
		}
		this.number = number;
		const message: Message = { id, number, encoded, heldBytes, until: now + GIVE_UP_MS, of, told: 0, open: of };
		this.messages.add(message);
		for (const slot of receivers) {
			const delivery = { message, to: slot, tries: 0, parcel: undefined };
			this.open.set(keyOf(delivery), delivery);
			this.#laneOf(delivery).add(slot, delivery, false);
		}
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
		for (const message of this.messages) {
			if (message.until > now) break;
			this.#settle(message);
		}
		for (const parcel of this.underWay) if (parcel.repeatAt <= now) this.#land(parcel);
		this.#send();
		this.#schedule();
	}

	/** Shifts all deadlines, because this process was not running for that time (X9: stalls). */
	delay(lateMs: number): void {
		for (const message of this.messages) message.until += lateMs;
		for (const parcel of this.underWay) parcel.repeatAt += lateMs;
	}

	/** Ends all deliveries because the node has stopped. */
	stop(): void {
		for (const message of this.messages) this.#settle(message);
	}

	#find({ life, number, from }: DirectAck): Delivery | undefined {
		const to = this.#context.table.findName(from);
		return life === this.life ? this.open.get(keyOf({ to, message: { number } })) : undefined;
	}

	/** Sends as much as the in-flight limits allow. */
	#send(): void {
		const streams = this.overStreams;
		for (let line = streams.next(); line !== undefined; line = streams.next()) this.#sendOverStream(line);
		for (const lane of [this.toAlive, this.toSuspects]) {
			for (let line = lane.next(); line !== undefined; line = lane.next()) this.#sendPacket(lane, line);
		}
	}

	#sendPacket(lane: Lane<Delivery>, line: Line<Delivery>): void {
		const { codec, table, outbox } = this.#context;
		const packet = codec.packet();
		const deliveries: Delivery[] = [];
		const tries = this.#first(line)?.tries ?? 0;
		for (let next = this.#first(line); next !== undefined; next = this.#first(line)) {
			if (deliveries.length >= Math.max(1, TOGETHER >> tries)) break;
			if (next.message.encoded.length > packet.room) break;
			packet.message(next.message.encoded);
			deliveries.push(next);
			line.waiting.shift();
		}
		lane.taken(line, deliveries.length > 0);
		if (deliveries.length === 0) return;
		outbox.send(table.identity(line.to).address, packet.finish({ crc: false }), 'user');
		this.#repeatLater(this.#parcel(deliveries, lane, line));
	}

	#sendOverStream(line: Line<Delivery>): void {
		const delivery = this.#first(line);
		line.waiting.shift();
		const lane = delivery && this.#laneOf(delivery);
		this.overStreams.taken(line, lane === this.overStreams);
		if (delivery === undefined || lane === undefined) return;
		if (lane !== this.overStreams) {
			// Packets get through again.
			lane.add(delivery.to, delivery, false);
			return;
		}
		const parcel = this.#parcel([delivery], lane, line);
		const { codec, outbox, table } = this.#context;
		const { address } = table.identity(line.to);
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
				if (this.underWay.has(parcel)) this.#repeatLater(parcel);
			},
		});
		if (!isOpened) this.#repeatLater(parcel);
	}

	/** Returns the first pending delivery in the queue and drops obsolete ones before it. */
	#first({ waiting }: Line<Delivery>): Delivery | undefined {
		while (waiting[0] !== undefined && !this.#matters(waiting[0])) waiting.shift();
		return waiting[0];
	}

	/** Whether the receiver may still get it, and the application waits for the result. */
	#matters(delivery: Delivery): boolean {
		if (!this.open.has(keyOf(delivery))) return false;
		if (delivery.message.open > 0 && this.#context.table.isLive(delivery.to)) return true;
		this.#close(delivery);
		return false;
	}

	#parcel(deliveries: readonly Delivery[], lane: Lane<Delivery>, line: Line<Delivery>): Parcel {
		const parcel = { deliveries, lane, line, open: deliveries.length, repeatAt: Number.POSITIVE_INFINITY };
		for (const delivery of deliveries) delivery.parcel = parcel;
		this.underWay.add(parcel);
		return parcel;
	}

	#repeatLater(parcel: Parcel): void {
		const { table, timers, now } = this.#context;
		const firstMs = Math.max(FIRST_REPEAT_MS, 2 * table.rttMs[parcel.line.to]!);
		const tries = Math.min(...parcel.deliveries.map((delivery) => delivery.tries++));
		parcel.repeatAt = now + (tries === 0 ? firstMs : Math.max(firstMs, LATER_REPEAT_MS));
		timers.setEarlier(Timer.message, parcel.repeatAt);
	}

	#acked(delivery: Delivery): void {
		if (delivery.message.open > 0) delivery.message.told++;
		this.#close(delivery);
		this.#send();
	}

	/** Marks the delivery as finished. */
	#close(delivery: Delivery): void {
		const { message, parcel } = delivery;
		this.open.delete(keyOf(delivery));
		if (parcel && --parcel.open === 0) this.#land(parcel);
		if (message.open > 0 && --message.open === 0) this.#settle(message);
	}

	/** Ends a batch and puts its unacknowledged deliveries back at the front of the queue. */
	#land(parcel: Parcel): void {
		this.underWay.delete(parcel);
		parcel.lane.done(parcel.line, parcel.open < parcel.deliveries.length);
		for (const delivery of parcel.deliveries.toReversed()) {
			delivery.parcel = undefined;
			if (this.open.has(keyOf(delivery))) this.#laneOf(delivery).add(delivery.to, delivery, true);
		}
	}

	#settle(message: Message): void {
		const { id, told, of, heldBytes } = message;
		message.open = 0;
		this.messages.delete(message);
		this.load.release(heldBytes);
		const { outbox, counters } = this.#context;
		counters.messages.delivered += told;
		counters.messages.lost += of - told;
		outbox.report({ type: 'told', id, told, of });
	}

	#schedule(): void {
		const [next] = this.messages;
		let at = next?.until ?? Number.POSITIVE_INFINITY;
		for (const { repeatAt } of this.underWay) at = Math.min(at, repeatAt);
		this.#context.timers.set(Timer.message, at);
	}

	#laneOf({ message, to, tries }: Delivery): Lane<Delivery> {
		const { table, codec, config } = this.#context;
		if (message.encoded.length > codec.packetRoom || table.streamOnly[to]) return this.overStreams;
		if (!table.isAlive(to)) return this.toSuspects;
		return tries >= MOST_PACKETS && config.streams ? this.overStreams : this.toAlive;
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
