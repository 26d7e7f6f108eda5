// Implements `publish`, `request` and `query`: encodes the data, delivers locally, and collects the replies.

import { isLive, type Member } from '../../swim/index.ts';
import { detached } from '../async-context.ts';
import { MeshError } from '../errors.ts';
import type { Mesh } from '../mesh.ts';
import type { Scope } from '../scope.ts';
import { checkTopic, encodeData, type Message, ReceivedMessage, type To } from './message.ts';
import type { Messenger, Receiver, Reply } from './messenger.ts';

type PublishResult = Awaited<ReturnType<Mesh['publish']>>;
type QueryOptions = NonNullable<Parameters<Mesh['query']>[2]>;
type QueryResult = Awaited<ReturnType<Mesh['query']>>[number];

export interface MessagesParts {
	/** Name of this node. */
	readonly name: string;
	/** Receives the messages that this node sends to itself. */
	readonly receiver: Receiver;
	readonly messenger: Messenger;
	readonly scope: Scope;
	/** Alive and suspect members, this one included. */
	members(): readonly Member[];
	member(name: string): Member | undefined;
}

interface RequestCall {
	readonly method: 'request' | 'query';
	readonly topic: string;
	readonly data: unknown;
	readonly to: readonly string[];
	readonly isForAll: boolean;
	readonly timeoutMs: number | undefined;
}

const TIMEOUT_MS = 5_000;
/** Longer timers would fire at once. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1;

export class Messages {
	readonly #parts: MessagesParts;
	#hasWarned = false;

	constructor(parts: MessagesParts) {
		this.#parts = parts;
	}

	async publish(topic: string, data?: unknown): Promise<PublishResult> {
		const { name, receiver, messenger, scope, members } = this.#parts;
		checkTopic('publish', topic);
		const bytes = encodeData(data);
		const notSent = { told: 0, of: members().length - 1 };
		if (scope.closing.aborted) return notSent;
		const send = (): Promise<PublishResult> => {
			const incoming = { topic, bytes, from: name, ...timeOf(messenger.clocks?.events) };
			const sending = messenger.publish(topic, bytes);
			void detached(() => receiver.published(incoming));
			return sending;
		};
		try {
			return await scope.beforeClose(messenger.window?.admit(send) ?? send());
		} catch (error) {
			// Overload and shutdown do not reject, so that a publish without `await` never ends the process.
			if (!(error instanceof MeshError)) throw error;
			if (error.code === 'MESH_BUSY') this.#warnOfLoss(topic);
			return notSent;
		}
	}

	async request(to: To, topic: string, data?: unknown, options?: Parameters<Mesh['request']>[3]): Promise<Message> {
		const name = nameOf('request', to);
		const { timeoutMs } = options ?? {};
		const replies = await this.#send({ method: 'request', topic, data, to: [name], isForAll: false, timeoutMs });
		return received(topic, name, replies);
	}

	async query(topic: string, data?: unknown, { to, timeoutMs }: QueryOptions = {}): Promise<readonly QueryResult[]> {
		const names = Array.from(to ?? this.#parts.members(), (each) => nameOf('query', each));
		const unique = [...new Set(names)];
		const isForAll = to === undefined;
		const replies = await this.#send({ method: 'query', topic, data, to: unique, isForAll, timeoutMs });
		return unique.map((from) => {
			try {
				return { from, status: 'fulfilled', value: received(topic, from, replies) };
			} catch (reason) {
				return { from, status: 'rejected', reason };
			}
		});
	}

	async #send(call: RequestCall): Promise<ReadonlyMap<string, Reply>> {
		const { method, topic, data, to, isForAll, timeoutMs = TIMEOUT_MS } = call;
		const { name, receiver, messenger, scope } = this.#parts;
		checkTopic(method, topic);
		if (!(timeoutMs >= 1 && timeoutMs <= TIMEOUT_MS_MAX)) {
			throw new RangeError(`timeoutMs: ${String(timeoutMs)} is not a number from 1 to ${TIMEOUT_MS_MAX}`);
		}
		const bytes = encodeData(data);
		const replies = new Map<string, Reply>(to.flatMap((each) => this.#absent(each)));
		const onReply = (from: string, reply: Reply): void => void replies.set(from, reply);
		const others = to.filter((each) => each !== name && !replies.has(each));
		const incoming = { topic, bytes, from: name, ...timeOf(messenger.clocks?.queries) };
		const pending: Promise<unknown>[] = [];
		if (others.length > 0) pending.push(messenger.request({ topic, bytes, to: others, isForAll, timeoutMs, onReply }));
		if (to.includes(name)) {
			const own = detached(() => receiver.handleRequest(incoming)).then((reply) => onReply(name, reply));
			pending.push(scope.within(timeoutMs, scope.track(own)));
		}
		await scope.beforeClose(Promise.all(pending));
		return replies;
	}

	/** The error for a member that is unknown, dead or has left. */
	#absent(name: string): (readonly [string, MeshError])[] {
		const member = this.#parts.member(name);
		if (member === undefined) return [[name, new MeshError('MESH_NO_MEMBER', `no member ${JSON.stringify(name)}`)]];
		return isLive(member) ? [] : [[name, new MeshError('MESH_NO_ANSWER', `${name} is ${member.state}`)]];
	}

	#warnOfLoss(topic: string): void {
		if (this.#hasWarned) return;
		this.#hasWarned = true;
		const message = `a message for ${JSON.stringify(topic)} was not sent, because too many are in flight; await publish`;
		this.#parts.scope.warn('MESH_MESSAGES_DROPPED', message);
	}
}

/** @throws {MeshError} if there is no reply. */
function received(topic: string, from: string, replies: ReadonlyMap<string, Reply>): Message {
	const reply = replies.get(from);
	if (reply instanceof Uint8Array) return new ReceivedMessage({ topic, from, bytes: reply });
	throw reply ?? new MeshError('MESH_NO_ANSWER', `${from} did not reply to ${JSON.stringify(topic)} in time`);
}

/** The Lamport time of the next message, in a Serf cluster. */
function timeOf(clock: { readonly time: number } | undefined): { readonly time?: number } {
	return clock === undefined ? {} : { time: clock.time };
}

function nameOf(method: string, to: To): string {
	const name: unknown = typeof to === 'string' ? to : (to as Partial<Member> | undefined | null)?.name;
	if (typeof name === 'string') return name;
	throw new TypeError(`${method}: ${String(to)} is not a member; pass one of mesh.members, or its name`);
}
