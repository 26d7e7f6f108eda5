// The protocol of one node as a pure state machine: `step` takes an input and returns the actions to perform.

import { ipBytes } from './address.ts';
import { utf8 } from './bytes.ts';
import type { Codec } from './codec.ts';
import { Commands, ownMeta } from './commands.ts';
import type { Config, Limits } from './config.ts';
import type { Delegate } from './delegate.ts';
import { AntiEntropy } from './gossip/anti-entropy.ts';
import { Gossip } from './gossip/gossip.ts';
import { PropagationMeter } from './gossip/propagation-meter.ts';
import { pushPullIntervalMs, pushPullPartner } from './gossip/push-pull.ts';
import { Streams } from './gossip/streams.ts';
import { Inbox } from './inbox.ts';
import type { Input, Output } from './io.ts';
import { GracefulLeave } from './join/graceful-leave.ts';
import { Joiner } from './join/joiner.ts';
import { Reconnector } from './join/reconnect.ts';
import type { Instant, Member } from './member.ts';
import { Membership } from './members/membership.ts';
import { View } from './members/view.ts';
import type { ViewDigest } from './message.ts';
import type { MessageCommand, MessageOutput } from './message-io.ts';
import { IncomingMessages } from './messages/incoming.ts';
import { OutgoingMessages } from './messages/outgoing.ts';
import { LivenessChecks } from './probe/liveness-checks.ts';
import { Prober } from './probe/probe.ts';
import { Relays } from './probe/relay.ts';
import { type Random, randomBelow } from './random.ts';
import { Context } from './state/context.ts';
import type { Counters, ProbeAnswer } from './state/counters.ts';
import { IdentityPool, PROCESS_ID_VERSION } from './state/identity.ts';
import { NO_SLOT } from './state/member-table.ts';
import { ProbeOrder } from './state/probe-order.ts';
import { Rotation } from './state/rotation.ts';
import type { RejectedSource } from './state/source-limiter.ts';
import { Stalls } from './state/stalls.ts';
import { Timer } from './state/timers.ts';

/** The dependencies of a `Memberlist`. It uses no sockets or clock, and `random` is its only source of randomness. */
export interface MemberlistOptions {
	readonly config: Config;
	readonly codec: Codec;
	readonly random: Random;
	readonly delegate?: Delegate;
	/** Share one pool among the nodes of a process to keep each identity in memory once. */
	readonly identities?: IdentityPool;
}

const REAP_INTERVAL_MS = 10_000;
/** Timers that expire because an expected answer did not come. `probe` is one too while a probe waits for its ack. */
const ACK_TIMERS: readonly Timer[] = [
	Timer.relay,
	Timer.ack,
	Timer.suspicion,
	Timer.join,
	Timer.sync,
	Timer.liveness,
	Timer.stream,
	Timer.leave,
	Timer.message,
	Timer.rival,
];
/** Room for a ping, or an indirect ping, to a member with the longest name (255 bytes), with the name of this node (128). */
const SMALLEST_ROOM_BYTES = 550;

/**
 * How to drive it: pass every packet, stream event and command to `step` as it arrives, pass a `timeout` when
 * `deadline` has come, and perform the outputs in order. Before a `timeout` for which `countsSilence` is true, first
 * deliver what the sockets have already received (X9: stalls). `now` may start at any value and never goes back.
 */
export class Memberlist {
	private readonly context: Context;
	private readonly view: View;
	private readonly membership: Membership;
	private readonly prober: Prober;
	private readonly relays: Relays;
	private readonly gossip: Gossip;
	private readonly antiEntropy: AntiEntropy;
	private readonly livenessChecks: LivenessChecks;
	private readonly streams: Streams;
	private readonly joiner: Joiner;
	private readonly rotation: Rotation;
	private readonly reconnector: Reconnector;
	private readonly propagationMeter: PropagationMeter;
	private readonly gracefulLeave: GracefulLeave;
	private readonly incoming: IncomingMessages;
	private readonly outgoing: OutgoingMessages;
	private readonly inbox: Inbox;
	private readonly commands: Commands;
	readonly #onTimer: Readonly<Record<Timer, () => void>>;
	private readonly stalls: Stalls;
	/**
	 * Called with the view digest in each direct ack of a member that speaks our extensions, and whether it equals ours
	 * (rule X2). It must not call `step`.
	 */
	onDigest?: (member: string, digest: ViewDigest, agrees: boolean) => void;
	/** Called when a probe ends, with the round trip if the member itself answered by packet. It must not call `step`. */
	onProbe?: (member: string, answer: ProbeAnswer, rttMs: number) => void;

