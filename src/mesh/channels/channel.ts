// The ordered byte streams to and from one process: chooses packets or a link, acknowledges and retransmits.

import type { Address, ChannelPort, Instant, Route } from '../../swim/index.ts';
import {
	allocate,
	BATCH_HEADER_BYTES,
	type Batch,
	BatchFlag,
	LINK_HEADROOM_BYTES,
	readBatch,
	writeBatchHeader,
} from '../../wire/index.ts';
import type { Clock } from '../clock.ts';
import { CHANNEL_LIMITS } from './limits.ts';
import type { Link, LinkOwner, Links } from './links.ts';
import { ReceiveQueue } from './receive-queue.ts';
import { SendQueue } from './send-queue.ts';

/** A channel with this id sends no data. It queues messages while it requests the member's process id. */
export const UNKNOWN_PROCESS = 0;
/** At least two round trips. */
export const RETRANSMIT_MS = 200;
/** A link that is silent for this long while a response is due is replaced. At least four round trips. */
const SILENT_MS = 1_000;
/** This much data is acknowledged without delay. */
const ACK_BYTES = 65_000;
/** Minimum time between two dials while packets get through. */
const REDIAL_MS = 5_000;
/** This many packets in a second are worth a link. */
const PACKETS_PER_SECOND = 20;
/** After this many timeouts in a row, the path may drop UDP or large packets: try a link, and small packets. */
const TIMEOUTS_MAX = 2;
const SMALL_DATA_BYTES = 400;
const SMALL_PACKETS_MS = 30_000;
/** The packet window at the start and after a timeout. It grows by one with each acknowledged packet. */
const INITIAL_WINDOW = 4;

/** What the channels of a node share. */
export interface ChannelHost {
	readonly port: ChannelPort;
	readonly links: Links;
	readonly clock: Clock;
	/** The clock of timeouts. It stands still while this process is stalled. */
	readonly time: number;
	/** Memory of all receive queues. */
	receiveBytes: number;
	sendPacket(to: Address, batch: Uint8Array): void;
	/** Schedules delivery and `flush`, and then `tick` until the channel is idle. */
	wake(channel: Channel): void;
	dropped(channel: Channel, record: Uint8Array): void;
	/** The member is the process `actual`, and has rejected a batch for `addressed`. */
	redirect(name: string, addressed: number, actual: number): void;
}

export class Channel implements LinkOwner {
	readonly name: string;
	readonly processId: number;
	readonly isLocal: boolean;
	readonly outgoing: SendQueue;
	readonly incoming: ReceiveQueue = new ReceiveQueue();
	links: readonly Link[] = [];
	/** Whether the next flush sends a batch even without data. */
	isAckDue = false;
	readonly #host: ChannelHost;
	/** The link of the last flush; undefined for packets. */
	#carrier: Link | undefined;
	/** A packet is acknowledged by packet, because its sender may have lost the link that this side still has. */
	#isPacketAckDue = false;
	#isPollDue = false;
	#reportedRead = 0;
	#countedBytes = 0;
	/** End positions of the unacknowledged packets. */
	#inFlight: number[] = [];
	#window = INITIAL_WINDOW;
	/** The position of the last gap that the peer reported, and of the last one that was retransmitted. */
	#gap = -1;
	#repairedGap = -1;
	#timeouts = 0;
	#waitedMs = 0;
	#linkSilentMs = 0;
	#smallPacketsUntil: Instant = 0;
	#dialedAt: Instant = Number.NEGATIVE_INFINITY;
	#rate = { since: 0, packets: 0 };

	constructor(host: ChannelHost, name: string, processId: number, start: number) {
		this.#host = host;
		this.name = name;
		this.processId = processId;
		this.isLocal = name === host.port.name;
		this.outgoing = new SendQueue(this.isLocal, start, (record) => host.dropped(this, record));
	}

	wake(): void {
		this.#host.wake(this);
	}

