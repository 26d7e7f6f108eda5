// Contacts addresses to join a cluster, to heal partitions, and while this node is alone (X3: state transfer, X11: reconnection).

import { type Address, formatAddress, sameAddress } from '../address.ts';
import type { AntiEntropy } from '../gossip/anti-entropy.ts';
import { hasUserState } from '../gossip/push-pull.ts';
import type { Streams } from '../gossip/streams.ts';
import type { JoinAnswer } from '../io.ts';
import type { Instant } from '../member.ts';
import type { Membership } from '../members/membership.ts';
import type { Ack } from '../message.ts';
import { randomBelow } from '../random.ts';
import type { Context } from '../state/context.ts';
import { Timer } from '../state/timers.ts';

/**
 * One address being contacted: first by a ping, then by a state transfer over packets, with a push/pull over a stream
 * as fallback.
 */
interface JoinAttempt {
	readonly address: Address;
	readonly seqNo: number;
	/** The join commands that wait for it. */
	readonly commands: readonly number[];
	readonly startedAt: Instant;
	readonly deadline: Instant;
	/** The first retry follows after `ackTimeoutMs`; the interval then doubles. */
	nextTryAt: Instant;
	/** Whether the peer has acked a ping. */
	answered: boolean;
	/** Whether the peer supports our extensions, so that state is transferred over UDP. */
	own: boolean;
	/** Whether this is the follow-up request to a seed after a successful join. */
	readonly again: boolean;
	/** The members have been transferred, and only the delegate's state is missing. */
	hasMembers: boolean;
	streamTried: boolean;
	reason: string;
}

interface JoinCommand {
	pending: number;
	readonly answers: JoinAnswer[];
}

const ATTEMPT_TIMEOUT_MS = 2_000;
/** Maximum number of concurrent background join attempts. */
const MAX_CONCURRENT_ATTEMPTS = 8;
/**
 * While this node is alone it retries the address book at this interval, which doubles up to a fifth of the reconnect
 * interval.
 */
const ALONE_RETRY_MS = 200;
const ALONE_RETRY_MAX_PART = 5;

export class Joiner {
	readonly #context: Context;
	readonly #membership: Membership;
	readonly #antiEntropy: AntiEntropy;
	readonly #streams: Streams;
	readonly #attempts = new Map<string, JoinAttempt>();
	readonly #commands = new Map<number, JoinCommand>();
	#joined = false;
	#aloneRetryMs = ALONE_RETRY_MS;
	#aloneRetryAt: Instant = 0;

	constructor(context: Context, membership: Membership, antiEntropy: AntiEntropy, streams: Streams) {
		this.#context = context;
		this.#membership = membership;
		this.#antiEntropy = antiEntropy;
		this.#streams = streams;
	}

	/** Whether the first join is waiting for the delegate's state. */
	get awaitsUserState(): boolean {
		return !this.#joined && [...this.#attempts.values()].some(({ hasMembers }) => hasMembers);
	}

	start(): void {
		const { now, timers } = this.#context;
		this.#aloneRetryAt = now;
		timers.set(Timer.join, now);
	}

