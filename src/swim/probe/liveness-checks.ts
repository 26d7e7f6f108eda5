// Pings members that are dead in this view but alive in a peer's, as after a partition.

import { type Address, ipText } from '../address.ts';
import type { AntiEntropy } from '../gossip/anti-entropy.ts';
import type { Instant } from '../member.ts';
import { State } from '../member.ts';
import type { Ack, Alive } from '../message.ts';
import type { Context } from '../state/context.ts';
import { NO_SLOT, type Slot } from '../state/member-table.ts';
import { RateLimiter } from '../state/rate-limiter.ts';
import { Timer } from '../state/timers.ts';

/** A pending check of a member that is dead in this view but alive in a peer's. */
interface LivenessCheck {
	readonly name: Uint8Array;
	readonly address: Address;
	/** The incarnation at which this node considers it dead. */
	readonly deadIncarnation: number;
	/** The peer, and the nonce of the exchange in which the difference was found. */
	readonly peer: Address;
	readonly nonce: number;
	tries: number;
	askAgainAt: Instant;
}

/** Pings per check. Retrying prevents one lost packet from spreading a false death. */
const TRIES = 2;
/**
 * Maximum number of checks that wait for an answer. Further members are pinged too, and followed up in a later
 * exchange.
 */
const MAX_PENDING = 1_024;
/**
 * Maximum number of pings per second. A peer chooses whom this node pings by the records that it sends, so the rate
 * is limited.
 */
const PER_SECOND = 1_000;

export class LivenessChecks {
	readonly #context: Context;
	readonly #antiEntropy: AntiEntropy;
	/** Pending checks, keyed by ping sequence number. */
	readonly #open = new Map<number, LivenessCheck>();
	readonly #rateLimiter: RateLimiter = new RateLimiter(PER_SECOND);

	constructor(context: Context, antiEntropy: AntiEntropy) {
		this.#context = context;
		this.#antiEntropy = antiEntropy;
	}

	/**
	 * Pings the member with a dead message about it. If it is alive, its ack carries the refutation. Sending the peer our
	 * record at once would remove a live member from the peer's ring for a moment.
	 */
	ask(message: Alive, deadIncarnation: number, peer: Address, nonce: number): void {
		const context = this.#context;
		const host = ipText(message.addr.view());
		if (host === undefined || !this.#rateLimiter.allows(context.now)) return;
		const check: LivenessCheck = {
			name: message.node.copy(),
			address: { host, port: message.port },
			deadIncarnation,
			peer,
			nonce,
			tries: 0,
			askAgainAt: context.now,
		};
		const seqNo = context.nextSeqNo();
		if (this.#open.size < MAX_PENDING) {
			this.#open.set(seqNo, check);
			context.timers.setEarlier(Timer.liveness, context.now + context.config.protocolPeriodMs);
		}
		this.#ping(seqNo, check);
	}

	/** Returns whether the ack belongs to a check. The member is then alive, even if its refutation arrives later. */
	ack(message: Ack): boolean {
		return this.#open.delete(message.seqNo);
	}

	/**
	 * Called by the liveness timer: repeats pings without an answer, then sends the peer our records of the members
	 * that did not answer.
	 */
	expire(): void {
		const { now, timers } = this.#context;
		const unresponsive = new Map<number, { readonly peer: Address; readonly slots: Slot[] }>();
		for (const [seqNo, check] of this.#open) {
			const { name, deadIncarnation, peer, nonce, tries, askAgainAt } = check;
			const slot = this.#deadAt(name, deadIncarnation);
			if (askAgainAt > now && slot !== NO_SLOT) continue;
			if (slot !== NO_SLOT && tries < TRIES) {
				this.#ping(seqNo, check);
				continue;
			}
			this.#open.delete(seqNo);
			if (slot === NO_SLOT) continue;
			const group = unresponsive.get(nonce) ?? { peer, slots: [] };
			group.slots.push(slot);
			unresponsive.set(nonce, group);
		}
		for (const { askAgainAt } of this.#open.values()) timers.setEarlier(Timer.liveness, askAgainAt);
		for (const [nonce, { peer, slots }] of unresponsive) this.#antiEntropy.push(peer, nonce, slots);
	}

	/** Drops all checks after a stall, because acks may have been missed (X9: stalls). */
	drop(): void {
		this.#open.clear();
		this.#context.timers.clear(Timer.liveness);
	}

	#ping(seqNo: number, check: LivenessCheck): void {
		const context = this.#context;
		const { name, address, deadIncarnation } = check;
		check.tries++;
		check.askAgainAt = context.now + context.config.protocolPeriodMs;
		const packet = context.codec.packet();
		packet.ping(seqNo, name, context.digestRequest);
		packet.message(context.codec.dead(name, deadIncarnation, context.nameBytes));
		context.counters.pingsSent++;
		context.outbox.send(address, packet.finish({ crc: false }), 'sync');
	}

	/** The member's slot if this node still considers it dead at that incarnation. */
	#deadAt(name: Uint8Array, death: number): Slot {
		const { table } = this.#context;
		const slot = table.findName(name);
		return slot !== NO_SLOT && table.state(slot) === State.dead && table.incarnation[slot] === death ? slot : NO_SLOT;
	}
}
