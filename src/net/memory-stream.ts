// One side of an in-memory stream. Data, half-close and reset are delivered by scheduled tasks.

import type { NetworkInput, StreamId } from '../swim/index.ts';
import { streamFailure } from './streams.ts';

/** Node reads sockets in chunks of this size, so a large write arrives in the same number of inputs. */
const CHUNK_BYTES = 65_536;

/** The part of the transport that a stream needs. */
export interface StreamHost {
	schedule(task: () => void): void;
	deliver(input: NetworkInput): void;
	/** The state machine no longer uses this stream. */
	forget(id: StreamId): void;
	readonly maxBufferedBytes: number;
}

/** An action on the other side, which is undefined before the stream is accepted. */
type Step = (peer: MemoryStream | undefined) => void;

export class MemoryStream {
	readonly id: StreamId;
	readonly #host: StreamHost;
	#peer: MemoryStream | undefined;
	/**
	 * Actions on the peer, oldest first. Each scheduled task takes the next one, so their order does not depend on the
	 * scheduler.
	 */
	#outbox: Step[] = [];
	#buffered = 0;
	#ended = false;
	#peerEnded = false;
	/** Whether the state machine still uses this stream. */
	#known = true;

	constructor(id: StreamId, host: StreamHost, peer?: MemoryStream) {
		this.id = id;
		this.#host = host;
		this.#peer = peer;
	}

	/** `accept` creates the other side, or returns an error code. */
	connect(accept: (opener: MemoryStream) => MemoryStream | string): void {
		this.#later(() => {
			const answer = accept(this);
			if (typeof answer === 'string') this.#fail(answer);
			else this.#peer = answer;
		});
		this.#later(() => this.#host.deliver({ type: 'connected', stream: this.id }));
	}

	write(bytes: Uint8Array): void {
		if (this.#ended) return;
		if (this.#buffered + bytes.length > this.#host.maxBufferedBytes) {
			this.#outbox = [];
			this.#ended = true;
			this.#later(() => {
				this.#resetPeer();
				this.#fail('ENOBUFS');
			});
			return;
		}
		this.#buffered += bytes.length;
		for (let start = 0; start < bytes.length; start += CHUNK_BYTES) {
			const chunk = new Uint8Array(bytes.subarray(start, start + CHUNK_BYTES));
			this.#later((peer) => {
				this.#buffered -= chunk.length;
				if (peer) peer.#receive(chunk);
			});
		}
	}

	end(): void {
		if (this.#ended) return;
		this.#ended = true;
		this.#later((peer) => {
			if (peer) peer.#receiveEnd();
		});
		if (this.#peerEnded) this.#forget();
	}

	reset(): void {
		this.#forget();
		this.#outbox = [];
		this.#ended = true;
		this.#host.schedule(() => this.#resetPeer());
	}

	/** The transport closes. What was written is still delivered; what the peer writes is answered by a reset. */
	abandon(): void {
		this.end();
		this.#forget();
	}

	#later(step: Step): void {
		this.#outbox.push(step);
		this.#host.schedule(() => this.#outbox.shift()?.(this.#peer));
	}

	#receive(bytes: Uint8Array): void {
		if (this.#known) this.#host.deliver({ type: 'data', stream: this.id, bytes });
		else this.#resetPeer();
	}

	#receiveEnd(): void {
		if (!this.#known) return;
		this.#peerEnded = true;
		if (this.#ended) this.#forget();
		this.#host.deliver({ type: 'end', stream: this.id });
	}

	#resetPeer(): void {
		if (this.#peer) this.#peer.#fail('ECONNRESET');
	}

	#fail(reason: string): void {
		if (!this.#known) return;
		this.#forget();
		this.#outbox = [];
		this.#ended = true;
		this.#host.deliver(streamFailure(this.id, reason));
	}

	#forget(): void {
		if (!this.#known) return;
		this.#known = false;
		this.#host.forget(this.id);
	}
}