	/** Performs a join command: contacts all addresses and reports how each answered. */
	join(id: number, addresses: readonly Address[]): void {
		const { admission } = this.#context;
		const rejected = addresses.filter(({ host }) => !admission.allowsHost(host));
		const wanted = addresses.filter((address) => admission.allowsHost(address.host) && !this.#isSelf(address));
		const answers: JoinAnswer[] = rejected.map((address) => ({
			address,
			ok: false,
			reason: 'not in the allow list',
		}));
		if (wanted.length === 0) {
			const own = addresses.filter((address) => !rejected.includes(address));
			for (const address of own) answers.push({ address, ok: false, reason: "this is the node's own address" });
			this.#context.outbox.settle(id, { type: 'join', answers });
			return;
		}
		this.#commands.set(id, { pending: wanted.length, answers });
		for (const address of wanted) {
			this.#context.book.addConfigured(address);
			const waiting = this.#attempts.get(formatAddress(address))?.commands ?? [];
			this.#attempts.delete(formatAddress(address));
			this.#startAttempt(address, [...waiting, id]);
		}
	}

	/** Adds discovered addresses to the address book. If this node is alone, it contacts them at once. */
	discovered(addresses: readonly Address[]): void {
		const { admission, book, timers, now } = this.#context;
		let fresh = false;
		for (const address of addresses) {
			// Skip hosts whose answers would be rejected.
			if (admission.allowsHost(address.host) && !this.#isSelf(address) && book.addConfigured(address)) fresh = true;
		}
		if (!fresh || !this.#isAlone()) return;
		this.#aloneRetryMs = ALONE_RETRY_MS;
		this.#aloneRetryAt = now;
		timers.setEarlier(Timer.join, now);
	}

	/** Returns whether the ack belongs to one of these pings. */
	ack(message: Ack, from: Address): boolean {
		for (const attempt of this.#attempts.values()) {
			if (attempt.seqNo !== message.seqNo) continue;
			if (attempt.hasMembers) return true;
			attempt.answered = true;
			this.#context.book.addVerified(attempt.address);
			if (message.extension === 0 || !this.#context.config.extensions) this.#joinOverStream(attempt);
			else if (this.#context.sums.equals(message.digestA, message.digestB)) this.#finishTransfer(attempt, from);
			else this.#transfer(attempt, from);
			return true;
		}
		return false;
	}

	/** Called by the join timer: retries, gives up, and tries the address book while this node is alone. */
	tick(): void {
		const { now } = this.#context;
		for (const attempt of this.#attempts.values()) {
			if (attempt.deadline <= now) this.#giveUp(attempt);
			else if (attempt.nextTryAt <= now) this.#retry(attempt);
		}
		if (this.#isAlone() && this.#aloneRetryAt <= now) this.#tryBook();
		this.#schedule();
	}

	/** Contacts an address unless that is in progress. */
	tryAddress(address: Address): void {
		if (!this.#attempts.has(formatAddress(address))) this.#startAttempt(address, []);
	}

	/** Makes sure that the address book is being tried if this node is alone, and returns whether it is. */
	tryBookIfAlone(): boolean {
		if (!this.#isAlone()) return false;
		this.#schedule();
		return true;
	}

	#isAlone(): boolean {
		return this.#context.table.live <= 1;
	}

	#isSelf(address: Address): boolean {
		return sameAddress(address, this.#context.selfIdentity.address);
	}

	#tryBook(): void {
		const { book, now, config } = this.#context;
		for (let i = 0; i < MAX_CONCURRENT_ATTEMPTS; i++) {
			const address = book.next(
				(candidate) => !this.#isSelf(candidate) && !this.#attempts.has(formatAddress(candidate)),
			);
			if (!address) break;
			this.#startAttempt(address, []);
		}
		this.#aloneRetryAt = now + this.#aloneRetryMs;
		this.#aloneRetryMs = Math.min(this.#aloneRetryMs * 2, config.reconnectIntervalMs / ALONE_RETRY_MAX_PART);
	}

	#startAttempt(address: Address, commands: readonly number[], againInMs = 0): void {
		const context = this.#context;
		const startedAt = context.now + againInMs;
		const attempt: JoinAttempt = {
			address,
			again: againInMs > 0,
			seqNo: context.nextSeqNo(),
			commands,
			startedAt,
			deadline: startedAt + ATTEMPT_TIMEOUT_MS,
			nextTryAt: startedAt,
			answered: false,
			own: false,
			hasMembers: false,
			streamTried: false,
			reason: `no answer in ${ATTEMPT_TIMEOUT_MS / 1000}s on udp${context.config.streams ? ' or tcp' : ''}`,
		};
		this.#attempts.set(formatAddress(address), attempt);
		if (againInMs === 0) this.#retry(attempt);
		this.#schedule();
	}

	/**
	 * Pings the address, without piggybacked updates. The ping names no target, so any node acks it, unless the address
	 * is known only from a previous run. The ack shows whether the peer supports our extensions (X3: state transfer).
	 */
	#retry(attempt: JoinAttempt): void {
		const context = this.#context;
		if (attempt.own) {
			this.#transfer(attempt, attempt.address);
		} else {
			if (context.now > attempt.startedAt) this.#tryStream(attempt);
			const packet = context.codec.packet();
			packet.ping(attempt.seqNo, context.book.nameAt(attempt.address), context.digestRequest, context.sourceFor());
			context.counters.pingsSent++;
			context.outbox.send(attempt.address, packet.finish({ crc: false }), 'sync');
		}
		attempt.nextTryAt = context.now + Math.max(context.config.ackTimeoutMs, context.now - attempt.startedAt);
	}

	#transfer(attempt: JoinAttempt, peer: Address): void {
		attempt.own = true;
		// There is one exchange at a time. The timer tries this one again.
		if (this.#antiEntropy.busy) return;
		this.#antiEntropy.start(peer, (ok, reason) => {
			if (ok) {
				this.#finishTransfer(attempt, peer, () => this.#repeat(attempt));
				return;
			}
			attempt.reason = reason;
			// Pings get through but transfers do not: the path may drop long packets.
			if (this.#context.config.streams) this.#tryStream(attempt);
		});
	}

	/** The delegate's state, such as Serf's clocks, travels over a stream. If that fails, the join has still succeeded. */
	#finishTransfer(attempt: JoinAttempt, peer: Address, done?: () => void): void {
		const end = (): void => {
			this.#end(attempt, true, 'udp', '');
			done?.();
		};
		attempt.hasMembers = true;
		attempt.nextTryAt = attempt.deadline;
		if (attempt.again || !hasUserState(this.#context) || !this.#streams.pushPull(peer, true, end)) end();
	}

	/**
	 * Nodes that start at the same time announce themselves to the same seed. Ask it again a little later to learn of
	 * them.
	 */
	#repeat({ address, again }: JoinAttempt): void {
		if (again || this.#antiEntropy.agreed || this.#attempts.has(formatAddress(address))) return;
		const { random, config } = this.#context;
		const halfMs = config.ackTimeoutMs / 2;
		this.#startAttempt(address, [], halfMs + randomBelow(random, Math.max(1, halfMs)));
	}

	/** A node without our extensions can transfer its state over a stream only. */
	#joinOverStream(attempt: JoinAttempt): void {
		if (this.#context.config.streams) this.#tryStream(attempt);
		else this.#end(attempt, false, 'udp', 'the node can transfer its state over TCP only, and streams are off');
	}

	#tryStream(attempt: JoinAttempt): void {
		if (attempt.streamTried) return;
		attempt.streamTried = true;
		const { address, seqNo } = attempt;
		const nameBytes = this.#context.book.nameAt(address);
		if (nameBytes.length === 0) this.#pushPull(attempt);
		else {
			this.#streams.ping({ address, nameBytes }, seqNo, (result) => {
				if (result === 'answered') this.#pushPull(attempt);
			});
		}
	}

	#pushPull(attempt: JoinAttempt): void {
		this.#streams.pushPull(attempt.address, true, (failure) => {
			if (failure === undefined) this.#end(attempt, true, 'stream', '');
			else attempt.reason = `no answer in ${ATTEMPT_TIMEOUT_MS / 1000}s on udp; tcp: ${failure}`;
		});
	}

	#giveUp(attempt: JoinAttempt): void {
		this.#end(attempt, attempt.hasMembers, 'udp', attempt.reason);
		if (!attempt.answered) this.#membership.ownName.unreachable(attempt.address);
	}

	#end(attempt: JoinAttempt, ok: boolean, via: 'udp' | 'stream', reason: string): void {
		const context = this.#context;
		const key = formatAddress(attempt.address);
		if (this.#attempts.get(key) !== attempt) return;
		this.#attempts.delete(key);
		const { address } = attempt;
		if (ok && !attempt.again) this.#hasJoined(address, via);
		for (const id of attempt.commands) {
			const command = this.#commands.get(id)!;
			command.answers.push(ok ? { address, ok, via, members: context.table.live } : { address, ok, reason });
			if (--command.pending > 0) continue;
			this.#commands.delete(id);
			context.outbox.settle(id, { type: 'join', answers: command.answers });
		}
	}

	#hasJoined(through: Address, via: 'udp' | 'stream'): void {
		const context = this.#context;
		context.book.addVerified(through);
		// Announce this node again: earlier broadcasts may have had no receivers.
		this.#membership.announceSelf();
		if (this.#joined || this.#isAlone()) return;
		this.#joined = true;
		this.#aloneRetryMs = ALONE_RETRY_MS;
		context.outbox.emit({ type: 'joined', through, via, members: context.table.live });
	}

	#schedule(): void {
		const { timers, now } = this.#context;
		let next = this.#isAlone() ? Math.max(now, this.#aloneRetryAt) : Number.POSITIVE_INFINITY;
		for (const attempt of this.#attempts.values()) next = Math.min(next, attempt.deadline, attempt.nextTryAt);
		timers.set(Timer.join, next);
	}
}
