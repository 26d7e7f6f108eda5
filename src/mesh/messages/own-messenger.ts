// Messages between own nodes: each goes straight to its receivers (X20).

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
	decodeAnswer,
	decodePublished,
	decodeQuestion,
	encodeAnswer,
	encodePublished,
	encodeQuestion,
} from './envelope.ts';
import type { Answer, Messenger, Question, Receiver } from './messenger.ts';

type Result = Exclude<MessageOutput, { type: 'message' }>;

export interface OwnMessengerParts {
	readonly scope: Scope;
	readonly receiver: Receiver;
	/** Gets what delegates of other members broadcast. */
	readonly delegate: Delegate | undefined;
	/** Alive and suspect members, this one included. */
	readonly members: () => readonly Member[];
	/** Whether the member understands messages. */
	readonly understands: (member: string) => boolean;
	/** Passes a command to the state machine. */
	readonly command: (command: MessageCommand | Extract<Command, { type: 'broadcast' }>) => void;
}

/** A question that somebody has not answered yet. */
interface Open {
	readonly waitsFor: Set<string>;
	readonly answered: Question['answered'];
	readonly finish: () => void;
}

export class OwnMessenger implements Messenger {
	readonly #parts: OwnMessengerParts;
	readonly #results = new Map<number, (result: Result) => void>();
	readonly #questions = new Map<number, Open>();
	#commands = 0;
	/** Starts at random: a reply to the previous process with this name must not match a request of this one. */
	#lastRequest: number;
	#isOpen = true;

	constructor(parts: OwnMessengerParts) {
		this.#parts = parts;
		this.#lastRequest = parts.scope.runtime.random.uint32();
	}

	async publish(topic: string, bytes: Uint8Array): Promise<{ readonly told: number; readonly of: number }> {
		const result = await this.#tell(MessageKind.published, encodePublished({ topic, bytes }));
		if (result.type === 'refused') throw refusal(result, bytes);
		return { told: result.told, of: result.of };
	}

	async ask({ topic, bytes, to, timeoutMs, answered }: Question): Promise<void> {
		const able = to.filter((name) => this.#parts.understands(name));
		for (const name of to) if (!able.includes(name)) answered(name, withoutMessages(name));
		if (able.length === 0) return;
		const question = ++this.#lastRequest >>> 0;
		const finished = new Promise<void>((finish, reject) => {
			this.#questions.set(question, { waitsFor: new Set(able), answered, finish });
			void this.#tell(MessageKind.question, encodeQuestion({ question, topic, bytes }), able).then((result) => {
				if (result.type === 'refused') reject(refusal(result, bytes));
			});
		});
		try {
			await this.#parts.scope.within(timeoutMs, finished);
		} finally {
			this.#questions.delete(question);
		}
	}

	/**
	 * Sends a message of a delegate to all members. Those that do not understand messages get it by gossip, and so do the
	 * first others if there are none yet.
	 * @throws {MeshError} `MESH_BUSY`
	 */
	broadcast(body: Uint8Array, key: string | undefined): void {
		const { members, understands, command } = this.#parts;
		const understanding = members().filter(({ name }) => understands(name)).length;
		if (understanding === 0 || understanding < members().length - 1) {
			command({ type: 'broadcast', body, ...(key !== undefined && { key }) });
		}
		let result: Result | undefined;
		void this.#tell(MessageKind.delegate, body, undefined, (given) => {
			result = given;
		});
		if (result?.type === 'refused') throw refusal(result, body);
	}

	/** Takes what a step of the state machine has brought. */
	note(output: MessageOutput): void {
		if (output.type === 'message') {
			this.#receive(output);
			return;
		}
		this.#results.get(output.id)?.(output);
		this.#results.delete(output.id);
	}

	/** Nobody waits for the answers of a member that has died or left. */
	gone(member: string): void {
		const error = new MeshError('MESH_NO_ANSWER', `${member} has died or left before it answered`);
		for (const open of this.#questions.values()) settle(open, member, error);
	}

	#receive({ from, kind, body }: Extract<MessageOutput, { type: 'message' }>): void {
		switch (kind) {
			case MessageKind.published:
				this.#published(from, body);
				break;
			case MessageKind.question:
				void this.#parts.scope.track(this.#answer(from, body));
				break;
			case MessageKind.answer:
				this.#answered(from, body);
				break;
			case MessageKind.delegate:
				this.#parts.delegate?.userMessage?.(body, this.#parts.members().find(({ name }) => name === from)?.address);
				break;
		}
	}

	#answered(from: string, body: Uint8Array): void {
		const { question, answer } = decodeAnswer(body) ?? {};
		const open = question === undefined ? undefined : this.#questions.get(question);
		if (open && answer) settle(open, from, answer);
	}

	#published(from: string, body: Uint8Array): void {
		const message = decodePublished(body);
		if (message === undefined) return;
		void this.#parts.receiver.published({ from, ...message })?.then(() => this.#listen());
		this.#listen();
	}

	async #answer(to: string, body: Uint8Array): Promise<void> {
		const asked = decodeQuestion(body);
		if (asked === undefined) return;
		const answering = this.#parts.receiver.asked({ from: to, ...asked });
		this.#listen();
		const answer = await answering;
		this.#listen();
		const result = await this.#tell(MessageKind.answer, encodeAnswer(asked.question, answer), [to]);
		if (result.type !== 'refused' || !(answer instanceof Uint8Array)) return;
		const failure = new MeshError('MESH_HANDLER_FAILED', refusal(result, answer).message);
		await this.#tell(MessageKind.answer, encodeAnswer(asked.question, failure), [to]);
	}

	/** While subscribers and handlers have too much to do, published messages are to come again later. */
	#listen(): void {
		const isOpen = !this.#parts.receiver.isFull;
		if (isOpen === this.#isOpen) return;
		this.#isOpen = isOpen;
		this.#parts.command({ type: 'listen', isOpen });
	}

	/** `onResult` receives the result synchronously. */
	#tell(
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

function settle(open: Open, from: string, answer: Answer): void {
	if (!open.waitsFor.delete(from)) return;
	open.answered(from, answer);
	if (open.waitsFor.size === 0) open.finish();
}

function withoutMessages(name: string): MeshError {
	return new MeshError('MESH_NO_HANDLER', `${name} does not know messages: it runs an older version or other software`);
}

function refusal({ code }: Extract<Result, { type: 'refused' }>, { length }: Uint8Array): Error {
	if (code === 'stopped') return stoppedError();
	if (code === 'busy') return new MeshError('MESH_BUSY', 'too many messages are under way');
	return new RangeError(`data of ${length} bytes does not fit a packet, and streams are switched off`);
}
