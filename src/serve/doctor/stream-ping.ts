// Sends a ping over TCP, like memberlist's fallback probe, and reports how it failed.

import { connect } from 'node:net';
import { type Address, utf8 } from '../../base/index.ts';
import { type Codec, type StreamHandler, WireError } from '../../swim/index.ts';

/**
 * `answered`: ack received. `refused`: no process listens, or a firewall refuses. `unreachable`: no connection in time,
 * or no route. `silent`: connected, but no answer. `hung-up`: connected, but the other side closed or sent something invalid.
 */
export type StreamAnswer = 'answered' | 'refused' | 'unreachable' | 'silent' | 'hung-up';

/** Never rejects. An empty name pings any member at the address. */
export function pingStream(codec: Codec, to: Address, name: string, waitMs: number): Promise<StreamAnswer> {
	return new Promise((resolve) => {
		let connected = false;
		const socket = connect({ host: to.host, port: to.port });
		const settle = (answer: StreamAnswer): void => {
			clearTimeout(timer);
			socket.destroy();
			resolve(answer);
		};
		const giveUp = (): void => settle(connected ? 'silent' : 'unreachable');
		// After a long turn of the event loop, timers run before the socket can report that it has connected.
		const timer = setTimeout(() => setImmediate(giveUp), waitMs);
		const decoder = codec.streamDecoder(
			'dialer',
			ackHandler(() => settle('answered')),
		);
		socket.once('connect', () => {
			connected = true;
			socket.write(codec.streamPing('dialer', SEQ_NO, utf8(name)));
		});
		socket.on('data', (bytes: Buffer) => {
			try {
				decoder.push(bytes);
			} catch (error) {
				if (!(error instanceof WireError)) throw error;
				settle('hung-up');
			}
		});
		socket.once('end', () => settle('hung-up'));
		socket.once('error', (error: NodeJS.ErrnoException) => {
			// A reset can arrive before the `connect` event.
			if (connected || error.code === 'ECONNRESET') settle('hung-up');
			else settle(error.code === 'ECONNREFUSED' ? 'refused' : 'unreachable');
		});
	});
}

/** Any number works, because there is only one ping per connection. */
const SEQ_NO = 1;

function ackHandler(acked: () => void): StreamHandler {
	const ignore = (): void => undefined;
	return {
		streamAck: (seqNo) => {
			if (seqNo === SEQ_NO) acked();
		},
		streamPing: ignore,
		pushPull: ignore,
		streamUser: ignore,
		streamError: ignore,
	};
}
