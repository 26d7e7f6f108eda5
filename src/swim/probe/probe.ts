// The failure detector: in each period one member is pinged, first directly, then through helpers (SWIM §3.1,
// Lifeguard §IV-A).

import { type Address, sameAddress } from '../address.ts';
import type { AntiEntropy } from '../gossip/anti-entropy.ts';
import { hasUserState } from '../gossip/push-pull.ts';
import type { PingResult, Streams } from '../gossip/streams.ts';
import type { MeshEvent } from '../io.ts';
import { type Instant, State } from '../member.ts';
import type { Membership } from '../members/membership.ts';
import type { Restarts } from '../members/restarts.ts';
import type { Ack, Nack } from '../message.ts';
import type { Context } from '../state/context.ts';
import { countRtt } from '../state/counters.ts';
import type { Identity } from '../state/identity.ts';
import type { Slot } from '../state/member-table.ts';
import type { ProbeOrder } from '../state/probe-order.ts';
import type { Stalls } from '../state/stalls.ts';
import { Timer } from '../state/timers.ts';
import { Refusals } from './refusals.ts';
import { helperAt, newHelper, type Probe, sentAtOf } from './running-probe.ts';
import { TcpReachability } from './tcp-reachability.ts';

type Settled = Extract<MeshEvent, { type: 'probe' }>['answer'];

/** Protocol versions from which memberlist supports these messages. */
const PMAX_STREAM_PING = 3;
const PMAX_NACK = 4;

/** Periods between two push/pulls with members that are reached over streams only (X12: TCP-only members). */
const STREAM_EXCHANGE_PERIODS = 5;

export interface ProberParts {
	readonly order: ProbeOrder;
	readonly membership: Membership;
	readonly restarts: Restarts;
	readonly antiEntropy: AntiEntropy;
	readonly streams: Streams;
	readonly stalls: Stalls;
}

