// Interface of the stream half of a transport, and its implementation without streams.

import type { NetworkInput, NetworkOutput, StreamId } from '../swim/index.ts';
import { setImmediate } from '../timers/index.ts';

export type StreamOutput = Exclude<NetworkOutput, { type: 'packet' }>;

/** Limits of streams. */
export interface StreamOptions {
	/** Time limit for a connection attempt, which then fails with `ETIMEDOUT`. Default 10,000. */
	readonly connectTimeoutMs?: number;
	/**
	 * Maximum number of incoming connections; further ones are reset and counted. Default 256: twice what the state machine
	 * serves, because some are still closing.
	 */
	readonly maxAcceptedStreams?: number;
	/** Maximum number of incoming connections from one host. Not used in memory. Default 64. */
	readonly maxAcceptedPerHost?: number;
	/** How long a connection that this side has ended waits for the peer to end it. Default 10,000. */
	readonly lingerMs?: number;
	/** Maximum unsent data of a stream; beyond it the stream fails with `ENOBUFS`. Default 64 MiB. */
	readonly maxBufferedBytes?: number;
}

export const STREAM_DEFAULTS: Required<StreamOptions> = {
	connectTimeoutMs: 10_000,
	maxAcceptedStreams: 256,
	maxAcceptedPerHost: 64,
	lingerMs: 10_000,
	maxBufferedBytes: 64 * 1024 * 1024,
};

/** The input that reports a failed stream. `reason` is an error code such as `ECONNRESET`. */
export function streamFailure(stream: StreamId, reason: string): NetworkInput {
	return { type: 'fail', stream, reason, ...(reason === 'ECONNREFUSED' && { refused: true }) };
}

export interface Streams {
	/** See `Transport.perform`. */
	perform(output: StreamOutput): void;
	retain?(stream: StreamId): void;
	/** Accepts connections on `::` too. Rejects with Node's error. */
	addIPv6?(port: number): Promise<void>;
	close(): Promise<void>;
}

/** Used when TCP is off: every stream fails. */
export class NoStreams implements Streams {
	readonly #deliver: (input: NetworkInput) => void;
	/** Opened streams whose failure has not been reported yet. */
	readonly #opened = new Set<StreamId>();

	constructor(deliver: (input: NetworkInput) => void) {
		this.#deliver = deliver;
	}

	perform({ type, stream }: StreamOutput): void {
		if (type === 'reset') this.#opened.delete(stream);
		if (type !== 'open') return;
		this.#opened.add(stream);
		setImmediate(() => {
			if (this.#opened.delete(stream)) this.#deliver({ type: 'fail', stream, reason: 'STREAMS_OFF' });
		});
	}

	async close(): Promise<void> {
		this.#opened.clear();
	}
}
