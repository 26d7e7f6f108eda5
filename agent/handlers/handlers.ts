// Runs the configured commands on cluster events, as `serf agent -event-handler` does.

import { setMaxListeners } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { type Member, type Mesh, MeshError, type Message } from '../../src/mesh/index.ts';
import type { EventHandler } from '../config/index.ts';
import type { Variables } from '../daemon/client-variables.ts';
import type { Log } from '../daemon/log.ts';
import { type HandledEvent, isFor, type MemberEvent, type MessageEvent } from './event.ts';
import { HandlerLog } from './handler-log.ts';
import { type Call, HandlerQueue } from './queue.ts';
import { OUTPUT_BYTES_MAX, type Outcome, runScript } from './script.ts';
import { scriptInput, scriptVariables } from './script-input.ts';

const TIMEOUT_MS = 30_000;
const RETRY_MS = 1_000;
/** Docker kills a container 10 s after it was asked to stop. */
const STOP_MS = 5_000;

export interface EventHandlersParts {
	readonly mesh: Mesh;
	readonly handlers: readonly EventHandler[];
	/** The variables that a script inherits. */
	readonly env: () => Variables;
	readonly log: Log;
}

export class EventHandlers {
	/** Number of calls since startup, by result. */
	readonly counts: Readonly<Record<Outcome['result'], number>>;
	readonly #counts = { ok: 0, failed: 0, overdue: 0, dropped: 0 };
	readonly #mesh: Mesh;
	readonly #env: EventHandlersParts['env'];
	readonly #log: HandlerLog;
	readonly #queue = new HandlerQueue({
		run: (call) => this.#run(call),
		ended: ({ handler, event }, outcome) => {
			this.#counts[outcome.result]++;
			this.#log.note(handler, event, outcome);
		},
	});
	/** False if the agent has failed to start. */
	readonly #started = Promise.withResolvers<boolean>();
	readonly #stopping = new AbortController();
	#handlers: readonly EventHandler[] = [];
	/** Functions that cancel the message subscriptions. */
	#unsubscribe: readonly (() => void)[] = [];
	#lastTime = 0;

	/** The first event is this node's own join, as in Serf. */
	constructor({ mesh, handlers, env, log }: EventHandlersParts) {
		this.counts = this.#counts;
		this.#mesh = mesh;
		this.#env = env;
		this.#log = new HandlerLog(log);
		// Each running script has a listener.
		setMaxListeners(0, this.#stopping.signal);
		this.replace(handlers);
		const member = (type: MemberEvent['type']) => (subject: Member) =>
			this.#queue.addMember(this.#handlersFor({ type, members: [subject] }), type, subject);
		mesh.on('join', member('member-join'));
		mesh.on('leave', member('member-leave'));
		mesh.on('dead', member('member-failed'));
		mesh.on('update', member('member-update'));
		mesh.on('event', (event) => {
			if (event.type === 'state' && event.to === 'none') member('member-reap')(event.member);
		});
		member('member-join')(mesh.self);
		process.once('exit', this.#stop);
	}

	/** Events are only queued until this call, because scripts may use the agent's servers. */
	start(): void {
		this.#started.resolve(true);
	}

	/** Replaces the handlers. Calls that are already queued still run. */
	replace(handlers: readonly EventHandler[]): void {
		for (const end of this.#unsubscribe) end();
		this.#handlers = handlers;
		this.#unsubscribe = [
			...this.#namesOf('user').map((name) =>
				this.#mesh.subscribe(name, (message) => void this.#dispatch(this.#eventOf('user', message))),
			),
			...this.#namesOf('query').map((name) => this.#mesh.handle(name, (message) => this.#answer(message))),
		];
	}

	/** Call after the mesh is closed. Running scripts, such as those for this node's leave, get a short grace period. */
	async close(): Promise<void> {
		this.#started.resolve(false);
		const timer = setTimeout(this.#stop, STOP_MS);
		await this.#queue.idle();
		clearTimeout(timer);
		process.off('exit', this.#stop);
	}

	readonly #stop = (): void => this.#stopping.abort();

	#dispatch(event: MessageEvent): Promise<Outcome>[] {
		return this.#handlersFor(event).map((handler) => this.#queue.addMessage(handler, event));
	}

	#handlersFor(event: HandledEvent): readonly EventHandler[] {
		return this.#handlers.filter((handler) => isFor(handler, event));
	}

	/** Retries a script that could not be started, except for a query, whose sender is waiting. */
	async #run(call: Call): Promise<Outcome> {
		if (!(await this.#started.promise)) return { result: 'dropped', reason: 'the agent has not started' };
		for (;;) {
			const outcome = await this.#attempt(call);
			if (outcome.result === 'ok' || !outcome.retryable || call.event.type === 'query') return outcome;
			this.#log.note(call.handler, call.event, { ...outcome, reason: `${outcome.reason}; retrying` });
			await delay(RETRY_MS);
		}
	}

	async #attempt({ handler, event }: Call): Promise<Outcome> {
		if (this.#stopping.signal.aborted) return { result: 'dropped', reason: 'the agent is stopping' };
		const outcome = await runScript(handler.command, {
			env: scriptVariables(event, this.#mesh.self, this.#env()),
			input: scriptInput(event),
			timeoutMs: TIMEOUT_MS,
			signal: this.#stopping.signal,
		});
		if (event.type !== 'query' || outcome.result !== 'ok' || outcome.outputBytes <= OUTPUT_BYTES_MAX) return outcome;
		const reason = `it printed ${outcome.outputBytes} bytes, but a response is limited to ${OUTPUT_BYTES_MAX}`;
		return { result: 'failed', reason };
	}

	/**
	 * Responds with the first output.
	 * @throws {MeshError} if there is no output, so that the sender does not receive an empty response.
	 */
	async #answer(message: Message): Promise<Uint8Array> {
		const outputs = this.#dispatch(this.#eventOf('query', message)).map(async (ending) => {
			const outcome = await ending;
			if (outcome.result !== 'ok') throw new Error(`its event handler ${outcome.result}: ${outcome.reason}`);
			if (outcome.output.length === 0) throw noAnswer('its event handler printed nothing');
			return outcome.output;
		});
		try {
			return await Promise.any(outputs);
		} catch (error) {
			const [first] = (error as AggregateError).errors as readonly Error[];
			const reason = first ?? noAnswer(`it has no event handler for ${JSON.stringify(message.topic)}`);
			// A Serf agent sends no response in this case.
			throw this.#mesh.options.compat === 'serf' ? noAnswer(reason.message) : reason;
		}
	}

	/** The topics that have a handler. */
	#namesOf(type: 'user' | 'query'): readonly string[] {
		const events = this.#handlers.flatMap((handler) => handler.events);
		if (events.includes('*') || events.includes(type)) return ['*'];
		const names = events.filter((event) => event.startsWith(`${type}:`)).map((event) => event.slice(type.length + 1));
		return [...new Set(names)];
	}

	#eventOf(type: 'user' | 'query', { topic, time = this.#nextTime(), bytes }: Message): MessageEvent {
		return { type, name: topic, time, payload: bytes };
	}

	/** Scripts compare these timestamps, so they must increase across restarts. */
	#nextTime(): number {
		this.#lastTime = Math.max(this.#lastTime + 1, Date.now());
		return this.#lastTime;
	}
}

function noAnswer(message: string): MeshError {
	return new MeshError('MESH_NO_HANDLER', message);
}