export class Prober {
	readonly #context: Context;
	readonly #order: ProbeOrder;
	readonly #membership: Membership;
	readonly #restarts: Restarts;
	readonly #antiEntropy: AntiEntropy;
	readonly #streams: Streams;
	readonly #reachability: TcpReachability;
	readonly #refusals: Refusals;
	#streamExchangeAt: Instant = Number.NEGATIVE_INFINITY;
	#probe: Probe | undefined;
	/**
	 * The last probe that was answered through a helper. The target's own ack may still arrive and give its round trip.
	 */
	#settledByHelper: Probe | undefined;
	readonly #isKnown = (slot: Slot): boolean => this.#context.table.isKnown(slot);
	readonly #isOther = (slot: Slot): boolean => slot !== this.#context.self && this.#context.table.isLive(slot);
	/** Fetches the delegate's state, which a node lacks if the cluster contacted it first. */
	readonly #exchangeUserState = (peer: Address): void => {
		if (hasUserState(this.#context)) this.#streams.pushPull(peer, true);
	};

	constructor(context: Context, { order, membership, restarts, antiEntropy, streams, stalls }: ProberParts) {
		this.#context = context;
		this.#order = order;
		this.#membership = membership;
		this.#restarts = restarts;
		this.#antiEntropy = antiEntropy;
		this.#streams = streams;
		this.#reachability = new TcpReachability(context, streams, stalls);
		this.#refusals = new Refusals(context, this.#reachability);
	}

	/** Whether a probe is waiting for an ack. */
	get isWaiting(): boolean {
		return this.#probe !== undefined;
	}

	/** Called by the probe timer: ends the last probe as failed if there was no ack, and starts the next one. */
	tick(): void {
		if (this.#probe) this.#fail(this.#probe);
		this.#probe = undefined;
		this.#start();
	}

	/**
	 * Called by the ack timer when no ack has arrived. The ping is repeated after half of `ackTimeoutMs`, because a lost
	 * packet is more likely than a failed member, and again when helpers are asked, after `ackTimeoutMs` (SWIM §3.1, X15:
	 * repeated pings).
	 */
	escalate(): void {
		const probe = this.#probe;
		if (!probe) return;
		const helpersAt = probe.startedAt + this.#context.config.ackTimeoutMs;
		if (this.#isSameMember(probe)) this.#pingAgain(probe);
		if (this.#context.now < helpersAt) this.#context.timers.set(Timer.ack, helpersAt);
		else this.#askHelpers(probe);
	}

	#pingAgain(probe: Probe): void {
		const repeat = { seqNo: this.#context.nextSeqNo(), sentAt: this.#context.now };
		probe.repeats = [...probe.repeats, repeat];
		this.#ping(probe.slot, probe.target, repeat.seqNo);
	}

	#askHelpers(probe: Probe): void {
		const context = this.#context;
		const slots = context.randomMembers(context.config.indirectProbes, (slot) => this.#mayHelp(slot, probe));
		probe.helpers = slots.map((slot) => newHelper(context.table.identity(slot)));
		for (const { identity: helper } of probe.helpers) {
			const nack = helper.vsn[1]! >= PMAX_NACK;
			const packet = context.codec.packet();
			packet.indirectPing(probe.seqNo, probe.target, nack, context.sourceFor(helper));
			context.outbox.sendWithUpdates(helper.address, packet);
			if (nack && this.#nackCounts(helper, probe)) probe.nacksExpected++;
		}
		if (context.config.streams && probe.target.vsn[1]! >= PMAX_STREAM_PING) {
			probe.stream = this.#streams.ping(probe.target, probe.seqNo, (result) => this.#onStreamResult(probe, result));
		}
	}

	#onStreamResult(probe: Probe, result: PingResult): void {
		probe.streamResult = result;
		if (result === 'answered') this.#reachability.listens(probe.slot, probe.target, probe.payloadIncarnation);
		if (result !== 'refused' || probe !== this.#probe) return;
		this.#refusals.askWitnesses(probe);
		this.#endIfRefused(probe);
	}

	/** Ends a probe early if refused streams prove that the member's process is gone (X18: refused streams). */
	#endIfRefused(probe: Probe): void {
		if (!this.#refusals.refusedBy(probe)) return;
		this.#fail(probe);
		this.#probe = undefined;
		const { timers, now, config } = this.#context;
		timers.set(Timer.probe, Math.max(now, probe.startedAt + config.protocolPeriodMs));
	}

	#mayHelp(slot: Slot, probe: Probe): boolean {
		const { verified } = this.#context;
		return slot !== probe.slot && this.#context.table.isAlive(slot) && verified.trusts(slot);
	}

	/** Returns whether the ack belongs to a probe. */
	ack(message: Ack, from: Address): boolean {
		const probe = this.#probe;
		const sentAt = probe && sentAtOf(probe, message.seqNo);
		if (!probe || sentAt === undefined) return this.#lateAck(message, from);
		this.#acked(probe, sentAt, from);
		this.#compareDigest(probe.target, message, from);
		return true;
	}

	/** Only a direct ack of a member with our extensions carries a digest (X2: view digest). */
	#compareDigest({ name }: Identity, { extension, digestA: a, digestB: b }: Ack, from: Address): void {
		const { config, observer, sums } = this.#context;
		if (extension === 0 || !config.extensions) return;
		observer.onDigest?.(name, { a, b }, sums.equals(a, b));
		this.#antiEntropy.compare(from, a, b, this.#exchangeUserState);
	}

	nack(message: Nack, from: Address): void {
		const probe = this.#probe;
		if (probe?.seqNo !== message.seqNo) return;
		probe.nacks++;
		const helper = helperAt(probe, from);
		if (!helper) return;
		helper.answer = 'nack';
		if (helper.dialed) helper.dialed = message.dialed ?? helper.dialed;
		this.#endIfRefused(probe);
	}

	/** Drops the running probe after a stall, because its ack may have been missed (X9: stalls). */
	abandon(): void {
		if (!this.#probe) return;
		this.#probe = undefined;
		this.#context.timers.clear(Timer.ack);
		this.#context.timers.set(Timer.probe, this.#context.now);
	}

	/**
	 * Pings a suspect with the accusation, outside the probe order. Its ack carries the refutation, but does not end
	 * the suspicion.
	 */
	remind(slot: Slot): void {
		this.#ping(slot, this.#context.table.identity(slot), this.#context.nextSeqNo());
	}

	/**
	 * Whether a nack can arrive before the probe ends: members with our extensions send it early enough (X8: short
	 * Lifeguard timeouts), others only if the probe's timeout is long.
	 */
	#nackCounts(helper: Identity, probe: Probe): boolean {
		const windowMs = probe.verdictAt - probe.startedAt;
		return helper.extension > 0 || windowMs > 2 * this.#context.config.ackTimeoutMs + NACK_ALLOWANCE_MS;
	}

	#start(): void {
		const context = this.#context;
		const { table, timers, config, now } = context;
		const slot = context.verified.nextToProbe() ?? this.#order.next(this.#isKnown, this.#isOther);
		if (slot === undefined || context.phase === 'leaving') {
			timers.set(Timer.probe, now + config.protocolPeriodMs);
			return;
		}
		const verdictAt = now + context.awareness.scale(config.protocolPeriodMs);
		const target = table.identity(slot);
		const seqNo = context.nextSeqNo();
		this.#probe = {
			seqNo,
			slot,
			target,
			payloadIncarnation: table.payloadIncarnation[slot]!,
			startedAt: now,
			verdictAt,
			repeats: NONE,
			helpers: NONE,
			nacksExpected: 0,
			nacks: 0,
			stream: undefined,
			streamResult: undefined,
		};
		context.counters.probes++;
		timers.set(Timer.probe, verdictAt);
		// For members with longer round trips, the first ack may still be on its way after half the timeout.
		const isNear = table.rttMs[slot]! <= config.ackTimeoutMs / 4;
		timers.set(Timer.ack, now + (isNear ? config.ackTimeoutMs / 2 : config.ackTimeoutMs));
		this.#ping(slot, target, seqNo);
		this.#reachability.checkNewMembers();
	}

	#ping(slot: Slot, target: Identity, seqNo: number): void {
		const context = this.#context;
		const packet = context.codec.packet();
		const suspect = context.table.state(slot) === State.suspect;
		// Buddy system (Lifeguard §IV-C): a ping to a suspect carries the accusation, before the ping, so that the ack
		// can carry the refutation.
		if (suspect)
			packet.message(context.codec.suspect(target.nameBytes, context.table.incarnation[slot]!, context.nameBytes));
		const digest = target.extension > 0 ? context.digestRequest : undefined;
		packet.ping(seqNo, target.nameBytes, digest, context.sourceFor(target));
		context.counters.pingsSent++;
		if (suspect) context.outbox.send(target.address, packet.finish({ crc: false }), 'probe');
		else context.outbox.sendWithUpdates(target.address, packet, target.extension > 0);
	}

