// Direct messages between longbow-mesh nodes: each is sent to its recipients, not gossiped.

import {
	type Command,
	type Delegate,
	type Member,
	type MessageCommand,
	MessageKind,
	type MessageOutput,
} from '../../swim/index.ts';
import { MeshError, stoppedError } from '../errors.ts';
import type { Scope } from '../scope.ts';
import {
	decodePublished,
	decodeReply,
	decodeRequest,
	encodePublished,
	encodeReply,
	encodeRequest,
} from './envelope.ts';
import type { Messenger, OutgoingRequest, Receiver, Reply } from './messenger.ts';

type Result = Exclude<MessageOutput, { type: 'message' }>;

export interface DirectMessengerParts {
	readonly scope: Scope;
	readonly receiver: Receiver;
	/** Receives the broadcasts of other members' delegates. */
	readonly delegate: Delegate | undefined;
	/** Alive and suspect members, this one included. */
	readonly members: () => readonly Member[];
	/** Whether the member supports direct messages. */
	readonly understands: (member: string) => boolean;
	/** Passes a command to the state machine. */
	readonly command: (command: MessageCommand | Extract<Command, { type: 'broadcast' }>) => void;
}

/** A request with outstanding replies. */
interface PendingRequest {
	readonly waitsFor: Set<string>;
	readonly onReply: OutgoingRequest['onReply'];
	readonly finish: () => void;
}

export class DirectMessenger implements Messenger {
	readonly #parts: DirectMessengerParts;
	readonly #results = new Map<number, (result: Result) => void>();
	readonly #pending = new Map<number, PendingRequest>();
	#commands = 0;
	/** Starts at random: a reply to the previous process with this name must not match a request of this one. */
	#lastRequest: number;
	#isOpen = true;

	constructor(parts: DirectMessengerParts) {
		this.#parts = parts;
		this.#lastRequest = parts.scope.runtime.random.uint32();
	}

	async publish(topic: string, bytes: Uint8Array): Promise<{ readonly told: number; readonly of: number }> {
		const result = await this.#send(MessageKind.published, encodePublished({ topic, bytes }));
		if (result.type === 'refused') throw sendError(result, bytes);
		return { told: result.told, of: result.of };
	}

	async request({ topic, bytes, to, timeoutMs, onReply }: OutgoingRequest): Promise<void> {
		const targets = to.filter((name) => this.#parts.understands(name));
		for (const name of to) if (!targets.includes(name)) onReply(name, unsupportedError(name));
		if (targets.length === 0) return;
		const requestId = ++this.#lastRequest >>> 0;
		const finished = new Promise<void>((finish, reject) => {
			this.#pending.set(requestId, { waitsFor: new Set(targets), onReply, finish });
			void this.#send(MessageKind.question, encodeRequest({ requestId, topic, bytes }), targets).then((result) => {
				if (result.type === 'refused') reject(sendError(result, bytes));
			});
		});
		try {
			await this.#parts.scope.within(timeoutMs, finished);
		} finally {
			this.#pending.delete(requestId);
		}
	}

	/**
	 * Sends a delegate's message to all members. It is also gossiped if a member does not support direct messages, or if
	 * this node is still alone, so that the first members to join receive it.
	 * @throws {MeshError} `MESH_BUSY`
	 */
	broadcast(body: Uint8Array, key: string | undefined): void {
		const { members, understands, command } = this.#parts;
		const understanding = members().filter(({ name }) => understands(name)).length;
		if (understanding === 0 || understanding < members().length - 1) {
			command({ type: 'broadcast', body, ...(key !== undefined && { key }) });
		}
		let result: Result | undefined;
		void this.#send(MessageKind.delegate, body, undefined, (given) => {
			result = given;
		});
		if (result?.type === 'refused') throw sendError(result, body);
	}

	/** Processes a message output of the state machine. */
	note(output: MessageOutput): void {
		if (output.type === 'message') {
			this.#receive(output);
			return;
		}
		this.#results.get(output.id)?.(output);
		this.#results.delete(output.id);
	}

	/** Fails the pending requests to a member that has died or left. */
	gone(member: string): void {
		const error = new MeshError('MESH_NO_ANSWER', `${member} died or left before it replied`);
		for (const pending of this.#pending.values()) settle(pending, member, error);
	}

	#receive({ from, kind, body }: Extract<MessageOutput, { type: 'message' }>): void {
		switch (kind) {
			case MessageKind.published:
				this.#receivePublished(from, body);
				break;
			case MessageKind.question:
				void this.#parts.scope.track(this.#receiveRequest(from, body));
				break;
			case MessageKind.answer:
				this.#receiveReply(from, body);
				break;
			case MessageKind.delegate:
				this.#parts.delegate?.userMessage?.(body, this.#parts.members().find(({ name }) => name === from)?.address);
				break;
		}
	}

	#receiveReply(from: string, body: Uint8Array): void {
		const { requestId, reply } = decodeReply(body) ?? {};
		const pending = requestId === undefined ? undefined : this.#pending.get(requestId);
		if (pending && reply) settle(pending, from, reply);
	}

	#receivePublished(from: string, body: Uint8Array): void {
		const message = decodePublished(body);
		if (message === undefined) return;
		void this.#parts.receiver.published({ from, ...message })?.then(() => this.#updateBackPressure());
		this.#updateBackPressure();
	}

	async #receiveRequest(to: string, body: Uint8Array): Promise<void> {
		const request = decodeRequest(body);
		if (request === undefined) return;
		const handling = this.#parts.receiver.handleRequest({ from: to, ...request });
		this.#updateBackPressure();
		const reply = await handling;
		this.#updateBackPressure();
		const result = await this.#send(MessageKind.answer, encodeReply(request.requestId, reply), [to]);
		if (result.type !== 'refused' || !(reply instanceof Uint8Array)) return;
		const failure = new MeshError('MESH_HANDLER_FAILED', sendError(result, reply).message);
		await this.#send(MessageKind.answer, encodeReply(request.requestId, failure), [to]);
	}

	/** Back pressure: while subscribers and handlers are at their limit, senders must retry published messages later. */
	#updateBackPressure(): void {
		const isOpen = !this.#parts.receiver.isFull;
		if (isOpen === this.#isOpen) return;
		this.#isOpen = isOpen;
		this.#parts.command({ type: 'listen', isOpen });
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
		return kind === MessageKind.question ? sent : this.#parts.scope.track(sent);
	}
}

function settle(pending: PendingRequest, from: string, reply: Reply): void {
	if (!pending.waitsFor.delete(from)) return;
	pending.onReply(from, reply);
	if (pending.waitsFor.size === 0) pending.finish();
}

function unsupportedError(name: string): MeshError {
	return new MeshError(
		'MESH_NO_HANDLER',
		`${name} does not support messages: it runs an older version or other software`,
	);
}

function sendError({ code }: Extract<Result, { type: 'refused' }>, { length }: Uint8Array): Error {
	if (code === 'stopped') return stoppedError();
	if (code === 'busy') return new MeshError('MESH_BUSY', 'too many messages are in flight');
	return new RangeError(`data of ${length} bytes does not fit a packet, and streams are disabled`);
}
