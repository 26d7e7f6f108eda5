// Messages between longbow-mesh nodes: over ordered channels, and as unordered direct messages to older members.

import { isLive, Kind, type Memberlist, type MeshEvent } from '../../swim/index.ts';
import { readUint32 } from '../../wire/index.ts';
import type { Channel } from '../channels/channel.ts';
import type { ChannelHub } from '../channels/channel-hub.ts';
import type { Channels } from '../channels/channels.ts';
import type { Outgoing } from '../channels/outgoing.ts';
import { RECORD_HEADER_BYTES } from '../channels/record.ts';
import { MeshError } from '../errors.ts';
import type { Scope } from '../scope.ts';
import type { DirectMessages } from './direct-messages.ts';
import { decodeMessage, decodeReply, encodeMessage, encodeReply, REQUEST_ID_BYTES } from './envelope.ts';
import type { Messenger, OutgoingRequest, Receipt, Reply } from './messenger.ts';
import type { Topics } from './topics.ts';

export interface ChannelMessengerParts {
	readonly scope: Scope;
	readonly machine: Memberlist;
	readonly topics: Topics;
	readonly channelHub: ChannelHub;
	readonly direct: DirectMessages;
	/** Names of the other alive and suspect members. */
	others(): ReadonlySet<string>;
}

interface Recipients {
	readonly channels: Channel[];
	/** Members that support messages, but not channels. */
	readonly older: string[];
}

type Progress = Pick<Outgoing, 'pending' | 'local' | 'acknowledgements'>;

export class ChannelMessenger implements Messenger {
	readonly #parts: ChannelMessengerParts;
	/** By id. Not a `Map`, whose discarded tables keep finished requests alive until a full garbage collection. */
	readonly #pending: Record<number, OutgoingRequest> = {};
	/** Starts at random: a reply to the previous process with this name must not match a request of this one. */
	#lastRequest: number;

	constructor(parts: ChannelMessengerParts) {
		const { scope, channelHub, direct } = parts;
		this.#parts = parts;
		this.#lastRequest = scope.runtime.random.uint32();
		channelHub.on(Kind.oneWay, (from, record) => this.#receiveOneWay(from, record));
		channelHub.on(Kind.request, (from, record) => this.#receiveRequest(from, record));
		channelHub.on(Kind.reply, (from, record) => this.#receiveReply(from, record));
		channelHub.onRestart = (name) => this.#failRequests(name, 'restarted');
		direct.onReply = (from, id, reply) => this.#pending[id]?.onReply(from, reply);
	}

	get #channels(): Channels {
		return this.#parts.channelHub.channels;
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
			this.#parts.direct.send(older, record, bytes.length).catch((error) => {
				if (error instanceof MeshError) for (const name of older) onReply(name, error);
				else request.onError(error);
			});
		}
		if (channels.length > 0)
			for (const { name } of this.#channels.send(channels, record)) onReply(name, fullError(name));
		this.#pending[id] = request;
		return () => delete this.#pending[id];
	}

	note(event: MeshEvent): void {
		if (event.type === 'state' && !isLive({ state: event.to })) this.#failRequests(event.member.name, 'died or left');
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
		const { scope, topics, direct } = this.#parts;
		const { channels, older } = to;
		const record = encodeMessage(topic, bytes);
		const ordered = new Promise<Receipt>((resolve) => {
			const done = ({ pending, local, acknowledgements }: Progress): void => {
				// `publish` does not wait for busy local subscribers, because they may be waiting for it.
				const skipsLocal = local === 'blocked' && !countsSelf;
				const awaited = skipsLocal ? pending - 1 : pending;
				if (awaited > 0) return;
				const isSelfTold = local === 'delivered' && countsSelf;
				const receipt = { told: isSelfTold ? acknowledgements + 1 : acknowledgements, of };
				// Without any response, this may still be the caller's turn of the event loop.
				if (acknowledgements > 0 || local !== 'none') resolve(receipt);
				else void scope.sleep(1).then(() => resolve(receipt));
			};
			if (channels.length === 0) done({ pending: 0, local: 'none', acknowledgements: 0 });
			else for (const { name } of this.#channels.send(channels, record, done)) topics.warnOfLoss(topic, fullText(name));
		});
		if (older.length === 0) return ordered;
		const unordered = direct.send(older, record, bytes.length).catch((error) => topics.absorb(topic, error));
		return Promise.all([ordered, unordered]).then(([{ told }, more = 0]) => ({ told: told + more, of }));
	}

	#receiveOneWay(from: Channel, record: Uint8Array): void {
		const message = decodeMessage(from.name, record, RECORD_HEADER_BYTES);
		if (message) this.#parts.topics.deliver(message);
	}

	/** The reply takes the channel of its request, so it reaches the process that sent it. */
	#receiveRequest(from: Channel, record: Uint8Array): void {
		const message = decodeMessage(from.name, record, RECORD_HEADER_BYTES + REQUEST_ID_BYTES);
		if (message === undefined) return;
		const id = readUint32(record, RECORD_HEADER_BYTES);
		const reply = this.#parts.topics.respond(message);
		if (reply instanceof Promise) void this.#parts.scope.track(reply.then((given) => this.#reply(from, id, given)));
		else this.#reply(from, id, reply);
	}

	#reply(to: Channel, id: number, reply: Reply): void {
		this.#channels.send([to], encodeReply(id, reply));
	}

	#receiveReply(from: Channel, record: Uint8Array): void {
		const reply = decodeReply(record, RECORD_HEADER_BYTES + REQUEST_ID_BYTES);
		if (reply) this.#pending[readUint32(record, RECORD_HEADER_BYTES)]?.onReply(from.name, reply);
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
