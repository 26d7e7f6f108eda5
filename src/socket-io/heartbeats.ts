// Tracks the adapters of one namespace on members that run 0.2.0, and sends them the heartbeats that they need.
// Such an adapter waits for every adapter from which it has received a message in the last 10 s, unless that has closed.

import type { Hub } from './hub.ts';
import { type Received, type Sender, type Signal, Type } from './messages.ts';
import { encodePayload } from './payload.ts';

const HEARTBEAT_MS = 5_000;

export class Heartbeats {
	readonly #hub: Hub;
	readonly #self: Sender & { readonly topic: string };
	/** The member of each adapter. */
	readonly #adapters = new Map<string, string>();
	/** By member: resolves to true when its adapters have responded to a greeting. */
	readonly #greetings = new Map<string, Promise<boolean>>();
	#cancelTimer: (() => void) | undefined;

	constructor(hub: Hub, self: Sender & { readonly topic: string }) {
		this.#hub = hub;
		this.#self = self;
	}

	/** Forgets the adapters of a member, and asks them to announce themselves. */
	greet(member: string): void {
		this.forget(member);
		this.#signal(member, Type.greeting);
	}

	forget(member: string): void {
		for (const uid of this.#adaptersOf(member)) this.#adapters.delete(uid);
		this.#greetings.delete(member);
	}

	/** Calls back with the adapters of a member as soon as they are known. */
	list(member: string, callback: (uids: readonly string[]) => void): void {
		const known = this.#adaptersOf(member);
		if (known.length > 0) callback(known);
		else void this.#greeted(member).then((hasReplied) => hasReplied && callback(this.#adaptersOf(member)));
	}

	note(from: string, { type, uid }: Received): void {
		if (type === Type.close) this.#adapters.delete(uid);
		else if (type === Type.greeting || type === Type.heartbeat) {
			this.#adapters.set(uid, from);
			if (type === Type.greeting) this.#signal(from, Type.heartbeat);
			this.#schedule();
		}
		// A closed adapter can still broadcast, but does not respond to a greeting.
		else if (!this.#adapters.has(uid)) this.#signal(from, Type.greeting);
	}

	/** Must follow the last message of a closed adapter, and every later one. */
	close(): void {
		for (const member of this.#hub.olderMembers) this.#signal(member, Type.close);
		this.#adapters.clear();
		this.#greetings.clear();
		this.#cancelTimer?.();
		this.#cancelTimer = undefined;
	}

	#adaptersOf(member: string): string[] {
		return [...this.#adapters].filter(([, each]) => each === member).map(([uid]) => uid);
	}

	/** A member without the namespace ignores the greeting, but it replies to the server lookup that follows. */
	#greeted(member: string): Promise<boolean> {
		let greeting = this.#greetings.get(member);
		if (greeting === undefined) {
			this.#signal(member, Type.greeting);
			greeting = this.#hub.serverLookup.ask(member).then((reply) => reply !== undefined);
			this.#greetings.set(member, greeting);
		}
		return greeting;
	}

	#schedule(): void {
		this.#cancelTimer ??= this.#hub.scope.after(HEARTBEAT_MS, () => {
			this.#cancelTimer = undefined;
			for (const member of new Set(this.#adapters.values())) this.#signal(member, Type.heartbeat);
			if (this.#adapters.size > 0) this.#schedule();
		});
	}

	#signal(member: string, type: Signal['type']): void {
		void this.#hub.mesh.send(member, this.#self.topic, encodePayload(this.#self, { type }));
	}
}