	/** @throws {RangeError} when packets are too short for a member's name and address. */
	constructor(options: MemberlistOptions) {
		const { codec, config } = options;
		if (codec.packetRoom < SMALLEST_ROOM_BYTES) {
			throw new RangeError(
				`packetBytes: ${config.packetBytes} leaves ${codec.packetRoom} bytes beside label and encryption; ${SMALLEST_ROOM_BYTES} are needed`,
			);
		}
		const identities = options.identities ?? new IdentityPool((meta) => codec.decodeTags(meta));
		const { random, delegate = {} } = options;
		const context = new Context({ config, codec, random, delegate, identities, observer: this });
		const order = new ProbeOrder(random);
		this.context = context;
		this.view = new View(context, order);
		this.membership = new Membership(context, this.view);
		this.antiEntropy = new AntiEntropy(context);
		this.incoming = new IncomingMessages(context);
		this.streams = new Streams(context, this.membership, this.incoming);
		this.outgoing = new OutgoingMessages(context, this.streams);
		this.stalls = new Stalls(context);
		const { membership, antiEntropy, incoming, streams, outgoing, stalls } = this;
		this.prober = new Prober(context, {
			order,
			membership,
			restarts: this.view.restarts,
			antiEntropy,
			streams,
			stalls,
		});
		this.rotation = new Rotation(context);
		this.joiner = new Joiner(context, membership, antiEntropy, streams);
		this.relays = new Relays(context, streams);
		this.gossip = new Gossip(context);
		this.livenessChecks = new LivenessChecks(context, antiEntropy);
		this.reconnector = new Reconnector(context, this.joiner, antiEntropy, this.rotation);
		this.propagationMeter = new PropagationMeter(context, this.rotation);
		this.gracefulLeave = new GracefulLeave(context, membership);
		const { prober, joiner, relays, livenessChecks, propagationMeter, gracefulLeave } = this;
		const parts = { membership, joiner, gracefulLeave, incoming, outgoing };
		this.commands = new Commands(context, parts);
		this.inbox = new Inbox(context, { ...parts, prober, relays, antiEntropy, livenessChecks, propagationMeter });
		this.#onTimer = this.#timerHandlers();
	}

	/**
	 * Processes one input at the given instant and returns the actions to perform, in order. Callers must also read
	 * `messages` after each step, because the next step clears it. Never throws because of input from a peer.
	 */
	step(now: Instant, input: Input | MessageCommand): readonly Output[] {
		const context = this.context;
		context.outbox.clear();
		const before = context.now;
		context.now = Math.max(now, before);
		if (input.type === 'start') this.#start(input);
		else if (context.phase === 'stopped' || context.phase === 'new') this.commands.reject(input);
		else {
			this.#noticeStall(before);
			this.#take(input);
			this.gossip.schedule();
		}
		return context.outbox.outputs;
	}

	/** The direct messages and delivery results of the last step (rule X20). */
	get messages(): readonly MessageOutput[] {
		return this.context.outbox.messages;
	}

	/** Whether the member is live and supports direct messages. */
	understandsMessages(name: string): boolean {
		return this.outgoing.understands(this.context.table.findName(utf8(name)));
	}

	/** When to call `step` with `timeout` if nothing happens before; Infinity when there is nothing to wait for. */
	get deadline(): Instant {
		return this.context.timers.deadline;
	}

	/**
	 * Whether a `timeout` at that instant would count a missing answer against a member: its ack may lie unread in a
	 * socket.
	 */
	countsSilence(at: Instant): boolean {
		const { timers } = this.context;
		for (const timer of ACK_TIMERS) if (timers.at(timer) <= at) return true;
		return this.prober.isWaiting && timers.at(Timer.probe) <= at;
	}

	/**
	 * The internal objects of the machine; their names and fields can change in any version.
	 * @deprecated Journals no longer contain snapshots.
	 */
	get parts(): Readonly<Record<string, object>> {
		return Object.fromEntries(Object.entries(this).filter(([, part]) => typeof part === 'object'));
	}

