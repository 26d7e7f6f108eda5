// HTTP clients of the chat service, and what they may see: failures, the rate limit and stale topics.

import assert from 'node:assert/strict';
import { TTL_MS } from '../../../examples/chat/src/cache.ts';
import { LIMIT } from '../../../examples/chat/src/limiter.ts';
import { type Outcome, outcomeOf } from '../../support/balancer.ts';
import type { Deployment, Instance } from './deployment.ts';
import type { Round } from './plan.ts';

const TICK_MS = 40;
/** Sends a request in each tick, which is 2.5 times its limit. */
const GREEDY = 'greedy';

interface Request extends Outcome {
	readonly round: Round;
	readonly to: Instance;
	readonly user: string;
	readonly sentAt: number;
}

export class Requests {
	readonly #deployment: Deployment;
	readonly #timer = setInterval(() => this.#tick(), TICK_MS);
	readonly #inFlight = new Set<Promise<Request | undefined>>();
	readonly #done: Request[] = [];
	/** The topics are increasing numbers. This has the time at which each was acknowledged. */
	readonly #writtenAt = new Map<number, number>();
	#isWriting = false;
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
		assert.deepEqual(allowed.filter((read) => this.#isStale(read)).map(describe), [], '[cache] older than its TTL');
		return requests.length;
	}

	/** The user, the window and the process that counted the request. */
	#counterOf({ user, headers, sentAt }: Request): string {
		const by = headers?.get('x-counted-by');
		const owner = this.#deployment.instances.findLast(({ name, startedAt }) => name === by && startedAt <= sentAt);
		return `${user} in window ${headers?.get('x-window')} by ${by} (${owner?.running.pid})`;
	}

	#isStale({ text, sentAt }: Request): boolean {
		const seen = Number(JSON.parse(text).topic);
		for (const [topic, at] of this.#writtenAt) if (topic > seen) return at < sentAt - TTL_MS;
		return false;
	}

	#tick(): void {
		const tick = ++this.#ticks;
		void this.#send(GREEDY);
		if (tick % 2 === 0) void this.#send(`user-${tick % 101}`);
		if (tick % 15 === 0 && !this.#isWriting) void this.#write(tick);
	}

	async #write(topic: number): Promise<void> {
		this.#isWriting = true;
		const request = await this.#send('writer', { method: 'PUT', body: JSON.stringify({ topic: `${topic}` }) });
		if (request?.status === 200) this.#writtenAt.set(topic, Date.now());
		this.#isWriting = false;
	}

	async #send(user: string, options: RequestInit = {}): Promise<Request | undefined> {
		const { balancer, round } = this.#deployment;
		const to = balancer.next();
		if (to === undefined) return undefined;
		const sentAt = Date.now();
		const headers = { 'x-user': user, 'content-type': 'application/json' };
		const sending = outcomeOf(`${to.url}/rooms/lobby`, { ...options, headers }).then((outcome) => {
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
