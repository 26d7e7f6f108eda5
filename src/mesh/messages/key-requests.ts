// Implements `requestByKey`: asks the member that a key is routed to, and asks the next one if that member fails.

import { isUint8Array } from 'node:util/types';
import type { RingKey } from '../../ring/index.ts';
import type { Member, MeshEvent } from '../../swim/index.ts';
import { MeshError, meshError, stoppedError } from '../api/errors.ts';
import type { Group } from '../api/group.ts';
import type { Message } from '../api/message.ts';
import type { RequestOptions } from '../api/typed-topics.ts';
import type { Hints } from '../arguments/hints.ts';
import type { Scope } from '../runtime/scope.ts';
import { isLeavingError, isMemberFailure, memberFailure } from './member-failures.ts';
import { checkTopic, copyData, encodeData } from './message.ts';
import { type FailRequest, limitsOf, type Messages } from './messages.ts';

const ATTEMPTS_MAX = 8;
/** Repeating thousands of requests in one turn of the event loop would delay the answers to probes. */
const REPETITIONS_PER_TURN = 250;

export interface KeyRequestsParts {
	readonly scope: Scope;
	readonly hints: Hints;
	readonly messages: Messages;
	/** False in a Serf cluster, where a request keeps waiting when its member restarts. */
	readonly restartEndsRequests: boolean;
	member(name: string): Member | undefined;
	membersRevision(): number;
}

/** One call of `requestByKey`. */
interface Call {
	readonly group: Pick<Group, 'route'>;
	readonly key: RingKey;
	/** The members that have rejected it because they are leaving. They stay on the ring until they have left. */
	readonly leaving: string[];
}

interface Attempt {
	readonly call: Call;
	readonly to: string;
	/** Whether the member has been suspect at any time of the attempt. */
	wasSuspect: boolean;
	/** Set together with the position in the list, once the attempt is watched. */
	fail: FailRequest | undefined;
	index: number;
}

export class KeyRequests {
	readonly #parts: KeyRequestsParts;
	/** The attempts in flight, except the last ones of their calls. Not a `Set`, for the reason that `Scope` gives. */
	readonly #watched: Attempt[] = [];
	#checkedRevision: number | undefined;

	constructor(parts: KeyRequestsParts) {
		this.#parts = parts;
	}

	async request(
		group: Call['group'],
		key: RingKey,
		topic: string,
		data?: unknown,
		options?: RequestOptions,
	): Promise<Message> {
		const { scope, hints, messages } = this.#parts;
		hints.options('requestByKey', options);
		// The caller can change its arguments while an attempt is in flight.
		const call: Call = { group, key: isUint8Array(key) ? new Uint8Array(key) : key, leaving: [] };
		let member = memberFor(call);
		checkTopic('requestByKey', topic);
		let { timeoutMs, signal } = limitsOf(options);
		const bytes = isUint8Array(data) ? copyData(data) : encodeData(data);
		const deadline = scope.runtime.clock.now() + timeoutMs;
		for (let count = 1; member !== undefined; count++) {
			const { name, state } = member;
			const attempt: Attempt = { call, to: name, wasSuspect: state === 'suspect', fail: undefined, index: 0 };
			const isLast = count === ATTEMPTS_MAX;
			const watch = isLast ? undefined : (fail: FailRequest): void => this.#watch(attempt, fail);
			try {
				return await messages.request(name, topic, bytes, { timeoutMs, signal }, watch);
			} catch (error) {
				// The reason can be the error of another request, and must not be read as that of this one.
				signal?.throwIfAborted();
				timeoutMs = deadline - scope.runtime.clock.now();
				const isLeaving = isLeavingError(error);
				if (isLast || timeoutMs < 1 || !(isLeaving || hasMemberFailed(attempt, error))) throw error;
				if (isLeaving) call.leaving.push(name);
				member = memberFor(call);
				if (isLeaving && member !== undefined && call.leaving.includes(member.name)) throw error;
			} finally {
				this.#unwatch(attempt);
			}
		}
		if (scope.isClosed) throw stoppedError();
		throw meshError('MESH_NO_MEMBER', 'no member of the group owns keys; start one with its tags and a weight above 0');
	}

	/** Called for each event after its step, when `route` shows all changes of that step. */
	follow(event: MeshEvent): void {
		const { membersRevision, restartEndsRequests } = this.#parts;
		if (event.type === 'restart' && !restartEndsRequests) {
			const { name } = event.member;
			for (const { to, fail } of this.#watched) if (to === name) fail?.(memberFailure(name, 'restarted'));
		}
		if (this.#watched.length === 0 || this.#checkedRevision === membersRevision()) return;
		this.#checkedRevision = membersRevision();
		this.#endFailedAttempts();
	}

	#endFailedAttempts(): void {
		const { scope, member } = this.#parts;
		let ended = 0;
		for (const name of new Set(this.#watched.map(({ to }) => to))) {
			const state = member(name)?.state;
			if (state === 'alive') continue;
			const isSuspect = state === 'suspect';
			const error = memberFailure(name, isSuspect ? 'became suspect' : 'died or left');
			for (const attempt of this.#watched.filter(({ to }) => to === name)) {
				attempt.wasSuspect ||= isSuspect;
				// While all owners are suspect, no other one is more likely to reply, so the call keeps its attempts.
				if (isSuspect && memberFor(attempt.call)?.state !== 'alive') continue;
				attempt.fail?.(error);
				if (++ended < REPETITIONS_PER_TURN) continue;
				scope.after(1, () => this.#endFailedAttempts());
				return;
			}
		}
	}

	#watch(attempt: Attempt, fail: FailRequest): void {
		attempt.fail = fail;
		attempt.index = this.#watched.push(attempt) - 1;
	}

	#unwatch(attempt: Attempt): void {
		if (attempt.fail === undefined) return;
		const last = this.#watched.pop()!;
		last.index = attempt.index;
		if (last !== attempt) this.#watched[last.index] = last;
	}
}

/** A member that was cut off for some seconds has dropped its reply, although it has refuted the suspicion since. */
function hasMemberFailed({ wasSuspect }: Attempt, error: unknown): boolean {
	return error instanceof MeshError && error.code === 'MESH_NO_ANSWER' && (wasSuspect || isMemberFailure(error));
}

/** The first member of the route that is not known to be leaving, or else the first. */
function memberFor({ group, key, leaving }: Call): Member | undefined {
	const route = group.route(key, leaving.length + 1);
	return route.find(({ name }) => !leaving.includes(name)) ?? route[0];
}
