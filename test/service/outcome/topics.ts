// Writes and reads the topics of rooms, and checks that no process serves a stale one from its cache.
// Each room is written once, and the caches do not expire, so only its eviction or `missed` can correct an entry.

import assert from 'node:assert/strict';
import { holdsWithin } from '../../support/until.ts';
import type { Deployment, Instance } from './deployment.ts';
import type { Round } from './plan.ts';
import type { Request, Requests } from './requests.ts';

const WRITE_MS = 600;
/** A room is cached this many writes ahead, for a process that will be paused, and again just before its write. */
const READ_AHEAD = [8, 1];
const TOPIC = 'new';

interface Write extends Request {
	readonly room: string;
	/** A read that was sent when the write was acknowledged. */
	readonly read: Request | undefined;
}

export class Topics {
	readonly #deployment: Deployment;
	readonly #requests: Requests;
	readonly #timer = setInterval(() => this.#tick(), WRITE_MS);
	readonly #writes: Promise<Write>[] = [];
	#users = 0;

	constructor(deployment: Deployment, requests: Requests) {
		this.#deployment = deployment;
		this.#requests = requests;
	}

	stop(): void {
		clearInterval(this.#timer);
	}

	/** Checks the writes of a round that has ended, and returns their number. */
	async verify(round: Round): Promise<number> {
		const writes = (await Promise.all(this.#writes)).filter((each) => each.round === round && each.status === 200);
		const early = writes.filter(({ to, read }) => read?.status === 200 && round.spared(to, read.to) && isStale(read));
		const stale = early.map((write) => describe(write, write.read!.to));
		assert.deepEqual(stale, [], '[cache] stale reads without a fault between the two processes');
		const left = new Set(writes.flatMap((write) => this.#deployment.live.map((reader) => ({ write, reader }))));
		const areFresh = async (): Promise<boolean> => {
			for (const each of left) if (!isStale(await this.#send(each.reader, each.write.room))) left.delete(each);
			return left.size === 0;
		};
		await holdsWithin(areFresh, 15_000, 250);
		const remaining = Array.from(left, ({ write, reader }) => describe(write, reader));
		assert.deepEqual(remaining, [], '[cache] stale reads after the fault has ended');
		return writes.length;
	}

	#tick(): void {
		const number = this.#writes.length;
		const { ready } = this.#deployment.balancer;
		for (const to of ready) for (const ahead of READ_AHEAD) void this.#send(to, `room-${number + ahead}`);
		if (ready.length > 0) this.#writes.push(this.#write(ready[number % ready.length]!, `room-${number}`));
	}

	async #write(to: Instance, room: string): Promise<Write> {
		const write = await this.#send(to, room, TOPIC);
		const reader = this.#deployment.balancer.next();
		return { ...write, room, read: reader && (await this.#send(reader, room)) };
	}

	/** Each request has its own user, so that none is limited. */
	#send(to: Instance, room: string, topic?: string): Promise<Request> {
		return this.#requests.send(to, `editor-${++this.#users}`, room, topic);
	}
}

function isStale({ text }: Request): boolean {
	return text !== JSON.stringify({ topic: TOPIC });
}

function describe({ room, to }: Write, reader: Instance): string {
	return `${room}, written at ${to.name} and read at ${reader.name}`;
}
