// Messages between longbow-mesh nodes: over ordered channels, and as unordered direct messages to older members.

import {
	type ChannelListener,
	type DirectMessage,
	isLive,
	type Memberlist,
	type MeshEvent,
	MessageKind,
	type NetworkInput,
	type StreamId,
} from '../../swim/index.ts';
import { readUint32 } from '../../wire/index.ts';
import type { Channel } from '../channels/channel.ts';
import { Channels, type ChannelsParts } from '../channels/channels.ts';
import type { Outgoing } from '../channels/outgoing.ts';
import { allocateRecord, isJobMessage, JOB_KIND, kindOf, RECORD_HEADER_BYTES } from '../channels/record.ts';
import { MeshError } from '../errors.ts';
import { decodeMessage, decodeReply, encodeMessage, encodeReply, REQUEST_ID_BYTES } from './envelope.ts';
import type { Messenger, OutgoingRequest, Receipt, Reply } from './messenger.ts';
import type { Topics } from './topics.ts';
import { Unordered, type UnorderedParts } from './unordered.ts';

export interface DirectMessengerParts
	extends Pick<ChannelsParts, 'transport' | 'security'>,
		Omit<UnorderedParts, 'receive'> {
	readonly machine: Memberlist;
	readonly topics: Topics;
	onJobMessage(from: Channel, body: Uint8Array): void;
}

interface Recipients {
	readonly channels: Channel[];
	/** Members that support messages, but not channels. */
	readonly older: string[];
}

export class DirectMessenger implements Messenger, ChannelListener {
	readonly unordered: Unordered;
	readonly #parts: DirectMessengerParts;
	/** By id. Not a `Map`, whose discarded tables keep finished requests alive until a full garbage collection. */
	readonly #pending: Record<number, OutgoingRequest> = {};
	/** Created by the first message. */
	#openChannels: Channels | undefined;
	/** Starts at random: a reply to the previous process with this name must not match a request of this one. */
	#lastRequest: number;