	/**
	 * Reattaches the delegate after the `parts` of another machine were copied into this one, which was not started.
	 * @deprecated Journals no longer contain snapshots.
	 */
	resume(): void {
		this.view.resume();
		this.context.delegate.attach?.(this.commands.delegateHost(this));
	}

	/** @internal The inputs of the readiness check other than digests. */
	get joinProgress(): { readonly isPending: boolean; readonly hasAgreedOverStream: boolean } {
		const isPending = this.joiner.awaitsUserState || this.membership.ownName.rivalCheck.isPending;
		return { isPending, hasAgreedOverStream: this.context.hasAgreedOverStream };
	}

	/** The configuration, with defaults filled in. */
	get config(): Config {
		return this.context.config;
	}

	/** The live counters, not a copy. */
	get counters(): Readonly<Counters> {
		return this.context.counters;
	}

	/** Local health (Lifeguard awareness): 0 best, 7 worst. */
	get health(): number {
		return this.context.awareness.score;
	}

	/** The digest of the live members of this view (X2: view digest). */
	get digest(): ViewDigest {
		return this.context.sums.digest;
	}

	/** Current sizes of the tables that input from the network can fill; their limits are in `config.limits`. */
	get sizes(): Readonly<
		Omit<Limits, 'relaysPerSecond' | 'nonsensePerSecond'> & { updates: number; messages: number; messageBytes: number }
	> {
		const { table, tombstones, book, outbox, sourceLimiter } = this.context;
		return {
			members: table.size,
			silentTombstones: tombstones.size,
			bookAddresses: book.size,
			relays: this.relays.size,
			streams: this.streams.most,
			streamBytes: this.streams.heldBytes,
			sources: sourceLimiter.size,
			userBroadcasts: outbox.queue.userMessages,
			updates: outbox.queue.updates,
			messages: this.outgoing.load.messages,
			messageBytes: this.outgoing.load.bytes,
		};
	}

	/** Hosts whose traffic was rejected most often, the worst first. */
	refusedSources(most: number): RejectedSource[] {
		return this.context.sourceLimiter.worst(most);
	}

	/** This node as a member. Throws before the start. */
	get self(): Member {
		return this.context.table.snapshot(this.context.self);
	}

	/**
	 * All known members including this one, dead and left ones until they are forgotten; in byte order of their names.
	 */
	members(): Member[] {
		const { table } = this.context;
		const members: Member[] = [];
		for (let slot = 0; slot < table.slots; slot++) if (table.isKnown(slot)) members.push(table.snapshot(slot));
		return members.sort((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0));
	}

	/** A member by name; undefined when it is not known. */
	member(name: string): Member | undefined {
		const slot = this.context.table.findName(utf8(name));
		return slot === NO_SLOT ? undefined : this.context.table.snapshot(slot);
	}

	/** When a suspect will be declared dead unless it refutes; undefined when the member is not suspected. */
	deadAt(name: string): Instant | undefined {
		const slot = this.context.table.findName(utf8(name));
		return slot === NO_SLOT ? undefined : this.view.deadAt(slot);
	}

	/** How the member answered its last probe: `stream` when packets do not get through (X12: TCP-only members). */
	path(name: string): 'udp' | 'stream' {
		const slot = this.context.table.findName(utf8(name));
		return slot !== NO_SLOT && this.context.table.streamOnly[slot] ? 'stream' : 'udp';
	}

	/** How long the oldest member update has been in the broadcast queue, in milliseconds; 0 when there is none. */
	get oldestUpdateMs(): number {
		return this.context.outbox.queue.oldestUpdateMs;
	}

	/** Round trip of the member's last direct ack in milliseconds; undefined before the first one. */
	rttMs(name: string): number | undefined {
		const slot = this.context.table.findName(utf8(name));
		return slot === NO_SLOT ? undefined : this.context.table.rttMs[slot] || undefined;
	}

