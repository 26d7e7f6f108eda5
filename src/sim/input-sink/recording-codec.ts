// A codec that reports decoded stream messages, and hashes the unencrypted form of outgoing ones.

import type {
	Codec,
	DirectAck,
	DirectMessage,
	Identity,
	PacketHandler,
	PacketWriter,
	PushPull,
	StreamDecoder,
	StreamHandler,
} from '../../swim/index.ts';
import { WireError } from '../../swim/index.ts';
import type { OutputHash } from './output-hash.ts';

type Role = Parameters<Codec['streamDecoder']>[0];

/** A call of a stream handler: its name and arguments. */
export type StreamCall = readonly [name: keyof StreamHandler, ...args: unknown[]];

/** The messages decoded from the bytes of a stream, or the error. */
export interface StreamReading {
	/** Bytes of an incomplete message that the decoder keeps. */
	readonly held: number;
	readonly calls: readonly StreamCall[];
	readonly error?: { readonly code: string; readonly message: string };
}

/** Delegates to `inner`; `clear` encodes the same message without label and encryption. */
export class RecordingCodec implements Codec {
	readonly #inner: Codec;
	readonly #onReading: (reading: StreamReading) => void;
	readonly #clear: Codec;
	readonly #hash: OutputHash;

	constructor(inner: Codec, clear: Codec, hash: OutputHash, onReading: (reading: StreamReading) => void) {
		this.#onReading = onReading;
		this.#inner = inner;
		this.#clear = clear;
		this.#hash = hash;
	}

	readPacket(bytes: Uint8Array, handler: PacketHandler): void {
		this.#inner.readPacket(bytes, handler);
	}

	streamDecoder(role: 'dialer' | 'listener', handler: StreamHandler): StreamDecoder {
		let calls: StreamCall[] = [];
		const noted = <A extends unknown[]>(name: keyof StreamHandler, call: (...args: A) => void) => {
			return (...args: A): void => {
				calls.push([name, ...args]);
				call(...args);
			};
		};
		const decoder = this.#inner.streamDecoder(role, {
			streamPing: noted('streamPing', (seqNo: number, node: Uint8Array) => handler.streamPing(seqNo, node)),
			streamAck: noted('streamAck', (seqNo: number) => handler.streamAck(seqNo)),
			pushPull: noted('pushPull', (message: Parameters<StreamHandler['pushPull']>[0]) => handler.pushPull(message)),
			streamUser: noted('streamUser', (body: Uint8Array) => handler.streamUser(body)),
			directMessage: noted('directMessage', (message: DirectMessage) => handler.directMessage?.(message)),
			directAck: noted('directAck', (ack: DirectAck) => handler.directAck?.(ack)),
			streamError: noted('streamError', (text: string) => handler.streamError(text)),
		});
		return {
			get pending() {
				return decoder.pending;
			},
			get held() {
				return decoder.held;
			},
			push: (bytes) => {
				calls = [];
				try {
					decoder.push(bytes);
					this.#onReading({ calls, held: decoder.held });
				} catch (error) {
					if (error instanceof WireError) {
						this.#onReading({ calls, held: 0, error: { code: error.code, message: error.message } });
					}
					throw error;
				}
			},
		};
	}

	get packetRoom(): number {
		return this.#inner.packetRoom;
	}

	packet(): PacketWriter {
		return this.#inner.packet();
	}

	alive(identity: Identity, incarnation: number): Uint8Array {
		return this.#inner.alive(identity, incarnation);
	}

	suspect(node: Uint8Array, incarnation: number, from: Uint8Array): Uint8Array {
		return this.#inner.suspect(node, incarnation, from);
	}

	dead(node: Uint8Array, incarnation: number, from: Uint8Array): Uint8Array {
		return this.#inner.dead(node, incarnation, from);
	}

	directMessage(message: DirectMessage): Uint8Array {
		return this.#inner.directMessage(message);
	}

	directAck(ack: DirectAck): Uint8Array {
		return this.#inner.directAck(ack);
	}

	beacon(number: number, ageMs: number): Uint8Array {
		return this.#inner.beacon(number, ageMs);
	}

	user(body: Uint8Array): Uint8Array {
		return this.#inner.user(body);
	}

	streamPing(role: Role, seqNo: number, node: Uint8Array): Uint8Array {
		return this.#hashed((codec) => codec.streamPing(role, seqNo, node));
	}

	streamAck(role: Role, seqNo: number): Uint8Array {
		return this.#hashed((codec) => codec.streamAck(role, seqNo));
	}

	streamPushPull(role: Role, message: PushPull): Uint8Array {
		return this.#hashed((codec) => codec.streamPushPull(role, message));
	}

	streamUser(role: Role, encoded: Uint8Array): Uint8Array {
		return this.#hashed((codec) => codec.streamUser(role, encoded));
	}

	streamError(role: Role, text: string): Uint8Array {
		return this.#hashed((codec) => codec.streamError(role, text));
	}

	decodeTags(meta: Uint8Array): Readonly<Record<string, string>> {
		return this.#inner.decodeTags(meta);
	}

	encodeTags(tags: Readonly<Record<string, string>>): Uint8Array {
		return this.#inner.encodeTags(tags);
	}

	#hashed(encode: (codec: Codec) => Uint8Array): Uint8Array {
		this.#hash.bytes(encode(this.#clear));
		return encode(this.#inner);
	}
}
