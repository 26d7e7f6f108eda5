// The direct messages of the state machine (rule X20), for members without channels and for delegates.

import {
	type Command,
	type Delegate,
	type Memberlist,
	type MessageCommand,
	MessageKind,
	type MessageOutput,
} from '../../swim/index.ts';
import { kindOf, RECORD_HEADER_BYTES } from '../channels/record.ts';
import { MeshError, stoppedError } from '../errors.ts';
import type { Scope } from '../scope.ts';

type Result = Exclude<MessageOutput, { type: 'message' }>;

export interface UnorderedParts {
	readonly scope: Scope;
	readonly machine: Memberlist;
	/** Receives the broadcasts of other members' delegates. */
	readonly delegate: Delegate | undefined;
	/** Names of the other alive and suspect members. */
	others(): ReadonlySet<string>;
	/** Passes a command to the state machine. */
	command(command: MessageCommand | Extract<Command, { type: 'broadcast' }>): void;
	receive(from: string, kind: MessageKind, body: Uint8Array): void;
}

export class Unordered {
	readonly #parts: UnorderedParts;
	readonly #results = new Map<number, (result: Result) => void>();
	#commands = 0;

	constructor(parts: UnorderedParts) {
		this.#parts = parts;
	}

	/** Resolves to the number of acknowledgements. @throws {RangeError | MeshError} if nothing was sent. */
	async send(to: readonly string[], record: Uint8Array, dataBytes: number): Promise<number> {
		const sent = this.#send(kindOf(record), record.subarray(RECORD_HEADER_BYTES), to);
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
		void this.#send(MessageKind.delegate, body, undefined, (given) => {
			result = given;
		});
		if (result?.type === 'refused') throw sendError(result, body.length);
	}

	/** Processes a message output of the state machine. */
	note(output: MessageOutput): void {
		const { delegate, machine, receive } = this.#parts;
		if (output.type !== 'message') {
			this.#results.get(output.id)?.(output);
			this.#results.delete(output.id);
		} else if (output.kind === MessageKind.delegate)
			delegate?.userMessage?.(output.body, machine.member(output.from)?.address);
		else receive(output.from, output.kind, output.body);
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

function sendError({ code }: Extract<Result, { type: 'refused' }>, dataBytes: number): Error {
	if (code === 'stopped') return stoppedError();
	if (code === 'busy') return new MeshError('MESH_BUSY', 'too many messages are in flight');
	return new RangeError(`data of ${dataBytes} bytes does not fit a packet, and streams are disabled`);
}
