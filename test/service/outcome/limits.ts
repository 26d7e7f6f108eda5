// Users who spend their rate limits in the course of a round, and the check of how often they were admitted.

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { type Deployment, type Instance, LIMIT } from './deployment.ts';
import type { Round } from './plan.ts';
import { LIMITED, type Request, type Requests } from './requests.ts';
import { CHECK_TIMEOUT_MS } from './starvation.ts';

const TICK_MS = 40;
/** The first is greedy: it spends its limit at once. The others each send a request every two seconds. */
const USERS = 50;
const TOLERANCE = 0.01;
const ROOM = 'lobby';

/** Sends a new user to each process in turn, and returns whether each one has counted the earlier requests too. */
export async function sharesOneLimit(deployment: Deployment, requests: Requests): Promise<boolean> {
	const user = randomUUID();
	for (const [i, to] of deployment.live.entries()) {
		const { headers } = await requests.send(to, user, ROOM);
		if (headers?.get('x-ratelimit-remaining') !== `${LIMIT - i - 1}`) return false;
	}
	return true;
}

export class Limits {
	readonly #deployment: Deployment;
	readonly #requests: Requests;
	readonly #timer = setInterval(() => this.#tick(), TICK_MS);
	/** Each round has new users. */
	#users: User[] = newUsers();
	#ticks = 0;

	constructor(deployment: Deployment, requests: Requests) {
		this.#deployment = deployment;
		this.#requests = requests;
	}

	stop(): void {
		clearInterval(this.#timer);
	}

	/** Spends the rest of each user's limit, checks how often the users were admitted, and returns a summary. */
	async verify(round: Round, partedAt: number): Promise<string> {
		const users = this.#users;
		this.#users = [];
		for (const user of users) await this.#exhaust(user);
		this.#users = newUsers();
		const requestsByUser = await Promise.all(users.map(({ sent }) => Promise.all(sent)));
		const above = sum(requestsByUser, admittedAbove);
		const below = sum(requestsByUser, admittedBelow);
		const summary = `${USERS * LIMIT} admissions +${above} -${below}`;
		// Until the ends of a cut path have a detour, they count like the sides of a partition.
		if (round.side.length > 0 || round.hasCutPath)
			for (const requests of requestsByUser) this.#verifyEachProcess(requests, partedAt);
		// Counts are lost if both of their holders end at once.
		else if (round.struck.size <= 1) this.#verifyTotal(requestsByUser, summary);
		return summary;
	}

	/** For each stalled check, its user may be admitted once more or once less than the limit. */
	#verifyTotal(requestsByUser: readonly Request[][], summary: string): void {
		for (const deviationOf of [admittedAbove, admittedBelow]) {
			const unexcused = sum(requestsByUser, (requests) => {
				const stalled = requests.filter((request) => this.#wasStalled(request));
				return Math.max(0, deviationOf(requests) - stalled.length);
			});
			assert.ok(unexcused <= TOLERANCE * USERS * LIMIT, `[limit] ${summary}, of which ${unexcused} without a stall`);
		}
	}

	#verifyEachProcess(requests: readonly Request[], partedAt: number): void {
		for (const instance of this.#deployment.live) {
			const received = requests.filter(({ to, sentAt }) => to === instance && sentAt > partedAt);
			const admitted = withStatus(received, 200);
			assert.ok(admitted <= LIMIT, `[limit] ${instance.name} admitted a user ${admitted} times in a partition`);
		}
	}

	/** Whether the check has timed out while a process was paused or starved. It may then count twice, or late. */
	#wasStalled({ sentAt, endedAt }: Request): boolean {
		return endedAt - sentAt >= CHECK_TIMEOUT_MS && this.#deployment.wasStalled(sentAt, endedAt);
	}

	/** Sends requests until one is rejected. */
	async #exhaust(user: User): Promise<void> {
		const { live } = this.#deployment;
		await Promise.all(user.sent);
		for (let i = 0; i <= LIMIT; i++) if ((await this.#send(user, live[i % live.length]!)).status === 429) return;
		assert.fail(`[limit] ${user.name} is never rejected`);
	}

	#tick(): void {
		const tick = ++this.#ticks;
		const { balancer } = this.#deployment;
		const { ready } = balancer;
		const [greedy, ...modest] = this.#users;
		if (greedy === undefined || ready.length === 0) return;
		void this.#send(modest[tick % modest.length]!, balancer.next() ?? ready[0]!);
		// With `next`, the other users could take all turns of one process, which would then never see the greedy user.
		if (tick % 2 === 0) void this.#send(greedy, ready[(tick / 2) % ready.length]!);
	}

	#send({ name, sent }: User, to: Instance): Promise<Request> {
		const sending = this.#requests.send(to, name, ROOM);
		sent.push(sending);
		return sending;
	}
}

interface User {
	readonly name: string;
	readonly sent: Promise<Request>[];
}

function admittedAbove(requests: readonly Request[]): number {
	return Math.max(0, withStatus(requests, 200) - LIMIT);
}

/** A request without a response may have been counted, as with Redis. */
function admittedBelow(requests: readonly Request[]): number {
	return Math.max(0, LIMIT - withStatus(requests, 200, 0));
}

function withStatus(requests: readonly Request[], ...statuses: number[]): number {
	return requests.filter(({ status }) => statuses.includes(status)).length;
}

function sum<T>(items: readonly T[], numberOf: (item: T) => number): number {
	return items.reduce((total, item) => total + numberOf(item), 0);
}

function newUsers(): User[] {
	return Array.from({ length: USERS }, () => ({ name: LIMITED + randomUUID(), sent: [] }));
}
