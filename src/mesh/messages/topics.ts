// Dispatches messages to subscribers and handlers by topic, and limits how many run at once.

import { MESSAGE_BYTES_MAX, MESSAGES_MAX } from '../../swim/index.ts';
import { detached } from '../async-context.ts';
import { errorText, MeshError } from '../errors.ts';
import type { Scope } from '../scope.ts';
import { ALL_TOPICS, checkTopic, copyData, encodeData, type Message, type ReceivedMessage } from './message.ts';
import type { Reply } from './messenger.ts';

type Listener = (message: Message) => unknown;
/** Replaced on each change, so that a subscriber added during delivery receives only later messages. */
type Subscribers = readonly { readonly listener: Listener; isActive: boolean }[];

const NONE: Subscribers = [];

export class Topics {
	/** Called when `isBusy` changes. */
	onBusyChange: ((isBusy: boolean) => void) | undefined;
	readonly #scope: Scope;
	readonly #subscribers = new Map<string, Subscribers>();
	readonly #handlers = new Map<string, Listener>();
	/** Messages in handlers and subscribers that have not finished. */
	#running = 0;
	#runningBytes = 0;
	#hasWarned = false;
	#isLeaving = false;

	constructor(scope: Scope) {
		this.#scope = scope;
	}

	subscribe(topic: string, listener: Listener): () => void {
		checkTopic('subscribe', topic);
		checkFunction('subscribe', listener);
		const subscriber = { listener, isActive: true };
		this.#subscribers.set(topic, [...this.#subscribersOf(topic), subscriber]);
		return () => {
			subscriber.isActive = false;
			const remaining = this.#subscribersOf(topic).filter(({ isActive }) => isActive);
			if (remaining.length > 0) this.#subscribers.set(topic, remaining);
			else this.#subscribers.delete(topic);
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

	/** Whether subscribers and handlers are at their limit. */
	get isBusy(): boolean {
		return this.#running >= MESSAGES_MAX || this.#runningBytes >= MESSAGE_BYTES_MAX;
	}

	hasSubscribers(topic: string): boolean {
		return this.#subscribers.has(topic) || this.#subscribers.has(ALL_TOPICS);
	}

	/** Calls the subscribers. Never throws. */
	deliver(message: ReceivedMessage): void {
		const named = this.#subscribersOf(message.topic);
		const wildcard = message.topic === ALL_TOPICS ? NONE : this.#subscribersOf(ALL_TOPICS);
		// A subscriber may transfer the bytes, which empties them.
		const { byteLength } = message;
		let unfinished: Promise<unknown> | undefined;
		for (const { listener, isActive } of wildcard === NONE ? named : named.concat(wildcard)) {
			try {
				const result = isActive && listener(message);
				if (!isThenable(result)) continue;
				const call = Promise.resolve(result).catch((error) => this.#warnOfFailure(message, error));
				unfinished = unfinished?.then(() => call) ?? call;
			} catch (error) {
				this.#warnOfFailure(message, error);
			}
		}
		if (unfinished) void this.#countUntil(unfinished, byteLength);
	}

	/** Delivers after the current step of the state machine. Such messages cannot wait, so they may exceed the limit. */
	deliverSoon(message: ReceivedMessage): void {
		if (!this.hasSubscribers(message.topic)) return;
		if (this.#running >= 2 * MESSAGES_MAX || this.#runningBytes >= 2 * MESSAGE_BYTES_MAX)
			this.warnOfLoss(message.topic, 'subscribers have not finished with earlier ones');
		else
			void this.#countUntil(
				soon(() => this.deliver(message)),
				message.byteLength,
			);
	}

	/** Calls the handler. Never throws or rejects. A synchronous reply may share memory with the handler's result. */
	respond(message: ReceivedMessage): Reply | Promise<Reply> {
		const handler = this.#handlers.get(message.topic) ?? this.#handlers.get(ALL_TOPICS);
		if (handler === undefined)
			return new MeshError('MESH_NO_HANDLER', `the member has no handler for ${JSON.stringify(message.topic)}`);
		if (this.#isLeaving) return new MeshError('MESH_BUSY', 'the member is leaving');
		if (this.isBusy) return new MeshError('MESH_BUSY', 'the member is handling too many messages');
		const { byteLength } = message;
		try {
			const result = handler(message);
			if (!isThenable(result)) return encodeData(result);
			return this.#countUntil(Promise.resolve(result).then(copyData).catch(handlerError), byteLength);
		} catch (error) {
			return handlerError(error);
		}
	}

	/** Responds after the current step of the state machine. */
	respondSoon(message: ReceivedMessage): Promise<Reply> {
		return soon(() => {
			const reply = this.respond(message);
			return reply instanceof Promise || reply instanceof MeshError ? reply : copyData(reply);
		});
	}

	/** Warns once per node. */
	warnOfLoss(topic: string, reason: string): void {
		if (this.#hasWarned) return;
		this.#hasWarned = true;
		this.#scope.warn('MESH_MESSAGES_DROPPED', `a message for ${JSON.stringify(topic)} was dropped, because ${reason}`);
	}

	/** Rethrows all errors but overload and shutdown, so that a `publish` without `await` never ends the process. */
	absorb(topic: string, error: unknown): undefined {
		if (!(error instanceof MeshError)) throw error;
		if (error.code === 'MESH_BUSY') this.warnOfLoss(topic, 'too many are in flight; await publish');
	}

	#subscribersOf(topic: string): Subscribers {
		return this.#subscribers.get(topic) ?? NONE;
	}

	#countUntil<T>(finished: Promise<T>, bytes: number): Promise<T> {
		this.#count(1, bytes);
		return finished.then((result) => {
			this.#count(-1, -bytes);
			return result;
		});
	}

	#count(messages: number, bytes: number): void {
		const wasBusy = this.isBusy;
		this.#running += messages;
		this.#runningBytes += bytes;
		if (this.isBusy !== wasBusy) this.onBusyChange?.(this.isBusy);
	}

	#warnOfFailure({ topic }: Message, error: unknown): void {
		this.#scope.warnOfFailure(`a subscriber of ${JSON.stringify(topic)}`, error);
	}
}

function soon<T>(call: () => T | Promise<T>): Promise<T> {
	return detached(() => Promise.resolve().then(call));
}

function isThenable(value: unknown): value is PromiseLike<unknown> {
	return typeof (value as Partial<PromiseLike<unknown>> | undefined)?.then === 'function';
}

function handlerError(error: unknown): MeshError {
	const isDeclined = error instanceof MeshError && error.code === 'MESH_NO_HANDLER';
	return isDeclined ? error : new MeshError('MESH_HANDLER_FAILED', errorText(error));
}

function checkFunction(method: string, value: unknown): void {
	if (typeof value !== 'function') {
		throw new TypeError(`${method}: ${String(value)} is not a function, for example (message) => message.text()`);
	}
}