	#start({ advertise, incarnation, processId, known, remembered = [] }: Extract<Input, { type: 'start' }>): void {
		const context = this.context;
		const addr = ipBytes(advertise.host);
		if (context.phase !== 'new') throw new TypeError('start: the node has already been started');
		if (!addr) throw new RangeError(`advertise: ${JSON.stringify(advertise.host)} is not an IP address`);
		if (!context.admission.allowsAddress(addr)) {
			throw new RangeError(
				`advertise: ${advertise.host} is not in allowCidrs, so other members would reject this node`,
			);
		}
		context.phase = 'running';
		this.stalls.start();
		const hasId = context.config.extensions && context.extensionVersion >= PROCESS_ID_VERSION;
		const fields = {
			processId: hasId ? (processId ?? (context.random.uint32() || 1)) : undefined,
			name: context.nameBytes,
			addr,
			port: advertise.port,
			meta: ownMeta(context, context.config.tags),
			vsn: Uint8Array.from(context.config.vsn),
		};
		this.membership.insertSelf(fields, incarnation);
		if (known) this.view.takeOver(known);
		for (const { name, address } of remembered) {
			if (context.admission.allowsHost(address.host)) context.book.addRemembered(address, utf8(name));
		}
		const soon = (withinMs: number): Instant => context.now + randomBelow(context.random, Math.max(1, withinMs));
		context.timers.set(Timer.probe, soon(context.config.protocolPeriodMs));
		context.timers.set(Timer.reap, context.now + REAP_INTERVAL_MS);
		if (context.config.streams) context.timers.set(Timer.pushPull, soon(context.config.pushPullIntervalMs));
		this.rotation.start();
		this.joiner.start();
		this.reconnector.start();
		this.propagationMeter.start();
		context.delegate.attach?.(this.commands.delegateHost(this));
	}

	/** Postpones or drops pending timeouts after a stall (rule X9). */
	#noticeStall(lastStepAt: Instant): void {
		const lateMs = this.stalls.notice(lastStepAt);
		if (lateMs === 0) return;
		this.prober.abandon();
		this.outgoing.delay(lateMs);
		this.view.delaySuspicions(lateMs);
		this.relays.drop();
		this.livenessChecks.drop();
	}

	#take(input: Exclude<Input, { type: 'start' }> | MessageCommand): void {
		switch (input.type) {
			case 'packet':
				this.inbox.read(input.from, input.bytes);
				break;
			case 'accept':
			case 'connected':
			case 'data':
			case 'end':
			case 'fail':
				this.streams.input(input);
				break;
			case 'timeout':
				for (let due = this.#takeDue(); due !== undefined; due = this.#takeDue()) this.#onTimer[due]();
				break;
			default:
				this.commands.perform(input);
		}
	}

	#takeDue(): Timer | undefined {
		return this.context.timers.takeDue(this.context.now);
	}

	#pushPull(): void {
		const context = this.context;
		const { table, config } = context;
		context.timers.set(Timer.pushPull, context.now + pushPullIntervalMs(config.pushPullIntervalMs, table.live));
		const partner = pushPullPartner(context);
		if (partner) this.streams.pushPull(partner.address, false);
	}

	#reap(): void {
		this.context.timers.set(Timer.reap, this.context.now + REAP_INTERVAL_MS);
		this.view.reap();
		this.incoming.reap();
	}

	#leave(): void {
		this.gracefulLeave.tick();
		if (this.context.phase === 'stopped') this.outgoing.stop();
	}

	#timerHandlers(): Readonly<Record<Timer, () => void>> {
		return {
			[Timer.relay]: () => this.relays.expire(),
			[Timer.ack]: () => this.prober.escalate(),
			[Timer.probe]: () => this.prober.tick(),
			[Timer.suspicion]: () => this.view.expireSuspicions((slot) => this.prober.remind(slot)),
			[Timer.join]: () => this.joiner.tick(),
			[Timer.sync]: () => this.antiEntropy.retry(),
			[Timer.liveness]: () => this.livenessChecks.expire(),
			[Timer.stream]: () => this.streams.expire(),
			[Timer.leave]: () => this.#leave(),
			[Timer.gossip]: () => this.gossip.tick(),
			[Timer.pushPull]: () => this.#pushPull(),
			[Timer.reconnect]: () => this.reconnector.tick(),
			[Timer.reap]: () => this.#reap(),
			[Timer.beacon]: () => this.propagationMeter.tick(),
			[Timer.rival]: () => this.membership.ownName.rivalCheck.tick(),
			[Timer.message]: () => this.outgoing.tick(),
		};
	}
}
