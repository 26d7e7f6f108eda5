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
	/** Ends the attempt in flight. */
	fail?: FailRequest;
	/** Whether the member has been suspect during that attempt. */
	wasSuspect?: boolean;
}

export class KeyRequests {
	readonly #parts: KeyRequestsParts;
	/** The calls that have attempts left, by the member that they wait for. */
	readonly #waiting = new Map<string, Set<Call>>();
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
		for (let attempt = 1; member !== undefined; attempt++) {
			const { name } = member;
			call.wasSuspect = member.state === 'suspect';
			const isLast = attempt === ATTEMPTS_MAX;
			const watch = isLast ? undefined : (fail: FailRequest): void => this.#watch(name, call, fail);
			try {
				return await messages.request(name, topic, bytes, { timeoutMs, signal }, watch);
			} catch (error) {
				// The reason can be the error of another request, and must not be read as that of this one.
				signal?.throwIfAborted();
				timeoutMs = deadline - scope.runtime.clock.now();
				const isLeaving = isLeavingError(error);
				if (isLast || timeoutMs < 1 || !(isLeaving || hasMemberFailed(call, error))) throw error;
				if (isLeaving) call.leaving.push(name);
				member = memberFor(call);
				if (isLeaving && member !== undefined && call.leaving.includes(member.name)) throw error;
			} finally {
				this.#unwatch(name, call);
			}
		}
		if (scope.isClosed) throw stoppedError();
		throw meshError('MESH_NO_MEMBER', 'no member of the group owns keys; start one with its tags and a weight above 0');
	}

	/** Called for each event after its step, when `route` shows all changes of that step. */
	follow(event: MeshEvent): void {
		const { member, membersRevision, restartEndsRequests } = this.#parts;
		if (event.type === 'restart' && !restartEndsRequests) {
			const { name } = event.member;
			for (const call of this.#waiting.get(name) ?? []) call.fail?.(memberFailure(name, 'restarted'));
		}
		if (this.#waiting.size === 0 || this.#checkedRevision === membersRevision()) return;
		this.#checkedRevision = membersRevision();
		for (const [name, calls] of this.#waiting) {
			const state = member(name)?.state ?? 'dead';
			if (state === 'alive') continue;
			const isSuspect = state === 'suspect';
			const error = memberFailure(name, isSuspect ? 'became suspect' : 'died or left');
			for (const call of calls) {
				// While all owners are suspect, no other one is more likely to reply, so the call keeps its attempts.
				if (isSuspect && memberFor(call)?.state !== 'alive') call.wasSuspect = true;
				else call.fail?.(error);
			}
		}
	}

	#watch(name: string, call: Call, fail: FailRequest): void {
		call.fail = fail;
		this.#waiting.set(name, (this.#waiting.get(name) ?? new Set<Call>()).add(call));
	}

	#unwatch(name: string, call: Call): void {
		const calls = this.#waiting.get(name);
		if (calls?.delete(call) && calls.size === 0) this.#waiting.delete(name);
	}
}

/** A member that was cut off for some seconds has dropped its reply, although it has refuted the suspicion since. */
function hasMemberFailed({ wasSuspect }: Call, error: unknown): boolean {
	return error instanceof MeshError && error.code === 'MESH_NO_ANSWER' && (wasSuspect || isMemberFailure(error));
}

/** The first member of the route that is not known to be leaving, or else the first. */
function memberFor({ group, key, leaving }: Call): Member | undefined {
	const route = group.route(key, leaving.length + 1);
	return route.find(({ name }) => !leaving.includes(name)) ?? route[0];
}
