// The channels of a node: finds the process behind a member's name, and queues messages within the memory limits.

import {
	type Address,
	type ChannelListener,
	type ChannelPort,
	type DirectMessage,
	type Instant,
	type StreamId,
	WireError,
} from '../../swim/index.ts';
import { BatchFlag, readBatch } from '../../wire/index.ts';
import { detached } from '../async-context.ts';
import type { Clock } from '../clock.ts';
import type { Scope } from '../scope.ts';
import { Channel, type ChannelHost, RETRANSMIT_MS, UNKNOWN_PROCESS } from './channel.ts';
import { CHANNEL_LIMITS } from './limits.ts';
import { Links, type LinksParts } from './links.ts';
import { Outgoing, type Sender } from './outgoing.ts';
import { rulesOf } from './record.ts';
import { type Consumer, Scheduler, STALL_MS_MAX } from './scheduler.ts';

const SWEEP_MS = 15_000;
/** How long the positions of a former member are kept: longer than it can retransmit. */
const RETENTION_MS = 2 * STALL_MS_MAX;

export interface ChannelsParts extends Omit<LinksParts, 'runtime'>, Consumer {
	readonly scope: Scope;
	dropped(channel: Channel, record: Uint8Array): void;
	/** The process that this member's messages were sent to has ended. */
	restarted(name: string): void;
	/** Whether the process is running its `exit` listeners, so that no later turn can send. */
	isExiting(): boolean;
}

/** The channels to the processes that have used one name. */
interface Peer {
	readonly channels: Map<number, Channel>;
	/** Receives new messages. If undefined, the member's record decides. */
	current: Channel | undefined;
	liveAt: Instant;
}

export class Channels implements ChannelHost, ChannelListener, Sender {
	readonly port: ChannelPort;
	readonly links: Links;
	readonly clock: Clock;
	readonly scheduler: Scheduler;
	readonly local: Channel;
	receiveBytes = 0;
	readonly #parts: ChannelsParts;
	readonly #peers = new Map<string, Peer>();
	queuedMessages = 0;
	queuedBytes = 0;
	/** New streams start after all discarded ones, whose positions a peer may still have. */
	#start = 0;

	constructor(parts: ChannelsParts) {
		const { port, scope } = parts;
		this.#parts = parts;
		this.port = port;
		this.clock = scope.runtime.clock;
		this.links = new Links({ ...parts, runtime: scope.runtime });
		this.scheduler = new Scheduler(scope, parts);
		this.local = new Channel(this, port.name, port.processId, 0);
		this.#sweep();
	}

	get time(): number {
		return this.scheduler.time;
	}

	get sizes(): ChannelListener['sizes'] {
		return { queuedMessages: this.queuedMessages, queuedBytes: this.queuedBytes, links: this.links.size };
	}

	/** The channel for new messages; undefined unless the member is live and has channels. */
	to(name: string): Channel | undefined {
		if (name === this.port.name) return this.local;
		const current = this.#peers.get(name)?.current;
		if (current) return current;
		const route = this.port.route(name);
		return route && this.#select(name, route.processId ?? UNKNOWN_PROCESS);
	}

