// Holds the idle TCP connections by which other members watch this process (X27: watches).

import type { StreamId, StreamInput } from '../io.ts';
import type { Context } from '../state/context.ts';

/**
 * Three members watch each process; the rest is for views that differ. Beyond the limit the oldest connection is reset,
 * because its host may have failed.
 */
const HELD_MAX = 8;

export class HeldStreams {
	readonly #context: Context;
	readonly #streams = new Set<StreamId>();

	constructor(context: Context) {
		this.#context = context;
	}

	get size(): number {
		return this.#streams.size;
	}

	hold(stream: StreamId, ack: Uint8Array): void {
		const { outbox, counters } = this.#context;
		counters.streamBytesSent += ack.length;
		outbox.push({ type: 'write', stream, bytes: ack, retain: true });
		this.#streams.add(stream);
		if (this.#streams.size <= HELD_MAX) return;
		const [oldest = stream] = this.#streams;
		this.#streams.delete(oldest);
		outbox.push({ type: 'reset', stream: oldest });
	}

	/** Returns whether the input belongs to a held stream, which it ends. */
	input({ type, stream }: StreamInput): boolean {
		if (!this.#streams.delete(stream)) return false;
		if (type !== 'fail') this.#context.outbox.push({ type: type === 'end' ? 'end' : 'reset', stream });
		return true;
	}

	/** Called after a leave, so that the exit of this process is not mistaken for a crash. */
	releaseAll(): void {
		for (const stream of this.#streams) this.#release(stream);
	}

	#release(stream: StreamId): void {
		const { outbox, codec, counters } = this.#context;
		const bytes = codec.streamError('listener', 'closing');
		this.#streams.delete(stream);
		counters.streamBytesSent += bytes.length;
		outbox.push({ type: 'write', stream, bytes });
		outbox.push({ type: 'end', stream });
	}
}
