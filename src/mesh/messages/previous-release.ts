// Sends the broadcasts of a delegate to members of 0.16.0, which ignore them on a channel. Such a member delivers each
// numbered direct message once, so a broadcast goes in several copies, and no acknowledgement is awaited.

import { utf8 } from '../../base/index.ts';
import type { Transport } from '../../net/index.ts';
import { type Codec, isLive, Kind, type Member, type Memberlist, supports } from '../../swim/index.ts';
import type { Scope } from '../runtime/scope.ts';

/** When the other copies follow the first. A member ignores a node that has just joined, until gossip brings its record. */
const REPEATS_MS = [200, 1_000];
/** The packets are paced, because a burst would overflow the member's socket. */
const ROUND_MS = 5;
const PACKETS_PER_ROUND = 64;
const QUEUE_MAX = 4_096;

export interface PreviousReleaseParts {
	readonly scope: Scope;
	readonly machine: Memberlist;
	readonly codec: Codec;
	readonly transport: Pick<Transport, 'perform'>;
}

interface Queued {
	readonly encoded: Uint8Array;
	readonly isRepeated: boolean;
}

export function isPreviousRelease(member: Member): boolean {
	return supports(member, 'channels') && !supports(member, 'delegateRecords');
}

export class PreviousReleaseSender {
	readonly #parts: PreviousReleaseParts;
	readonly #queue: Queued[] = [];
	#number = 0;
	/** The timers that will queue further copies. */
	#repeats = 0;

	constructor(parts: PreviousReleaseParts) {
		this.#parts = parts;
	}

	get isSending(): boolean {
		return this.#queue.length + this.#repeats > 0;
	}

	/** Returns false if the queue is full. It sends later, because the machine may be writing a packet. */
	add(body: Uint8Array): boolean {
		if (this.#queue.length >= QUEUE_MAX) return false;
		const { scope, machine, codec } = this.#parts;
		if (this.#number === 0) scope.atClose(scope.runtime.onExit(this.#sendRound));
		const { name, processId } = machine.channelPort();
		const number = ++this.#number >>> 0;
		const encoded = codec.directMessage({ kind: Kind.delegate, life: processId, number, from: utf8(name), body });
		// Without room for the number, the member would deliver every copy.
		const fits = encoded.length <= codec.packetRoom;
		this.#enqueue({ encoded: fits ? encoded : codec.user(body), isRepeated: fits });
		return true;
	}

	#enqueue(copy: Queued): void {
		if (this.#queue.push(copy) === 1) this.#sendAfter(0);
	}

	#sendAfter(ms: number): void {
		const send = (): void => {
			this.#repeat(this.#sendRound().filter(({ isRepeated }) => isRepeated));
			if (this.#queue.length > 0) this.#sendAfter(ROUND_MS);
		};
		this.#parts.scope.after(ms, send, this.#sendRound);
	}

	/** Returns what it has sent. */
	readonly #sendRound = (): Queued[] => {
		const { machine, codec, transport } = this.#parts;
		const members = machine.members().filter((member) => isLive(member) && isPreviousRelease(member));
		const queue = this.#queue;
		const sent: Queued[] = [];
		for (let packets = 0; packets < PACKETS_PER_ROUND && queue.length > 0; packets++) {
			const packet = codec.packet();
			while (queue[0] && queue[0].encoded.length <= packet.room) {
				packet.message(queue[0].encoded);
				sent.push(queue.shift()!);
			}
			const bytes = packet.finish({ crc: false });
			for (const { address: to } of members) transport.perform({ type: 'packet', to, bytes });
			machine.counters.traffic.user.packetsSent += members.length;
			machine.counters.traffic.user.bytesSent += members.length * bytes.length;
		}
		return sent;
	};

	#repeat(sent: readonly Queued[]): void {
		if (sent.length === 0) return;
		for (const ms of REPEATS_MS) {
			this.#repeats++;
			this.#parts.scope.after(ms, () => {
				this.#repeats--;
				for (const { encoded } of sent) this.#enqueue({ encoded, isRepeated: false });
			});
		}
	}
}
