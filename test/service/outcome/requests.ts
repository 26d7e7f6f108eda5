// HTTP clients of the chat service, and what they may see: failures and the rate limit.

import assert from 'node:assert/strict';
import { LIMIT } from '../../../examples/chat/src/limiter.ts';
import { type Outcome, outcomeOf } from '../../support/balancer.ts';
import type { Deployment, Instance } from './deployment.ts';
import type { Round } from './plan.ts';

const TICK_MS = 40;
/** Sends a request in each tick, which is 2.5 times its limit. */
const GREEDY = 'greedy';

export interface Request extends Outcome {
	readonly round: Round;
	readonly to: Instance;
	readonly user: string;
	readonly sentAt: number;
}

export class Requests {
	readonly #deployment: Deployment;
	readonly #timer = setInterval(() => this.#tick(), TICK_MS);
	readonly #inFlight = new Set<Promise<Request>>();
	readonly #done: Request[] = [];
	#ticks = 0;

	constructor(deployment: Deployment) {
		this.#deployment = deployment;
	}

	stop(): void {
		clearInterval(this.#timer);
	}

	/** Whether the greedy user got exactly its limit in a recent window in which all processes received its requests. */
	sharesOneLimit(): boolean {
		const recent = this.#done.slice(-300).filter(({ user }) => user === GREEDY);
		return groups(recent, ({ headers }) => headers?.get('x-window')).some(
			(window) =>
				window.length > 1.5 * LIMIT &&
				new Set(window.map(({ to }) => to)).size === this.#deployment.live.length &&
				window.filter(({ status }) => status === 200).length === LIMIT,
		);
	}

	/** Waits for the requests of a round that has ended, checks them, and returns their number. */
	async verify(round: Round): Promise<number> {
		await Promise.all(this.#inFlight);
		const requests = this.#done.filter((request) => request.round === round);
		const failed = requests.filter(({ status, user }) => status !== 200 && !(status === 429 && user === GREEDY));
		// A pause delays requests, and a paused owner counts them late: a modest user can then reach its limit too.
		const unexcused = failed.filter(({ to, status }) => round.spared(to) && !(status === 429 && round.struck.size > 0));
		const describe = ({ to, user, status, text }: Request): string => `${user} at ${to.name}: ${status} ${text}`;
		assert.deepEqual(unexcused.map(describe), [], '[requests] only a process that is killed or paused fails any');
		const allowed = requests.filter(({ status }) => status === 200);
		for (const same of groups(allowed, (request) => this.#counterOf(request)))
			assert.ok(same.length <= LIMIT, `[limit] ${same.length} requests were allowed: ${this.#counterOf(same[0]!)}`);
		return requests.length;
	}

	/** The user, the window and the process that counted the request. */
	#counterOf({ user, headers, sentAt }: Request): string {
		const by = headers?.get('x-counted-by');
		const owner = this.#deployment.instances.findLast(({ name, startedAt }) => name === by && startedAt <= sentAt);
		return `${user} in window ${headers?.get('x-window')} by ${by} (${owner?.running.pid})`;
	}

	#tick(): void {
		const tick = ++this.#ticks;
		const { ready } = this.#deployment.balancer;
		// Not `next`, whose turns the other users could divide so that a process never gets the greedy one.
		const to = ready[tick % ready.length];
		if (to === undefined) return;
		void this.send(to, GREEDY, 'lobby');
		if (tick % 2 === 0) void this.send(this.#deployment.balancer.next() ?? to, `user-${tick % 101}`, 'lobby');
	}

	/** Reads the topic of a room, or writes it. */
	send(to: Instance, user: string, room: string, topic?: string): Promise<Request> {
		const { round } = this.#deployment;
		const sentAt = Date.now();
		const headers = { 'x-user': user, 'content-type': 'application/json' };
		const write = topic === undefined ? {} : { method: 'PUT', body: JSON.stringify({ topic }) };
		const sending = outcomeOf(`${to.url}/rooms/${room}`, { ...write, headers }).then((outcome) => {
			const request = { ...outcome, round, to, user, sentAt };
			this.#done.push(request);
			this.#inFlight.delete(sending);
			return request;
		});
		this.#inFlight.add(sending);
		return sending;
	}
}

function groups<T>(items: readonly T[], keyOf: (item: T) => unknown): T[][] {
	const byKey = new Map<unknown, T[]>();
	for (const item of items) byKey.set(keyOf(item), [...(byKey.get(keyOf(item)) ?? []), item]);
	return [...byKey.values()];
}
