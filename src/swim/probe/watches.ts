// Keeps idle TCP connections to a few members. The kernel closes them when a process ends (X27: watches).

import { sameAddress } from '../../base/index.ts';
import type { StreamId, StreamInput } from '../io.ts';
import type { Instant } from '../member.ts';
import type { Context } from '../state/context.ts';
import type { Identity } from '../state/identity.ts';
import { Contact, type Slot } from '../state/member-table.ts';
import type { Streams } from '../streams/streams.ts';
import { BlockedTcp } from './blocked-tcp.ts';

/** A connection is replaced at this age, because a NAT may silently drop it after four idle minutes. */
const RENEW_MS = 180_000;
/** The shortest time between two connections to a member. It doubles until one stays open for `STABLE_MS`. */
const RETRY_MS = 1_000;
const STABLE_MS = 10_000;

interface Watch {
	readonly slot: Slot;
	readonly target: Identity;
	stream: StreamId | undefined;
	/** How the member's host has responded to the connection. */
	response: 'none' | 'accepted' | 'refused';
	/** Whether the member has acknowledged the stream. */
	isEstablished: boolean;
	dialedAt: Instant;
	/** Connections since the last stable one. */
	attempts: number;
}

export class Watches {
	readonly #context: Context;
	readonly #streams: Streams;
	readonly #onClosed: (slot: Slot) => void;
	readonly #watches = new Map<Slot, Watch>();
	readonly #blockedTcp: BlockedTcp;

	constructor(context: Context, streams: Streams, onClosed: (slot: Slot) => void) {
		this.#context = context;
		this.#streams = streams;
		this.#onClosed = onClosed;
		this.#blockedTcp = new BlockedTcp(context, streams.watchers);
	}

	/** Opens and closes connections, so that those of these members that have a process id are watched. */
	update(slots: readonly Slot[]): void {
		const { table, now } = this.#context;
		for (const watch of this.#watches.values()) {
			if (slots.includes(watch.slot) && this.#isCurrent(watch) && now - watch.dialedAt < RENEW_MS) continue;
			this.#close(watch);
			this.#watches.delete(watch.slot);
		}
		for (const slot of slots) {
			if (!table.isAlive(slot) || table.identity(slot).processId === undefined) continue;
			const watch = this.#watches.get(slot);
			if (!watch) this.#open(slot, 0);
			else if (watch.stream === undefined && now >= watch.dialedAt + RETRY_MS * 2 ** watch.attempts)
				this.#open(slot, watch.attempts + 1);
		}
		this.#blockedTcp.check(slots);
	}

	/** Returns whether the input belongs to an established watch. */
	input(input: StreamInput): boolean {
		const { type, stream } = input;
		for (const watch of this.#watches.values()) {
			if (watch.stream !== stream) continue;
			if (!watch.isEstablished) {
				if (type === 'connected') watch.response = 'accepted';
				else if (input.type === 'fail' && input.refused) watch.response = 'refused';
				return false;
			}
			if (type !== 'fail') this.#close(watch);
			watch.stream = undefined;
			if (this.#context.now - watch.dialedAt >= STABLE_MS) watch.attempts = 0;
			// A member that closes the connection on purpose sends data first.
			if (type !== 'data' && this.#isCurrent(watch)) this.#onClosed(watch.slot);
			return true;
		}
		return false;
	}

	#open(slot: Slot, attempts: number): void {
		const { table, now } = this.#context;
		const target = table.identity(slot);
		const incarnation = table.payloadIncarnation[slot]!;
		const watch: Watch = {
			slot,
			target,
			stream: undefined,
			response: 'none',
			isEstablished: false,
			dialedAt: now,
			attempts,
		};
		this.#watches.set(slot, watch);
		watch.stream = this.#streams.watch(target, (failure) => {
			watch.isEstablished = failure === undefined;
			if (watch.isEstablished) table.markListener(slot, target, incarnation);
			else watch.stream = undefined;
			if (this.#watches.get(slot) !== watch) this.#close(watch);
			else if (watch.isEstablished || watch.response === 'accepted') this.#blockedTcp.connected(slot);
			else this.#blockedTcp.failed(slot, watch.response === 'refused');
		});
		if (watch.stream !== undefined) table.contact[slot]! |= Contact.dialed;
	}

	/** A stream that is not established yet is closed when its ping is acknowledged. */
	#close({ stream, isEstablished }: Watch): void {
		if (stream !== undefined && isEstablished) this.#context.outbox.push({ type: 'end', stream });
	}

	/** Whether the watched process is still a live member at the same address. */
	#isCurrent({ slot, target }: Watch): boolean {
		const { table } = this.#context;
		if (!table.isLive(slot)) return false;
		const { processId, address } = table.identity(slot);
		return processId === target.processId && sameAddress(address, target.address);
	}
}