	/** An ack from the member itself, or forwarded by a helper. */
	#acked(probe: Probe, sentAt: Instant, from: Address): void {
		const helper = sameAddress(from, probe.target.address) ? undefined : helperAt(probe, from);
		const tookMs = this.#context.now - probe.startedAt;
		const { counters, config } = this.#context;
		const answer = helper ? 'helper' : tookMs > config.ackTimeoutMs ? 'late' : 'direct';
		counters.probeAnswers[answer]++;
		if (helper) helper.answer = 'ack';
		if (answer !== 'direct') this.#emitProbe(probe, answer, answer === 'late' ? this.#context.now - sentAt : undefined);
		if (helper) this.#settledByHelper = probe;
		else {
			this.#noteRtt(probe, sentAt);
			this.#context.table.streamOnly[probe.slot] = 0;
			if (this.#isSameMember(probe)) this.#reachability.acked(probe.slot);
		}
		this.#context.observer.onProbe?.(probe.target.name, answer, tookMs);
		this.#succeed(probe);
	}

	/**
	 * Records the round-trip time of a direct ack that arrives after an indirect one. Ignoring these would bias the
	 * measurements towards fast acks.
	 */
	#lateAck({ seqNo }: Ack, from: Address): boolean {
		const probe = this.#settledByHelper;
		const sentAt = probe && sentAtOf(probe, seqNo);
		if (!probe || sentAt === undefined) return false;
		if (sameAddress(from, probe.target.address)) {
			this.#settledByHelper = undefined;
			this.#noteRtt(probe, sentAt);
		}
		return true;
	}

	#noteRtt(probe: Probe, sentAt: Instant): void {
		const tookMs = this.#context.now - sentAt;
		countRtt(this.#context.counters, tookMs);
		if (this.#isSameMember(probe)) this.#context.table.rttMs[probe.slot] = tookMs;
	}

	#succeed(probe: Probe): void {
		const context = this.#context;
		this.#probe = undefined;
		context.timers.clear(Timer.ack);
		// The next probe starts one period after this one, however long its timeout was.
		context.timers.set(Timer.probe, Math.max(context.now, probe.startedAt + context.config.protocolPeriodMs));
		if (this.#isSameMember(probe)) {
			context.verified.answered(probe.slot);
			this.#restarts.requestId(probe.slot);
			context.table.seenAt[probe.slot] = context.now;
			if (probe.streamResult === 'refused') this.#reachability.contradicted(probe.slot);
		}
		context.adjustHealth(-1);
	}

	#fail(probe: Probe): void {
		const context = this.#context;
		const answer = probe.streamResult === 'answered' ? 'stream' : 'none';
		context.counters.probeAnswers[answer]++;
		context.observer.onProbe?.(probe.target.name, answer, 0);
		this.#emitProbe(probe, answer);
		if (answer === 'stream') {
			this.#succeed(probe);
			if (this.#isSameMember(probe)) context.table.streamOnly[probe.slot] = 1;
			this.#exchangeOverStream(probe.target.address);
			return;
		}
		context.timers.clear(Timer.ack);
		context.verified.failed(probe.slot);
		// Missing nacks lower the local health, because this node may be the one that cannot receive (Lifeguard §IV-A).
		if (context.verified.trusts(probe.slot))
			context.adjustHealth(probe.nacksExpected > 0 ? Math.max(0, probe.nacksExpected - probe.nacks) : 1);
		// A member that has sent an alive message since the start, such as a refutation, is not suspected for this probe
		// (memberlist state.go: probeNode).
		if (!this.#isSameMember(probe) || context.table.payloadIncarnation[probe.slot]! > probe.payloadIncarnation) return;
		const refusedBy = this.#refusals.refusedBy(probe);
		this.#membership.suspectByProbe(probe.slot, {
			code: 'probe-failed',
			sentAt: probe.startedAt,
			helpers: probe.helpers.map(({ identity }) => identity.name),
			nacks: probe.nacks,
			stream: probe.stream !== undefined,
			...this.#refusals.streamAnswer(probe),
			...(refusedBy && { refusedBy }),
		});
		if (refusedBy) this.remind(probe.slot);
	}

	/**
	 * Without packets, gossip and anti-entropy do not reach the member, so push/pull over a stream keeps the views equal
	 * (X12: TCP-only members).
	 */
	#exchangeOverStream(target: Address): void {
		const { now, config } = this.#context;
		if (now - this.#streamExchangeAt < STREAM_EXCHANGE_PERIODS * config.protocolPeriodMs) return;
		this.#streamExchangeAt = now;
		this.#streams.pushPull(target, false);
	}

	/** Emits the event of a probe that was not answered in time. */
	#emitProbe(probe: Probe, answer: Settled, rttMs?: number): void {
		const context = this.#context;
		const isSameMember = this.#isSameMember(probe);
		context.outbox.emit({
			type: 'probe',
			member: probe.target.name,
			seqNo: probe.seqNo,
			sentAt: probe.startedAt,
			answer,
			helpers: probe.helpers.map(({ identity, answer: given }) => ({ name: identity.name, answer: given })),
			stream: probe.stream !== undefined,
			...(answer === 'none' && this.#refusals.streamAnswer(probe)),
			...(rttMs !== undefined && { rttMs }),
			lastAckAt: isSameMember ? context.table.seenAt[probe.slot]! : 0,
			lastRttMs: (isSameMember && context.table.rttMs[probe.slot]) || undefined,
		});
	}

	#isSameMember(probe: Probe): boolean {
		const { table } = this.#context;
		return (
			table.isKnown(probe.slot) && table.isLive(probe.slot) && table.identity(probe.slot).name === probe.target.name
		);
	}
}

const NONE: readonly never[] = [];

/** Allowance for the round trip to a helper without our extensions, on top of both timeouts. */
const NACK_ALLOWANCE_MS = 10;
