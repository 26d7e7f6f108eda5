// Passes on the packets of a group of sockets, and limits the time that they take in one turn of the event loop. Each
// packet can call slow listeners. Without a limit, a long turn would collect more packets, and make the next one longer.

import type { NetworkInput } from '../swim/index.ts';
import { afterMicrotasks, monotonicMs, setImmediate } from '../timers/index.ts';
import { countFault, type Faults } from './faults.ts';

type Packet = Extract<NetworkInput, { type: 'packet' }>;

/** Number of packets that libuv reads from a socket before the event loop continues (uv__udp_recvmsg). */
export const PACKETS_PER_TURN = 32;
/**
 * A turn delivers as many packets as one socket would, however long they take, and further ones for this long. That
 * suffices for a full batch of every socket, unless listeners are slow.
 */
const EXTRA_MS = 200;
/** The packets that have to wait for a later turn get as much room as in one socket, and are counted as it does. */
export const WAITING_BYTES_MAX: number = 4 * 1024 * 1024;
const PACKET_OVERHEAD_BYTES = 800;

export class GroupReader {
	readonly #deliver: (packet: Packet) => void;
	readonly #faults: Faults;
	/** For each socket, the number of packets that it has read since `takeBacklog`. */
	readonly #read: number[];
	readonly #waiting: Packet[] = [];
	#waitingBytes = 0;
	/**
	 * The packets since the last turn that had a full batch. Other turns do not reset it, so that an idle node does not
	 * need an immediate for each packet. The first turn of a burst can therefore deliver up to twice the usual amount.
	 */
	#delivered = 0;
	/** The time that the packets beyond a full batch have taken in this turn, and when the last of them ended. */
	#extraMs = 0;
	#extraEndedAt = 0;

	constructor(sockets: number, faults: Faults, deliver: (packet: Packet) => void) {
		this.#read = new Array(sockets).fill(0);
		this.#faults = faults;
		this.#deliver = deliver;
	}

	/** Delivers a packet that the socket with this index has read, now or in a later turn. */
	add(socket: number, packet: Packet): void {
		this.#read[socket]!++;
		if (this.#waitingBytes >= WAITING_BYTES_MAX) countFault(this.#faults, 'RECEIVE_QUEUE_FULL');
		else {
			this.#waiting.push(packet);
			this.#waitingBytes += sizeOf(packet);
		}
		this.#deliverNext();
	}

	/** Whether packets are waiting here, or may be waiting in a socket, because it has read a full batch since the last call. */
	takeBacklog(): boolean {
		const hasFullBatch = this.#read.some((count) => count >= PACKETS_PER_TURN);
		this.#read.fill(0);
		return hasFullBatch || this.#waiting.length > 0;
	}

	/**
	 * Delivers the oldest packet if there is time, and then continues. Pending continuations run first, so that code that
	 * awaits a reply sees it before the next message, as it does with one socket.
	 */
	readonly #deliverNext = (): void => {
		if (this.#waiting.length === 0 || !this.#hasTime()) return;
		const packet = this.#waiting.shift()!;
		this.#waitingBytes -= sizeOf(packet);
		this.#delivered++;
		if (this.#delivered === PACKETS_PER_TURN) setImmediate(this.#nextTurn);
		if (this.#delivered > PACKETS_PER_TURN) this.#countExtraTime();
		if (this.#waiting.length > 0) afterMicrotasks(this.#deliverNext);
		this.#deliver(packet);
	};

	/** This includes what a listener does after an `await`, unless it waits for a timer or I/O. */
	#countExtraTime(): void {
		const startedAt = monotonicMs();
		afterMicrotasks(() => {
			// The fake timers of a test can delay this call beyond its turn, whose time must not be charged to a later one.
			if (this.#delivered <= PACKETS_PER_TURN) return;
			this.#extraEndedAt = monotonicMs();
			this.#extraMs += this.#extraEndedAt - startedAt;
		});
	}

	#hasTime(): boolean {
		// While 1,024 sockets are readable, as in a saturated server, libuv reads all of them up to 48 times before it runs
		// an immediate (uv__io_poll). Pings must not wait for that, so other work also renews the time.
		if (this.#extraMs >= EXTRA_MS && monotonicMs() - this.#extraEndedAt >= EXTRA_MS) this.#extraMs = 0;
		return this.#extraMs < EXTRA_MS;
	}

	readonly #nextTurn = (): void => {
		this.#delivered = 0;
		this.#extraMs = 0;
		this.#deliverNext();
	};
}

function sizeOf({ bytes }: Packet): number {
	return bytes.length + PACKET_OVERHEAD_BYTES;
}
