// One operation that waits for other servers: for the roster of each member, then for each adapter on it.

import { type Received, type Response, Type } from './messages.ts';

export class Request {
	/** Resolves when every adapter has responded or ended. Acknowledgements of clients can follow. */
	readonly responded: Promise<void>;
	readonly #onResponse: (response: Response) => void;
	readonly #onEnd: () => void;
	#settle!: (error?: Error) => void;
	#state: 'unsent' | 'servers' | 'clients' | 'ended' = 'unsent';
	/** Members whose adapters are unknown. */
	#members = new Set<string>();
	/** The member of each adapter that has not responded. */
	readonly #adapters = new Map<string, string>();
	readonly #responders = new Set<string>();
	#missingAcks = 0;

	/** `onEnd` is called once, when nothing more is expected. */
	constructor(onResponse: (response: Response) => void, onEnd: () => void) {
		this.#onResponse = onResponse;
		this.#onEnd = onEnd;
		this.responded = new Promise((resolve, reject) => {
			this.#settle = (error) => (error ? reject(error) : resolve());
		});
	}

	/** The members that have not responded, once per adapter. */
	get missing(): string[] {
		return [...this.#members, ...this.#adapters.values()];
	}

	/** The number of adapters that have responded. */
	get responders(): number {
		return this.#responders.size;
	}

	sentTo(members: readonly string[]): void {
		if (this.#state !== 'unsent') return;
		this.#state = 'servers';
		this.#members = new Set(members);
		this.#advance();
	}

	/** These adapters of the member will respond. */
	#expect(member: string, uids: readonly string[]): void {
		if (!this.#members.delete(member)) return;
		for (const uid of uids) if (!this.#responders.has(uid)) this.#adapters.set(uid, member);
		this.#advance();
	}

	/** Stops waiting for a member. */
	forget(member: string): void {
		this.#members.delete(member);
		for (const [uid, each] of this.#adapters) if (each === member) this.#adapters.delete(uid);
		this.#advance();
	}

	receive(from: string, response: Received<Response>): void {
		if (response.type === Type.roster) this.#expect(from, response.data.uids);
		else if (response.type === Type.failure) this.end(new Error(`${from} cannot respond: ${response.data.reason}`));
		else if (response.type === Type.clientAck ? this.#responders.has(response.uid) : this.#state === 'servers') {
			this.#responders.add(response.uid);
			this.#adapters.delete(response.uid);
			if (response.type === Type.clientCount) this.#missingAcks += response.data.clientCount;
			if (response.type === Type.clientAck) this.#missingAcks--;
			this.#onResponse(response);
			this.#advance();
		}
	}

	/** Without an error, the responses so far are the result. */
	end(error?: Error): void {
		if (this.#state === 'ended') return;
		this.#state = 'ended';
		this.#settle(error);
		this.#onEnd();
	}

	#advance(): void {
		if (this.#state === 'servers' && this.#members.size + this.#adapters.size === 0) {
			this.#state = 'clients';
			this.#settle();
		}
		if (this.#state === 'clients' && this.#missingAcks <= 0) this.end();
	}
}
