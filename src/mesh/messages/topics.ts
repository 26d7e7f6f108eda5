// Dispatches messages to subscribers and handlers by topic, and limits how many run at once.

import { Load } from '../../swim/index.ts';
import { errorText, MeshError } from '../errors.ts';
import type { Scope } from '../scope.ts';
import { ALL_TOPICS, checkTopic, encodeData, type Message, ReceivedMessage } from './message.ts';
import type { IncomingMessage, Receiver, Reply } from './messenger.ts';

type Listener = (message: Message) => unknown;
/** Wrapper objects, so that the same function can subscribe several times. */
type Subscribers = Set<{ readonly listener: Listener }>;

export class Topics implements Receiver {
	readonly #scope: Scope;
	readonly #subscribers = new Map<string, Subscribers>();
	readonly #handlers = new Map<string, Listener>();
	/** Messages in handlers and subscribers that have not finished. */
	readonly #running = new Load();
	#hasWarned = false;
	#isLeaving = false;

	constructor(scope: Scope) {
		this.#scope = scope;
	}

	subscribe(topic: string, listener: Listener): () => void {
		checkTopic('subscribe', topic);
		checkFunction('subscribe', listener);
		const subscribers = this.#subscribers.get(topic) ?? new Set();
		this.#subscribers.set(topic, subscribers);
		const subscriber = { listener };
		subscribers.add(subscriber);
		return () => {
			subscribers.delete(subscriber);
			if (subscribers.size === 0 && this.#subscribers.get(topic) === subscribers) this.#subscribers.delete(topic);
		};
	}

	handle(topic: string, handler: Listener): () => void {
		checkTopic('handle', topic);
		checkFunction('handle', handler);
		if (this.#handlers.has(topic)) {
			throw new TypeError(
				`handle: ${JSON.stringify(topic)} already has a handler; remove it with the function that handle returned`,
			);
		}
		this.#handlers.set(topic, handler);
		let isOpen = true;
		return () => {
			if (isOpen) this.#handlers.delete(topic);
			isOpen = false;
		};
	}

	/** From now on, requests fail with `MESH_BUSY` and run no handler. */
	rejectRequests(): void {
		this.#isLeaving = true;
	}

	get isFull(): boolean {
		return this.#running.isFull;
	}

	published(incoming: IncomingMessage): Promise<void> | undefined {
		const { topic, bytes } = incoming;
		const topics = new Set([topic, ALL_TOPICS]);
		const interested = [...topics].flatMap((each) => this.#subscribers.get(each) ?? []);
		if (interested.length === 0) return undefined;
		if (this.#running.take(bytes.length)) return this.#deliver(interested, new ReceivedMessage(incoming));
		this.#warnOfLoss(topic);
		return undefined;
	}

	async handleRequest(incoming: IncomingMessage): Promise<Reply> {
		const { topic, bytes } = incoming;
		const handler = this.#handlers.get(topic) ?? this.#handlers.get(ALL_TOPICS);
		if (handler === undefined)
			return new MeshError('MESH_NO_HANDLER', `the member has no handler for ${JSON.stringify(topic)}`);
		if (this.#isLeaving) return new MeshError('MESH_BUSY', 'the member is leaving');
		if (!this.#running.take(bytes.length))
			return new MeshError('MESH_BUSY', 'the member is handling too many messages');
		try {
			// Lets the current step of the state machine finish first.
			await undefined;
			return encodeData(await handler(new ReceivedMessage(incoming)));
		} catch (error) {
			if (error instanceof MeshError && error.code === 'MESH_NO_HANDLER') return error;
			return new MeshError('MESH_HANDLER_FAILED', errorText(error));
		} finally {
			this.#running.release(bytes.length);
		}
	}

	async #deliver(interested: readonly Subscribers[], message: Message): Promise<void> {
		await undefined;
		// A copy, so that a subscriber added during delivery receives only later messages.
		const calls = interested.flatMap((subscribers) =>
			Array.from(subscribers, async (subscriber) => {
				try {
					if (subscribers.has(subscriber)) await subscriber.listener(message);
				} catch (error) {
					this.#scope.warnOfFailure(`a subscriber of ${JSON.stringify(message.topic)}`, error);
				}
			}),
		);
		await Promise.all(calls);
		this.#running.release(message.bytes.length);
	}

	#warnOfLoss(topic: string): void {
		if (this.#hasWarned) return;
		this.#hasWarned = true;
		const message = `a message for ${JSON.stringify(topic)} was dropped, because subscribers have not finished with earlier ones`;
		this.#scope.warn('MESH_MESSAGES_DROPPED', message);
	}
}

function checkFunction(method: string, value: unknown): void {
	if (typeof value !== 'function') {
		throw new TypeError(`${method}: ${String(value)} is not a function, for example (message) => message.text()`);
	}
}
