// The unordered direct messages of the state machine (X20: direct messages), for members without channels and for delegates.

import {
	type Command,
	type Delegate,
	Kind,
	type Memberlist,
	type MessageCommand,
	type MessageKind,
	type MessageOutput,
} from '../../swim/index.ts';
import { readUint32 } from '../../wire/index.ts';
import { MeshError, meshError, stoppedError } from '../api/errors.ts';
import { kindOf, RECORD_HEADER_BYTES } from '../channels/record.ts';
import type { Scope } from '../runtime/scope.ts';
import { decodeMessage, decodeReply, decodeTopic, encodeReply, REQUEST_ID_BYTES } from './envelope.ts';
import type { Reply } from './messenger.ts';
import type { Topics } from './topics.ts';

type Result = Exclude<MessageOutput, { type: 'message' }>;

export interface DirectMessagesParts {
	readonly scope: Scope;
	readonly machine: Memberlist;
	readonly topics: Topics;
	/** Receives the broadcasts of other members' delegates. */
	readonly delegate: Delegate | undefined;
	/** Names of the other alive and suspect members. */
	others(): ReadonlySet<string>;
	/** Passes a command to the state machine. */
	command(command: MessageCommand | Extract<Command, { type: 'broadcast' }>): void;
}

export class DirectMessages {
	/** Receives the replies to this node's requests. */
	onReply: ((from: string, id: number, reply: Reply) => void) | undefined;
	readonly #parts: DirectMessagesParts;
	readonly #results = new Map<number, (result: Result) => void>();
	#commands = 0;

	constructor(parts: DirectMessagesParts) {
		this.#parts = parts;
		parts.machine.rejectsMessage = (from, body) => parts.topics.rejects(from, decodeTopic(body, 0));
	}

	/** Resolves to the number of acknowledgements. @throws {RangeError | MeshError} if nothing was sent. */
	async send(to: readonly string[], record: Uint8Array, dataBytes: number): Promise<number> {
		const sent = this.#send(kindOf(record) as MessageKind, record.subarray(RECORD_HEADER_BYTES), to);
		const result = await this.#parts.scope.beforeClose(sent);
		if (result.type === 'refused') throw sendError(result, dataBytes);
		return result.told;
	}

	/**
	 * Sends a delegate's message to all members. It is also gossiped if a member does not support direct messages, or if
	 * this node is still alone, so that the first members to join receive it.
	 * @throws {MeshError} `MESH_BUSY`
	 */
	broadcast(body: Uint8Array, key: string | undefined): void {
		const { others, machine, command } = this.#parts;
		if (others().size === 0 || [...others()].some((name) => !machine.understandsMessages(name))) {
			command({ type: 'broadcast', body, ...(key !== undefined && { key }) });
		}
		let result: Result | undefined;
		void this.#send(Kind.delegate, body, undefined, (given) => {
			result = given;
		});
		if (result?.type === 'refused') throw sendError(result, body.length);
	}

	/** Processes a message output of the state machine. */
	note(output: MessageOutput): void {
		if (output.type === 'message') this.#receive(output.from, output.kind, output.body);
		else {
			this.#results.get(output.id)?.(output);
			this.#results.delete(output.id);
		}
	}

	/** A step is running, so subscribers and handlers are called after it. */
	#receive(from: string, kind: MessageKind, body: Uint8Array): void {
		const { delegate, machine, topics, scope } = this.#parts;
		if (kind === Kind.delegate) delegate?.userMessage?.(body, machine.member(from)?.address);
		else if (kind === Kind.reply) {
			const reply = decodeReply(body, REQUEST_ID_BYTES);
			if (reply) this.onReply?.(from, readUint32(body, 0), reply);
		} else if (kind === Kind.request) {
			const message = decodeMessage(from, body, REQUEST_ID_BYTES);
			const id = readUint32(body, 0);
			if (message) void scope.track(topics.respondSoon(message).then((reply) => this.#reply(from, id, reply)));
		} else {
			const message = decodeMessage(from, body, 0);
			if (message) topics.deliverSoon(message, true);
		}
	}

	/** If the data cannot be sent, the caller gets the reason instead. */
	#reply(to: string, id: number, reply: Reply): void {
		const isError = reply instanceof MeshError;
		this.send([to], encodeReply(id, reply), isError ? 0 : reply.length).catch(({ message }: Error) => {
			if (!isError) this.#reply(to, id, meshError('MESH_HANDLER_FAILED', message));
		});
	}

	/** `onResult` receives the result synchronously. */
	#send(
		kind: MessageKind,
		body: Uint8Array,
		to?: readonly string[],
		onResult?: (result: Result) => void,
	): Promise<Result> {
		const id = ++this.#commands;
		const sent = new Promise<Result>((resolve) => {
			this.#results.set(id, (result) => {
				onResult?.(result);
				resolve(result);
			});
			this.#parts.command({ type: 'tell', id, kind, body, ...(to && { to }) });
		});
		// A leaving node does not wait for its own requests.
		return kind === Kind.request ? sent : this.#parts.scope.track(sent);
	}
}

function sendError({ code }: Extract<Result, { type: 'refused' }>, dataBytes: number): Error {
	if (code === 'stopped') return stoppedError();
	if (code === 'busy') return meshError('MESH_BUSY', 'too many messages are in flight');
	return new RangeError(`data of ${dataBytes} bytes does not fit a packet, and streams are disabled`);
}
