// Publishes, requests and queries: encodes the data, includes this node, and collects the answers.

import { isLive, type Member } from '../../swim/index.ts';
import { detached } from '../async-context.ts';
import { MeshError } from '../errors.ts';
import type { Mesh } from '../mesh.ts';
import type { Scope } from '../scope.ts';
import { checkTopic, encodeData, type Message, ReceivedMessage, type To } from './message.ts';
import type { Answer, Messenger, Receiver } from './messenger.ts';

type Told = Awaited<ReturnType<Mesh['publish']>>;
type QueryOptions = NonNullable<Parameters<Mesh['query']>[2]>;
type QueryResult = Awaited<ReturnType<Mesh['query']>>[number];

export interface MessagesParts {
	/** Name of this node. */
	readonly name: string;
	/** Of this node, for messages to itself. */
	readonly receiver: Receiver;
	readonly messenger: Messenger;
	readonly scope: Scope;
	/** Alive and suspect members, this one included. */
	members(): readonly Member[];
	member(name: string): Member | undefined;
}

interface Asking {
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

	async publish(topic: string, data?: unknown): Promise<Told> {
		const { name, receiver, messenger, scope, members } = this.#parts;
		checkTopic('publish', topic);
		const bytes = encodeData(data);
		const nobody = { told: 0, of: members().length - 1 };
		if (scope.closing.aborted) return nobody;
		const send = (): Promise<Told> => {
			const parcel = { topic, bytes, from: name, ...timeOf(messenger.clocks?.events) };
			const telling = messenger.publish(topic, bytes);
			void detached(() => receiver.published(parcel));
			return telling;
		};
		try {
			return await scope.beforeClose(messenger.window?.admit(send) ?? send());
		} catch (error) {
			// What the caller cannot help is no error, so that a publish without `await` never ends a process.
			if (!(error instanceof MeshError)) throw error;
			if (error.code === 'MESH_BUSY') this.#warnOfLoss(topic);
			return nobody;
		}
	}

	async request(to: To, topic: string, data?: unknown, options?: Parameters<Mesh['request']>[3]): Promise<Message> {
		const name = nameOf('request', to);
		const { timeoutMs } = options ?? {};
		const answers = await this.#ask({ method: 'request', topic, data, to: [name], isForAll: false, timeoutMs });
		return received(topic, name, answers);
	}

	async query(topic: string, data?: unknown, { to, timeoutMs }: QueryOptions = {}): Promise<readonly QueryResult[]> {
		const names = Array.from(to ?? this.#parts.members(), (each) => nameOf('query', each));
		const unique = [...new Set(names)];
		const isForAll = to === undefined;
		const answers = await this.#ask({ method: 'query', topic, data, to: unique, isForAll, timeoutMs });
		return unique.map((from) => {
			try {
				return { from, status: 'fulfilled', value: received(topic, from, answers) };
			} catch (reason) {
				return { from, status: 'rejected', reason };
			}
		});
	}

	async #ask(asking: Asking): Promise<ReadonlyMap<string, Answer>> {
		const { method, topic, data, to, isForAll, timeoutMs = TIMEOUT_MS } = asking;
		const { name, receiver, messenger, scope } = this.#parts;
		checkTopic(method, topic);
		if (!(timeoutMs >= 1 && timeoutMs <= TIMEOUT_MS_MAX)) {
			throw new RangeError(`timeoutMs: ${String(timeoutMs)} is not a number from 1 to ${TIMEOUT_MS_MAX}`);
		}
		const bytes = encodeData(data);
		const answers = new Map<string, Answer>(to.flatMap((each) => this.#absent(each)));
		const answered = (from: string, answer: Answer): void => void answers.set(from, answer);
		const others = to.filter((each) => each !== name && !answers.has(each));
		const parcel = { topic, bytes, from: name, ...timeOf(messenger.clocks?.queries) };
		const asked: Promise<unknown>[] = [];
		if (others.length > 0) asked.push(messenger.ask({ topic, bytes, to: others, isForAll, timeoutMs, answered }));
		if (to.includes(name)) {
			const own = detached(() => receiver.asked(parcel)).then((answer) => answered(name, answer));
			asked.push(scope.within(timeoutMs, scope.track(own)));
		}
		await scope.beforeClose(Promise.all(asked));
		return answers;
	}

	/** The answer for a member that cannot be asked. */
	#absent(name: string): (readonly [string, MeshError])[] {
		const member = this.#parts.member(name);
		if (member === undefined) return [[name, new MeshError('MESH_NO_MEMBER', `no member ${JSON.stringify(name)}`)]];
		return isLive(member) ? [] : [[name, new MeshError('MESH_NO_ANSWER', `${name} is ${member.state}`)]];
	}

	#warnOfLoss(topic: string): void {
		if (this.#hasWarned) return;
		this.#hasWarned = true;
		const message = `a message for ${JSON.stringify(topic)} was not sent, because too many are under way; await publish`;
		this.#parts.scope.warn('MESH_MESSAGES_DROPPED', message);
	}
}

/** @throws {MeshError} if there is no answer. */
function received(topic: string, from: string, answers: ReadonlyMap<string, Answer>): Message {
	const answer = answers.get(from);
	if (answer instanceof Uint8Array) return new ReceivedMessage({ topic, from, bytes: answer });
	throw answer ?? new MeshError('MESH_NO_ANSWER', `${from} has not answered ${JSON.stringify(topic)} in time`);
}

/** Of a message that is sent next. */
function timeOf(clock: { readonly time: number } | undefined): { readonly time?: number } {
	return clock === undefined ? {} : { time: clock.time };
}

function nameOf(method: string, to: To): string {
	const name: unknown = typeof to === 'string' ? to : (to as Partial<Member> | undefined | null)?.name;
	if (typeof name === 'string') return name;
	throw new TypeError(`${method}: ${String(to)} is not a member; pass one of mesh.members, or its name`);
}