	receive(batch: Batch, link?: Link): void {
		if (batch.flags & BatchFlag.wrongProcess) {
			this.#host.redirect(this.name, batch.offset, batch.from);
			return;
		}
		if (batch.from !== this.processId) return;
		const hasProgress = batch.read > this.outgoing.read || batch.read === this.outgoing.end;
		if (hasProgress) {
			this.#timeouts = 0;
			this.#waitedMs = 0;
		}
		this.#acknowledge(batch);
		this.incoming.skipTo(batch.oldest);
		if (batch.data.length > 0) this.#store(batch, link);
		const isPoll = (batch.flags & BatchFlag.poll) !== 0;
		// Traffic on a second link does not show that the carrier works.
		if (link && (hasProgress || link === this.#carrier)) this.#linkSilentMs = 0;
		if (!link) this.#isPacketAckDue ||= isPoll || batch.data.length > 0;
		if (link && isPoll) this.signal(link, 0);
		const isMereAck = link && link === this.#carrier && this.#countedBytes === 0 && batch.data.length === 0;
		if (!isMereAck || this.outgoing.sent < this.outgoing.end) this.wake();
	}

	/** Responds to a batch or a hello that was addressed to another process. */
	reject(addressed: number, link?: Link): void {
		const { links, port } = this.#host;
		const batch = this.#encode(link ? LINK_HEADROOM_BYTES : 0, BatchFlag.wrongProcess, addressed, 0);
		const route = port.route(this.name);
		if (link) {
			links.send(link, batch);
			links.close(link, 'end');
		} else if (route) this.#host.sendPacket(route.address, batch);
	}

	signal(link: Link, flags: number): void {
		this.#host.links.send(link, this.#encode(LINK_HEADROOM_BYTES, flags, this.outgoing.sent, 0));
	}

	/** Sends what the window allows, and any acknowledgement that is due. */
	flush(): void {
		const link = this.links.find(({ isEstablished }) => isEstablished);
		if (link !== this.#carrier) this.#rewind();
		this.#carrier = link;
		this.#countMemory();
		this.isAckDue ||= this.#isPollDue || this.incoming.read - this.#reportedRead >= ACK_BYTES;
		if (this.isLocal) this.#flushStream(0, ACK_BYTES, (batch) => this.receive(readBatch(batch)));
		else if (link)
			this.#flushStream(LINK_HEADROOM_BYTES, link.codec.dataRoom, (batch) => this.#host.links.send(link, batch));
		if (!this.isLocal && (!link || this.#isPacketAckDue)) this.#flushPackets();
	}

	/** Sends without waiting for acknowledgements, because none will be read. */
	flushLast(): void {
		// A change of the carrier resets the window, so it comes first.
		this.flush();
		this.#window = CHANNEL_LIMITS.lastPackets;
		this.flush();
	}

	/** Advances the timeouts. Returns false once the channel is idle. */
	tick(elapsedMs: number): boolean {
		const { port, time } = this.#host;
		this.outgoing.expire(time);
		if (this.incoming.read > this.#reportedRead) {
			this.isAckDue = true;
			this.wake();
		}
		const isWaiting = this.outgoing.bytes > 0;
		const isOpening = this.links.length > 0 && !this.#carrier;
		this.#waitedMs = isWaiting ? this.#waitedMs + elapsedMs : 0;
		this.#linkSilentMs = isOpening || (isWaiting && this.#carrier) ? this.#linkSilentMs + elapsedMs : 0;
		const rttMs = port.route(this.name)?.rttMs ?? 0;
		if (this.#linkSilentMs >= Math.max(SILENT_MS, 4 * rttMs)) this.#resetLinks();
		if (this.#waitedMs >= Math.max(RETRANSMIT_MS, 2 * rttMs)) this.#timeout();
		return isWaiting || isOpening;
	}

	/** Gives up all outgoing messages. The positions stay, because a member that was declared dead can return. */
	abort(): void {
		this.outgoing.clear();
		this.#resetLinks();
	}

	dispose(): void {
		this.abort();
		this.incoming.skipTo(Number.MAX_SAFE_INTEGER);
		this.#reportedRead = this.incoming.read;
		this.#countMemory();
	}

	#acknowledge({ read, delivered, flags }: Batch): void {
		this.outgoing.acknowledge(read, delivered, this.#host.time);
		while (this.#inFlight.length > 0 && this.#inFlight[0]! <= read) {
			this.#inFlight.shift();
			this.#window = Math.min(this.#window + 1, CHANNEL_LIMITS.windowPackets);
		}
		if (flags & BatchFlag.gap) this.#gap = read;
	}

	#store(batch: Batch, link: Link | undefined): void {
		const { receiveBytes, port, links } = this.#host;
		const limit = receiveBytes < CHANNEL_LIMITS.totalReceiveBytes ? CHANNEL_LIMITS.receiveBytes : 0;
		if (this.isLocal || this.incoming.bytes <= limit) {
			this.incoming.add(batch);
			this.#countMemory();
			return;
		}
		port.countRejected('too-many');
		// Nothing is retransmitted on the same link.
		if (link) links.close(link, 'reset');
	}

	#countMemory(): void {
		const { bytes } = this.incoming;
		this.#host.receiveBytes += bytes - this.#countedBytes;
		this.#countedBytes = bytes;
	}

	#timeout(): void {
		this.#waitedMs = 0;
		this.#isPollDue = true;
		this.wake();
		if (this.#carrier || this.isLocal) return;
		this.#rewind();
		if (++this.#timeouts >= TIMEOUTS_MAX) this.#smallPacketsUntil = this.#host.clock.now() + SMALL_PACKETS_MS;
	}

	/** Starts again at the first unacknowledged byte, so that a change of carrier leaves no gap. */
	#rewind(): void {
		this.outgoing.sent = this.outgoing.read;
		this.#inFlight = [];
		this.#window = INITIAL_WINDOW;
	}

	#resetLinks(): void {
		this.#linkSilentMs = 0;
		for (const link of this.links) this.#host.links.close(link, 'reset');
	}

	#flushStream(headroom: number, room: number, send: (batch: Uint8Array) => void): void {
		const { outgoing } = this;
		const end = Math.min(outgoing.end, outgoing.read + CHANNEL_LIMITS.windowBytes);
		while (outgoing.sent < end || this.isAckDue) send(this.#next(headroom, Math.min(end - outgoing.sent, room)));
	}

	#flushPackets(): void {
		const route = this.#host.port.route(this.name);
		if (route === undefined) {
			// The member has died or left, for example while a handler computed its reply.
			this.outgoing.clear();
			this.#reportedRead = this.incoming.read;
			return;
		}
		this.isAckDue ||= this.#isPacketAckDue;
		this.#isPacketAckDue = false;
		if (!this.#carrier && this.outgoing.bytes > 0) this.#sendData(route);
		if (this.isAckDue) this.#host.sendPacket(route.address, this.#next(0, 0));
	}

	#sendData({ address, isStreamOnly }: Route): void {
		const { outgoing } = this;
		const host = this.#host;
		const now = host.clock.now();
		const fullRoom = host.port.packetRoom - BATCH_HEADER_BYTES;
		const room = now < this.#smallPacketsUntil ? Math.min(fullRoom, SMALL_DATA_BYTES) : fullRoom;
		if (now - this.#rate.since >= 1_000) this.#rate = { since: now, packets: 0 };
		const needsLink = isStreamOnly || this.#timeouts >= TIMEOUTS_MAX;
		const wantsLink = needsLink || outgoing.end - outgoing.sent > room || this.#rate.packets >= PACKETS_PER_SECOND;
		if (wantsLink && this.links.length === 0 && now - this.#dialedAt >= (needsLink ? SILENT_MS : REDIAL_MS)) {
			this.#dialedAt = now;
			host.links.dial(this, address);
		}
		if (this.processId === UNKNOWN_PROCESS) {
			// Any batch requests the id.
			this.isAckDue ||= this.#rate.packets++ < INITIAL_WINDOW;
			return;
		}
		if (this.#gap === outgoing.read && this.#gap > this.#repairedGap) {
			this.#repairedGap = this.#gap;
			host.sendPacket(address, this.#encode(0, 0, this.#gap, Math.min(room, outgoing.sent - this.#gap)));
		}
		while (outgoing.sent < outgoing.end && this.#inFlight.length < this.#window) {
			host.sendPacket(address, this.#next(0, Math.min(room, outgoing.end - outgoing.sent)));
			this.#inFlight.push(outgoing.sent);
			this.#rate.packets++;
		}
	}

	/** Encodes a batch with the next `length` bytes of the stream. */
	#next(headroom: number, length: number): Uint8Array {
		const flags = (this.#isPollDue ? BatchFlag.poll : 0) | (this.incoming.hasGap ? BatchFlag.gap : 0);
		const batch = this.#encode(headroom, flags, this.outgoing.sent, length);
		this.outgoing.sent += length;
		this.#reportedRead = this.incoming.read;
		this.#isPollDue = false;
		this.isAckDue = false;
		return batch;
	}

	#encode(headroom: number, flags: number, offset: number, length: number): Uint8Array {
		const { read, delivered } = this.incoming;
		const { oldest } = this.outgoing;
		const from = this.#host.port.processId;
		const bytes = allocate(headroom + BATCH_HEADER_BYTES + length);
		writeBatchHeader(bytes, headroom, { flags, from, to: this.processId, read, delivered, oldest, offset });
		this.outgoing.copy(offset, bytes, headroom + BATCH_HEADER_BYTES);
		return bytes;
	}
}