	/** Queues a record for at least one channel, and returns those that had no room for it. */
	send(to: readonly Channel[], record: Uint8Array, onChange?: (message: Outgoing) => void): Channel[] {
		const { delaysLeave } = rulesOf(record);
		const isWork = delaysLeave === 'local' ? to.length === 1 && to[0] === this.local : delaysLeave;
		const release = isWork ? this.scheduler.hold() : undefined;
		const message = new Outgoing(this, record, to, () => {
			if (message.pending === 0) release?.();
			onChange?.(message);
		});
		const hasRoom = this.#makeRoom();
		const full: Channel[] = [];
		for (const channel of to) {
			if (hasRoom && channel.outgoing.accepts(record)) channel.outgoing.push(message);
			else full.push(channel);
			this.wake(channel);
		}
		for (const channel of full) {
			message.settle(channel.isLocal, false);
			this.dropped(channel, record);
		}
		if (this.#parts.isExiting()) this.flushLast();
		return full;
	}

	batch(from: string, bytes: Uint8Array): void {
		try {
			const batch = readBatch(bytes);
			const channel = this.#from(from, batch.from);
			if (batch.to === this.port.processId) channel.receive(batch);
			else if (!(batch.flags & BatchFlag.wrongProcess)) channel.reject(batch.to);
		} catch (error) {
			if (!(error instanceof WireError)) throw error;
			this.port.countRejected(error.code);
		}
	}

	hello(from: string, { life, number: to, body }: DirectMessage, stream: StreamId): void {
		const channel = this.#from(from, life);
		const link = this.links.accept(channel, stream, body);
		if (link === undefined) return;
		if (to === this.port.processId) channel.signal(link, BatchFlag.poll);
		else channel.reject(to, link);
	}

	sendPacket(to: Address, batch: Uint8Array): void {
		this.#parts.transport.perform({ type: 'packet', to, bytes: this.port.packet(batch) });
	}

	wake(channel: Channel): void {
		this.scheduler.wake(channel);
	}

	dropped(channel: Channel, record: Uint8Array): void {
		this.#parts.dropped(channel, record);
	}

	redirect(name: string, addressed: number, actual: number): void {
		const peer = this.#peers.get(name);
		const channel = peer?.channels.get(addressed);
		if (channel === undefined || addressed === actual) return;
		if (channel === peer?.current) {
			const successor = this.#select(name, actual);
			// Messages for an earlier process are never passed on, because it may have received them.
			if (addressed === UNKNOWN_PROCESS) channel.outgoing.moveTo(successor.outgoing);
			else this.#parts.restarted(name);
			successor.wake();
		}
		channel.abort();
	}

	/** Follows a change of the member's record. */
	update(name: string, hasRestarted: boolean): void {
		const peer = this.#peers.get(name);
		if (peer === undefined) return;
		const route = this.port.route(name);
		peer.liveAt = this.clock.now();
		if (route === undefined) {
			peer.current = undefined;
			for (const channel of peer.channels.values()) channel.abort();
		} else if (hasRestarted && route.processId !== undefined) {
			for (const id of [...peer.channels.keys()]) this.redirect(name, id, route.processId);
		}
	}

	/** Sends what it can without waiting. It ends the links, because a socket may hold data until the next microtask. */
	flushLast(): void {
		for (const channel of this.#all()) if (!channel.isLocal) channel.flushLast();
		this.links.closeIdle(0);
	}

	/** Gives up all messages after a last attempt. Local subscribers still get theirs, after the caller's code. */
	close(): void {
		const { local } = this;
		const undelivered = local.outgoing.recordsFrom(local.incoming.delivered);
		this.flushLast();
		for (const channel of this.#all()) channel.dispose();
		void detached(async () => {
			await undefined;
			for (const record of undelivered) if (rulesOf(record).waitsForSubscribers) this.#parts.deliver(local, record);
		});
	}

	/** An unexpected process can be newer or older than the known one, so the next message first requests the id. */
	#from(name: string, processId: number): Channel {
		const known = this.#peers.get(name)?.channels.get(processId);
		if (known) return known;
		const expected = this.to(name);
		if (expected && expected.processId !== processId) this.#select(name, UNKNOWN_PROCESS);
		return this.#channel(name, processId);
	}

	#select(name: string, processId: number): Channel {
		const channel = this.#channel(name, processId);
		this.#peers.get(name)!.current = channel;
		return channel;
	}

	#channel(name: string, processId: number): Channel {
		const peer: Peer = this.#peers.get(name) ?? { channels: new Map(), current: undefined, liveAt: this.clock.now() };
		const channel = peer.channels.get(processId) ?? new Channel(this, name, processId, this.#start);
		this.#peers.set(name, peer);
		peer.channels.set(processId, channel);
		for (const oldest of peer.channels.values()) {
			if (peer.channels.size > CHANNEL_LIMITS.processes && oldest !== peer.current) this.#discard(peer, oldest);
		}
		return channel;
	}

	#discard(peer: Peer, channel: Channel): void {
		peer.channels.delete(channel.processId);
		this.#start = Math.max(this.#start, channel.outgoing.end);
		channel.dispose();
	}

	#all(): Channel[] {
		return [this.local, ...[...this.#peers.values()].flatMap(({ channels }) => [...channels.values()])];
	}

	/** At the total limit, stalled queues are dropped, the longest first. */
	#makeRoom(): boolean {
		const limit = CHANNEL_LIMITS.totalQueueBytes;
		if (this.queuedBytes <= limit) return true;
		const stalled = this.#all().filter(({ outgoing }) => outgoing.stalledMs(this.time) >= RETRANSMIT_MS);
		stalled.sort((a, b) => a.outgoing.bytes - b.outgoing.bytes);
		while (this.queuedBytes > limit && stalled.length > 0) stalled.pop()!.abort();
		return this.queuedBytes <= limit;
	}

	#sweep(): void {
		const now = this.clock.now();
		this.links.closeIdle();
		for (const [name, peer] of this.#peers) {
			if (now - peer.liveAt < RETENTION_MS || this.port.route(name)) continue;
			for (const channel of peer.channels.values()) this.#discard(peer, channel);
			this.#peers.delete(name);
		}
		this.#parts.scope.after(SWEEP_MS, () => this.#sweep());
	}
}
