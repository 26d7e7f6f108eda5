// Implements `requestByKey`: starts the calls, tells them about changes of members, and repeats them in order.

import { isUint8Array } from 'node:util/types';
import type { RingKey } from '../../ring/index.ts';
import type { Member, MeshEvent } from '../../swim/index.ts';
import { type MeshError, meshError, stoppedError } from '../api/errors.ts';
import type { Message } from '../api/message.ts';
import type { RequestOptions } from '../api/typed-topics.ts';
import type { Clock } from '../runtime/clock.ts';
import type { ForwardingLoops } from './forwarding-loops.ts';
import { KeyCall, type KeyCallHost, type KeyRequest } from './key-call.ts';
import { checkTopic, copyData, encodeData } from './message.ts';
import { limitsOf, type Messages, type MessagesParts } from './messages.ts';

/** Repeating thousands of requests in one turn of the event loop would delay the answers to probes. */
const REPETITIONS_PER_TURN = 250;

export interface KeyRequestsParts extends Pick<MessagesParts, 'scope' | 'hints' | 'early' | 'member'> {
	readonly messages: Messages;
	readonly loops: ForwardingLoops;
	/** False in a Serf cluster, where a request keeps waiting when its member restarts. */
	readonly restartEndsRequests: boolean;
	membersRevision(): number;
}

export class KeyRequests implements KeyCallHost {
	readonly clock: Clock;
	readonly messages: Messages;
	readonly #parts: KeyRequestsParts;
	/** The unfinished calls. Not a `Set`, for the reason that `Scope` gives. */
	readonly #calls: KeyCall[] = [];
	/** The calls that wait to be repeated. Members fail them in any order. */
	readonly #queue: KeyCall[] = [];
	#serial = 0;
	#checkedRevision: number | undefined;

	constructor(parts: KeyRequestsParts) {
		this.#parts = parts;
		this.clock = parts.scope.runtime.clock;
		this.messages = parts.messages;
	}

	request(
		group: KeyRequest['group'],
		key: RingKey,
		topic: string,
		data?: unknown,
		options?: RequestOptions,
	): Promise<Message> {
		try {
			const { scope, hints, early, loops } = this.#parts;
			hints.options('requestByKey', options);
			const [owner] = group.route(key, 1);
			checkTopic('requestByKey', topic);
			const { timeoutMs, signal } = limitsOf(options);
			// The caller can change its arguments while an attempt is in flight.
			const ownKey = isUint8Array(key) ? new Uint8Array(key) : key;
			const bytes = isUint8Array(data) ? copyData(data) : encodeData(data);
			const request = { group, key: ownKey, topic, bytes, timeoutMs, signal };
			if (early.isActive) return this.#hold(request);
			if (owner === undefined) throw this.noOwnerError();
			const call = new KeyCall(this, request, owner, this.#serial++);
			call.index = this.#calls.push(call) - 1;
			return scope.leaving.aborted ? loops.watch(request, owner.name, call.run()) : call.run();
		} catch (error) {
			return Promise.reject(error);
		}
	}

	/** Called for each event after its step, when `route` shows all changes of that step. */
	follow(event: MeshEvent): void {
		const { membersRevision, restartEndsRequests } = this.#parts;
		if (event.type === 'restart' && !restartEndsRequests)
			for (const call of this.#calls) call.followRestart(event.member.name);
		if (this.#calls.length === 0 || this.#checkedRevision === membersRevision()) return;
		this.#checkedRevision = membersRevision();
		// Thousands of calls can wait for the same few members.
		const members = new Map<string, Member | undefined>();
		const member = (name: string): Member | undefined => {
			if (!members.has(name)) members.set(name, this.member(name));
			return members.get(name);
		};
		for (const call of this.#calls) call.followMembers(member);
	}

	member(name: string): Member | undefined {
		return this.#parts.member(name);
	}

	queue(call: KeyCall): void {
		// The calls that the same failure has ended join the queue before this continues.
		if (this.#queue.push(call) === 1) void Promise.resolve().then(() => this.#resumeQueued());
	}

	remove(call: KeyCall): void {
		const last = this.#calls.pop()!;
		last.index = call.index;
		if (last !== call) this.#calls[last.index] = last;
	}

	noOwnerError(): MeshError {
		if (this.#parts.scope.isClosed) return stoppedError();
		return meshError(
			'MESH_NO_MEMBER',
			'no member of the group owns keys; start one with its tags and a weight above 0',
		);
	}

	#hold({ group, key, topic, ...call }: KeyRequest): Promise<Message> {
		return this.#parts.early.hold({
			...call,
			send: (bytes, rest) => this.request(group, key, topic, bytes, rest),
			fail: (error) => Promise.reject(error),
		});
	}

	#resumeQueued(): void {
		const queue = this.#queue.sort((a, b) => a.serial - b.serial);
		for (const call of queue.splice(0, REPETITIONS_PER_TURN)) call.resume();
		if (queue.length > 0) void this.#parts.scope.sleep(1).then(() => this.#resumeQueued());
	}
}
