// Continuously looks up key owners on any responding member.

import { setTimeout as delay } from 'node:timers/promises';
import type { Host } from '../../netns/support/namespaces.ts';
import type { Observer } from '../../netns/support/observer.ts';

/** The result of one lookup. */
export interface Lookup {
	/** Response time, in milliseconds since the epoch. */
	readonly at: number;
	/** `undefined` if no member responded or the key had no owner. */
	readonly owner: string | undefined;
}

const PAUSE_MS = 2;

export class Lookups {
	readonly done: Lookup[] = [];
	readonly #observer: Observer;
	readonly #hosts: readonly Host[];
	#running = true;
	readonly #ended: Promise<void>;

	constructor(observer: Observer, hosts: readonly Host[]) {
		this.#observer = observer;
		this.#hosts = hosts;
		this.#ended = this.#run();
	}

	/** Counts the lookups between `from` and `to` that returned `owner`. */
	naming(owner: string, from: number, to: number): number {
		return this.done.filter((each) => each.owner === owner && each.at >= from && each.at <= to).length;
	}

	async stop(): Promise<void> {
		this.#running = false;
		await this.#ended;
	}

	async #run(): Promise<void> {
		for (let turn = 0; this.#running; turn++) {
			this.done.push({ owner: await this.#owner(turn), at: Date.now() });
			await delay(PAUSE_MS);
		}
	}

	/** Tries the members in turn, like a client with failover. */
	async #owner(turn: number): Promise<string | undefined> {
		for (let i = 0; i < this.#hosts.length; i++) {
			const { address } = this.#hosts[(turn + i) % this.#hosts.length]!;
			const page = await this.#observer
				.page(`http://${address}:9090/api/v1/ring?key=user:${turn}`)
				.catch(() => undefined);
			if (page === undefined) continue;
			const { owners = [] }: { owners?: readonly string[] } = JSON.parse(page);
			return owners[0];
		}
		return undefined;
	}
}
