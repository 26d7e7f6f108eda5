// Messages in a Serf cluster: Serf's user events and queries, which its agents understand.

import {
	type AskedQuery,
	encodeQuery,
	encodeUserEvent,
	INTERNAL_PREFIX,
	QUERY_BYTES_MAX,
	QueryFlag,
	type QueryResponse,
	SerfClocks,
	type SerfListener,
	type UserEvent,
} from '../../serf/index.ts';
import type { StatusSource } from '../../status/index.ts';
import { type Command, EMPTY, ipBytes, isLive, type Member } from '../../swim/index.ts';
import { MeshError, stoppedError } from '../errors.ts';
import type { Scope } from '../scope.ts';
import { EventWindow } from './event-window.ts';
import type { Messenger, Question, Receiver } from './messenger.ts';

/** Serf's UserEventSizeLimit, for the encoded event. */
const EVENT_BYTES_MAX = 512;
/** A packet can be lost, and gossip can miss a member. Serf ignores repetitions of questions that it has. */
const REPEAT_MS = 500;
/** Questions at a time. */
const QUESTIONS_MAX = 1_024;

/** What the messenger needs of its node. */
export interface SerfMessengerNode {
	readonly self: Member;
	readonly members: readonly Member[];
	readonly status: Pick<StatusSource, 'config' | 'sizes' | 'ring'>;
	member(name: string): Member | undefined;
	perform(command: Extract<Command, { type: 'receive' | 'send' }>): void;
}

export interface SerfMessengerParts {
	readonly receiver: Receiver;
	readonly scope: Scope;
	/** Nothing is sent or received before there is one. */
	node(): SerfMessengerNode | undefined;
}

interface OpenQuestion {
	readonly question: Question;
	/** Members that have not answered. */
	readonly silent: Set<string>;
	/** Members that have received the question. */
	readonly acked: Set<string>;
	/** Called when all have answered. */
	readonly done: () => void;
}

export class SerfMessenger implements Messenger, SerfListener {
	/** For the delegate, which advances them. */
	readonly clocks: SerfClocks = new SerfClocks();
	readonly window: EventWindow;
	readonly #parts: SerfMessengerParts;
	/** By the number of the query. */
	readonly #open = new Map<number, OpenQuestion>();

	constructor(parts: SerfMessengerParts) {
		this.#parts = parts;
		this.window = new EventWindow(parts.scope, () => {
			const status = parts.node()?.status;
			return status !== undefined && status.sizes.userBroadcasts > 0 && status.ring.size > 1;
		});
	}

	async publish(topic: string, bytes: Uint8Array): Promise<{ readonly of: number }> {
		const body = encodeUserEvent({ time: this.clocks.events.time, name: topic, payload: bytes });
		checkForSerf('publish', topic, body, EVENT_BYTES_MAX);
		const node = this.#running();
		node.perform({ type: 'receive', body });
		return { of: node.members.length - 1 };
	}

	async ask(question: Question): Promise<void> {
		const node = this.#running();
		const { topic, bytes, to, isForAll, timeoutMs } = question;
		const { address, name } = node.self;
		const { scope } = this.#parts;
		const id = scope.runtime.random.uint32();
		const body = encodeQuery({
			time: this.clocks.queries.time,
			id,
			name: topic,
			addr: ipBytes(address.host) ?? EMPTY,
			port: address.port,
			flags: QueryFlag.ack | (isForAll ? 0 : QueryFlag.noBroadcast),
			filters: [],
			payload: bytes,
			relayFactor: 0,
			source: name,
			timeoutMs,
		});
		checkForSerf('query', topic, body, QUERY_BYTES_MAX);
		const silent = new Set(to);
		const acked = new Set<string>();
		const answered = new Promise<void>((done) => this.#open.set(id, { question, silent, acked, done }));
		node.perform({ type: 'receive', body });
		const send = (): void => {
			for (const each of silent) {
				const member = node.member(each);
				if (!acked.has(each) && member && isLive(member)) node.perform({ type: 'send', to: member.address, body });
			}
		};
		if (!isForAll) send();
		const repeat = (): void => {
			send();
			cancelRepeat = scope.after(REPEAT_MS, repeat);
		};
		let cancelRepeat = scope.after(REPEAT_MS, repeat);
		await scope.within(timeoutMs, answered);
		cancelRepeat();
		this.#open.delete(id);
		for (const each of acked) if (silent.has(each)) question.answered(each, unanswered(each, topic));
	}

	heard({ name, payload, time }: UserEvent): void {
		void this.#parts.receiver.published({ topic: name, from: undefined, bytes: payload, time });
	}

	asked(query: AskedQuery): void {
		void this.#parts.scope.track(this.#answer(query));
	}

	answered({ id, from, flags, payload = EMPTY }: QueryResponse): boolean {
		const open = this.#open.get(id);
		if (open === undefined) return false;
		if ((flags & QueryFlag.ack) !== 0) open.acked.add(from);
		else if (open.silent.delete(from)) open.question.answered(from, payload);
		if (open.silent.size === 0) open.done();
		return true;
	}

	/** @throws {MeshError} `MESH_STOPPED`, `MESH_BUSY`. */
	#running(): SerfMessengerNode {
		const node = this.#parts.node();
		if (node === undefined) throw stoppedError();
		const { config, sizes } = node.status;
		if (sizes.userBroadcasts >= config.limits.userBroadcasts || this.#open.size >= QUESTIONS_MAX)
			throw new MeshError('MESH_BUSY', 'too many messages are under way');
		return node;
	}

	/** Serf has no answer that says why there is none, so this node stays silent and tells its own operator. */
	async #answer({ name, payload, from, time, timeoutMs, answer }: AskedQuery): Promise<void> {
		const answering = this.#parts.receiver.asked({ topic: name, from, bytes: payload, time });
		// Undefined if it takes longer than the asker waits: Serf agents complain of late answers.
		const given = await this.#parts.scope.within(timeoutMs, answering);
		try {
			if (given instanceof MeshError && given.code === 'MESH_HANDLER_FAILED') throw given;
			if (!(given instanceof Uint8Array)) return;
			for (const { to, body } of answer(given)) this.#parts.node()?.perform({ type: 'send', to, body });
		} catch (error) {
			this.#parts.scope.warnOfFailure(`the handler of ${JSON.stringify(name)}`, error);
		}
	}
}

function unanswered(name: string, topic: string): MeshError {
	const why = 'it has the question; Serf agents without a handler are silent';
	return new MeshError('MESH_NO_ANSWER', `${name} has not answered ${JSON.stringify(topic)} in time: ${why}`);
}

/** @throws {RangeError} for what Serf agents would refuse, or take for a message of their own. */
function checkForSerf(method: string, topic: string, { length }: Uint8Array, most: number): void {
	if (topic.startsWith(INTERNAL_PREFIX)) {
		throw new RangeError(
			`${method}: the topic ${JSON.stringify(topic)} is Serf's own; choose a name without ${INTERNAL_PREFIX}`,
		);
	}
	if (length > most) {
		const what = `${method}: ${JSON.stringify(topic)} with its data is ${length} bytes long in a Serf cluster`;
		throw new RangeError(`${what}, where ${most} are allowed; send where to find the data instead`);
	}
}
