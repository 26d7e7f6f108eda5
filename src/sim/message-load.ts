// Simulated application traffic: the hosts take turns publishing messages.

import { MessageKind, utf8 } from '../swim/index.ts';
import type { Cluster } from './cluster.ts';
import type { TimeQueueTask } from './time-queue.ts';

/** Every tenth message is too large for a packet. */
const LARGE_EVERY = 10;
const LARGE_BYTES = 3_000;

export class MessageLoad implements TimeQueueTask {
	readonly #cluster: Cluster;
	readonly #intervalMs: number;
	#messages = 0;

	/** `perSecond` must be positive. */
	constructor(cluster: Cluster, perSecond: number) {
		this.#cluster = cluster;
		this.#intervalMs = 1_000 / perSecond;
	}

	/** Publishes one message and schedules the next. */
	run(): void {
		const cluster = this.#cluster;
		const id = ++this.#messages;
		const host = [...cluster.hosts.values()][id % Math.max(1, cluster.hosts.size)];
		const text = String(id).padEnd(id % LARGE_EVERY === 0 ? LARGE_BYTES : 0);
		if (host) cluster.input(host, { type: 'tell', id, kind: MessageKind.published, body: utf8(text) });
		cluster.time.plan(cluster.now + this.#intervalMs, this);
	}
}