	constructor(parts: DirectMessengerParts) {
		this.#parts = parts;
		this.#lastRequest = parts.scope.runtime.random.uint32();
		this.unordered = new Unordered({ ...parts, receive: (from, kind, body) => this.#receive(from, kind, body) });
		parts.topics.onBusyChange = (isBusy) => {
			parts.command({ type: 'listen', isOpen: !isBusy });
			if (!isBusy) this.#openChannels?.scheduler.resume();
		};
	}

	get sizes(): ChannelListener['sizes'] {
		return this.#openChannels?.sizes ?? { queuedMessages: 0, queuedBytes: 0, links: 0 };
	}

	get #channels(): Channels {
		this.#openChannels ??= new Channels({
			...this.#parts,
			port: this.#parts.machine.channelPort(),
			isBusy: () => this.#parts.topics.isBusy,
			deliver: (channel, record) => {
				if (isJobMessage(record)) return this.#parts.onJobMessage(channel, record.subarray(RECORD_HEADER_BYTES));
				if (!channel.isLocal) this.#parts.machine.counters.messages.received++;
				this.#receive(channel.name, kindOf(record), record, channel);
			},
			restarted: (name) => this.#failRequests(name, 'restarted'),
		});
		return this.#openChannels;
	}

	publish(topic: string, bytes: Uint8Array): Promise<Receipt> {
		const { channels, older } = this.#recipients(this.#parts.others());
		const of = channels.length + older.length;
		// Without any channel the promise could resolve in this turn, and a loop that awaits it would block the process.
		if (channels.length === 0 || this.#parts.topics.hasSubscribers(topic)) channels.push(this.#channels.local);
		return this.#sendOneWay({ channels, older }, topic, bytes, of, false);
	}

	send(to: string, topic: string, bytes: Uint8Array): Promise<Receipt> {
		return this.#sendOneWay(this.#recipients([to]), topic, bytes, 1, true);
	}

	request(request: OutgoingRequest): () => void {
		const { topic, bytes, waitsFor, onReply } = request;
		// Small integers are the fastest keys.
		const id = ++this.#lastRequest & 0x3fff_ffff;
		const record = encodeMessage(topic, bytes, id);
		const { channels, older } = this.#recipients(waitsFor, (name) => onReply(name, unsupportedError(name)));
		if (older.length > 0) {
			this.unordered.send(older, record, bytes.length).catch((error) => {
				if (error instanceof MeshError) for (const name of older) onReply(name, error);
				else request.onError(error);
			});
		}
		if (channels.length > 0)
			for (const { name } of this.#channels.send(channels, record)) onReply(name, fullError(name));
		this.#pending[id] = request;
		return () => delete this.#pending[id];
	}

	/** Resolves when all recipients have acknowledged or lost the message. */
	sendJobMessage(to: readonly (string | Channel)[], body: Uint8Array): Promise<void> {
		const channels = to.flatMap((each) => (typeof each === 'string' ? (this.#channels.to(each) ?? []) : each));
		const record = allocateRecord(JOB_KIND, body.length);
		record.set(body, RECORD_HEADER_BYTES);
		return new Promise((resolve) => {
			if (channels.length === 0) resolve();
			else this.#channels.send(channels, record, ({ pending }) => pending === 0 && resolve());
		});
	}

	batch(from: string, bytes: Uint8Array): void {
		this.#channels.batch(from, bytes);
	}

	hello(from: string, message: DirectMessage, stream: StreamId): void {
		this.#channels.hello(from, message, stream);
	}

	/** Returns whether the input belongs to a link. */
	input(input: NetworkInput): boolean {
		return this.#openChannels?.links.input(input) ?? false;
	}

	note(event: MeshEvent): void {
		if (event.type !== 'state' && event.type !== 'update' && event.type !== 'restart') return;
		const { name } = event.member;
		this.#openChannels?.update(name, event.type === 'restart');
		if (event.type === 'state' && !isLive({ state: event.to })) this.#failRequests(name, 'died or left');
	}

	close(): void {
		this.#openChannels?.close();
	}

	#recipients(names: Iterable<string>, unsupported?: (name: string) => void): Recipients {
		const recipients: Recipients = { channels: [], older: [] };
		for (const name of names) {
			const channel = this.#channels.to(name);
			if (channel) recipients.channels.push(channel);
			else if (this.#parts.machine.understandsMessages(name)) recipients.older.push(name);
			else unsupported?.(name);
		}
		return recipients;
	}

	#sendOneWay(to: Recipients, topic: string, bytes: Uint8Array, of: number, countsSelf: boolean): Promise<Receipt> {
		const { scope, topics } = this.#parts;
		const { channels, older } = to;
		const record = encodeMessage(topic, bytes);
		const ordered = new Promise<Receipt>((resolve) => {
			const done = ({
				pending,
				local,
				acknowledgements,
			}: Pick<Outgoing, 'pending' | 'local' | 'acknowledgements'>): void => {
				// `publish` does not wait for busy local subscribers, because they may be waiting for it.
				if (pending > Number(local === 'blocked' && !countsSelf)) return;
				const receipt = { told: acknowledgements + Number(local === 'delivered' && countsSelf), of };
				// Without any response, this may still be the caller's turn of the event loop.
				if (acknowledgements > 0 || local !== 'none') resolve(receipt);
				else void scope.sleep(1).then(() => resolve(receipt));
			};
			if (channels.length === 0) done({ pending: 0, local: 'none', acknowledgements: 0 });
			else for (const { name } of this.#channels.send(channels, record, done)) topics.warnOfLoss(topic, fullText(name));
		});
		if (older.length === 0) return ordered;
		const unordered = this.unordered.send(older, record, bytes.length).catch((error) => topics.absorb(topic, error));
		return Promise.all([ordered, unordered]).then(([{ told }, more = 0]) => ({ told: told + more, of }));
	}

	/** With a channel, `bytes` is a record. Without one, it is the body of a direct message, and a step is running. */
	#receive(from: string, kind: MessageKind, bytes: Uint8Array, channel?: Channel): void {
		const { topics, scope } = this.#parts;
		const at = channel ? RECORD_HEADER_BYTES : 0;
		if (kind === MessageKind.published) {
			const message = decodeMessage(from, bytes, at);
			if (message && channel) topics.deliver(message);
			else if (message) topics.deliverSoon(message);
		} else if (kind === MessageKind.answer) {
			const reply = decodeReply(bytes, at + REQUEST_ID_BYTES);
			if (reply) this.#pending[readUint32(bytes, at)]?.onReply(from, reply);
		} else if (kind === MessageKind.question) {
			const message = decodeMessage(from, bytes, at + REQUEST_ID_BYTES);
			if (message === undefined) return;
			const id = readUint32(bytes, at);
			const reply = channel ? topics.respond(message) : topics.respondSoon(message);
			if (reply instanceof Promise) void scope.track(reply.then((given) => this.#reply(channel ?? from, id, given)));
			else this.#reply(channel ?? from, id, reply);
		}
	}

	/** A reply takes the way of its request, so it reaches the process that sent it. */
	#reply(to: Channel | string, id: number, reply: Reply): void {
		const record = encodeReply(id, reply);
		if (typeof to !== 'string') this.#channels.send([to], record);
		else if (reply instanceof MeshError) this.unordered.send([to], record, 0).catch(() => undefined);
		else {
			const fail = ({ message }: Error): void => this.#reply(to, id, new MeshError('MESH_HANDLER_FAILED', message));
			this.unordered.send([to], record, reply.length).catch(fail);
		}
	}

	#failRequests(name: string, what: string): void {
		for (const { waitsFor, onReply } of Object.values(this.#pending)) {
			if (waitsFor.has(name)) onReply(name, new MeshError('MESH_NO_ANSWER', `${name} ${what} before it replied`));
		}
	}
}

function unsupportedError(name: string): MeshError {
	return new MeshError(
		'MESH_NO_HANDLER',
		`${name} does not support messages: it runs an older version or other software`,
	);
}

function fullText(name: string): string {
	return `the send queue for ${name} is full; await earlier messages`;
}

function fullError(name: string): MeshError {
	return new MeshError('MESH_BUSY', fullText(name));
}
