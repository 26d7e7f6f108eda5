// Sends a key request to the status API of every live member, with limited concurrency and retries.

import { setTimeout } from 'node:timers/promises';
import { FlightError, type KeysRequest, type KeysResult } from '../../src/serve/actions/index.ts';
import { callAction } from '../../src/serve/flight/index.ts';
import type { MemberObject } from '../../src/status/index.ts';
import { isLive, STATE_NAMES } from '../../src/swim/index.ts';
import type { AgentClient } from './client.ts';

export interface FleetOptions {
	/** The agent that lists the members. Its own request goes to the address given by the user, usually loopback. */
	readonly client: AgentClient;
	readonly token: string | undefined;
	/** Timeout of a single call. */
	readonly callMs: number;
	/** Timeout of all calls together. Members that do not answer are retried unless they die meanwhile. */
	readonly waitMs: number;
	readonly progress: (completed: number, of: number) => void;
}

/** A live member that did not answer, and why. */
export interface Silent {
	readonly member: string;
	readonly reason: string;
}

export interface Round {
	readonly answers: ReadonlyMap<string, KeysResult>;
	readonly silent: readonly Silent[];
	/** All members by name, including dead ones, without those that have left. */
	readonly members: ReadonlyMap<string, MemberObject>;
	/** Whether a remote member rejected the change for lack of a valid admin token. */
	readonly needsToken: boolean;
}

const CONCURRENCY = 16;
const RETRY_MS = 500;
/** Errors that are worth a retry. */
const TRANSIENT: readonly string[] = ['UNAVAILABLE', 'DEADLINE_EXCEEDED', 'RESOURCE_EXHAUSTED'];
const NO_ADDRESS = 'no status address';
export const NO_ANSWER = 'no answer';

export class Fleet {
	readonly #options: FleetOptions;
	readonly self: string;

	private constructor(options: FleetOptions, self: string) {
		this.#options = options;
		this.self = self;
	}

	static async of(options: FleetOptions): Promise<Fleet> {
		return new Fleet(options, (await options.client.identity()).ID);
	}

	/** Sends the request to every live member that has no response in `known`. */
	async ask(request: KeysRequest, known: ReadonlyMap<string, KeysResult> = new Map()): Promise<Round> {
		const { client, waitMs, progress } = this.#options;
		const until = performance.now() + waitMs;
		const answers = new Map(known);
		const refused = new Map<string, string>();
		let needsToken = false;
		for (;;) {
			const members = new Map((await client.members()).filter(({ Status }) => Status !== 3).map((m) => [m.ID, m]));
			const live = [...members.values()].filter(({ Status }) => isLive({ state: STATE_NAMES[Status]! }));
			const completed = (): number => live.filter(({ ID }) => answers.has(ID)).length;
			const missing = live.filter(({ ID }) => !answers.has(ID) && !refused.has(ID));
			const passing = new Map<string, string>();
			progress(completed(), live.length);
			await pooled(missing, async (member) => {
				const failure = await this.#askOne(member, request, answers);
				if (failure !== undefined) (failure.passing ? passing : refused).set(member.ID, failure.reason);
				needsToken ||= failure?.needsToken === true;
				progress(completed(), live.length);
			});
			if (passing.size > 0 && performance.now() + RETRY_MS < until) {
				await setTimeout(RETRY_MS);
				continue;
			}
			const silent = live.flatMap(({ ID }) => {
				const reason = refused.get(ID) ?? passing.get(ID);
				return reason === undefined ? [] : [{ member: ID, reason }];
			});
			return { answers, silent, members, needsToken };
		}
	}

	/** Stores the response and returns undefined, or returns the reason for the failure. */
	async #askOne(
		member: MemberObject,
		request: KeysRequest,
		answers: Map<string, KeysResult>,
	): Promise<{ readonly reason: string; readonly passing: boolean; readonly needsToken?: boolean } | undefined> {
		const { client, token, callMs } = this.#options;
		const addr = member.ID === this.self ? client.addr : member.MetaAddr;
		if (!addr) return { reason: NO_ADDRESS, passing: false };
		try {
			const options = { timeoutMs: callMs, tls: client.tls, ...(token === undefined ? {} : { token }) };
			const answer = (await callAction(addr, 'MeshKeys', request, options)) as KeysResult;
			// Another agent may have taken over the address.
			if (answer.member !== member.ID) return { reason: `${answer.member} answers at ${addr}`, passing: true };
			answers.set(member.ID, answer);
			return undefined;
		} catch (error) {
			if (!(error instanceof FlightError)) throw error;
			const passing = TRANSIENT.includes(error.code) && error.tls === undefined;
			const reason = passing ? NO_ANSWER : error.message.replace(/^MESH_[A-Z_]+: /, '');
			return { reason, passing, needsToken: error.code === 'PERMISSION_DENIED' };
		}
	}
}

async function pooled<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
	const waiting = [...items];
	const worker = async (): Promise<void> => {
		for (let item = waiting.shift(); item !== undefined; item = waiting.shift()) await work(item);
	};
	await Promise.all(Array.from({ length: CONCURRENCY }, worker));
}
