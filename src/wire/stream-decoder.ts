// Decodes one direction of a stream from chunks of any size: label, encryption, compression, message.

import { MessageType, type StreamDecoder, type StreamHandler, WireError } from '../swim/index.ts';
import { ByteSource, type Reading } from './byte-source.ts';
import { unwrapCompressed } from './compression.ts';
import { envelopeBytes, FRAME_HEADER_BYTES, openFrame } from './frame.ts';
import { checkKeyRejection } from './key-rejection.ts';
import { afterLabel, labelBytes } from './label.ts';
import { rejectOtherProtocol } from './other-protocol.ts';
import { type Retained, readBody } from './stream-messages.ts';
import type { StreamOptions, StreamRole } from './stream-options.ts';

/** Decodes what the peer sends. `role` is this side's: only a listener receives a label header. */
export class LayeredDecoder implements StreamDecoder {
	readonly #options: StreamOptions;
	readonly #label: Uint8Array;
	readonly #handler: StreamHandler;
	#source: ByteSource = new ByteSource();
	readonly #reading: Reading<never>;
	/** Memory used by the entries decoded so far from an incomplete message. */
	readonly #retained: Retained = { bytes: 0 };
	#failure: unknown;

	constructor(options: StreamOptions, role: StreamRole, handler: StreamHandler) {
		this.#options = options;
		this.#label = labelBytes(options.label);
		this.#handler = handler;
		this.#reading = this.#readStream(role);
	}

	get held(): number {
		return this.#source.capacity + this.#retained.bytes;
	}

	push(bytes: Uint8Array): void {
		if (this.#failure !== undefined) throw this.#failure;
		this.#source.append(bytes);
		try {
			this.#reading.next();
		} catch (error) {
			this.#failure = error;
			this.#source = new ByteSource();
			this.#retained.bytes = 0;
			throw error;
		}
	}

	*#readStream(role: StreamRole): Reading<never> {
		yield* rejectOtherProtocol(this.#source, role);
		if (role === 'listener') yield* this.#readLabel();
		else yield* checkKeyRejection(this.#source, this.#options);
		for (;;) yield* this.#readMessage();
	}

	*#readLabel(): Reading<void> {
		let header = yield* this.#source.peek(1);
		if (header[0] === MessageType.label) {
			header = yield* this.#source.peek(2);
			header = yield* this.#source.peek(2 + header[1]!);
		}
		yield* this.#source.take(afterLabel(header, 0, header.length, this.#label));
	}

	/** Reads the outermost layer: encryption, if configured. */
	*#readMessage(): Reading<void> {
		const { keyring, verifyIncoming, limits } = this.#options;
		const [type] = yield* this.#source.peek(1);
		if (type !== MessageType.encrypt) {
			if (keyring !== undefined && verifyIncoming) {
				throw new WireError('cannot-decrypt', 'Encryption is configured but remote state is not encrypted');
			}
			yield* this.#readCompressible(this.#source);
			return;
		}
		if (keyring === undefined) {
			throw new WireError('cannot-decrypt', 'Remote state is encrypted and encryption is not configured');
		}
		const length = envelopeBytes(yield* this.#source.peek(FRAME_HEADER_BYTES), limits.frameBytes);
		const frame = yield* this.#source.take(FRAME_HEADER_BYTES + length);
		complete(this.#readCompressible(new ByteSource(openFrame(frame, keyring, this.#label))));
	}

	/** Reads at most one layer of compression. */
	*#readCompressible(source: ByteSource): Reading<void> {
		const { limits } = this.#options;
		const type = (yield* source.take(1))[0]!;
		if (type !== MessageType.compress) {
			yield* readBody(type, source, limits, this.#handler, this.#retained);
			return;
		}
		const wrapper = yield* source.takeValue(limits.frameBytes);
		const message = unwrapCompressed(wrapper, limits.messageBytes);
		complete(readBody(message[0]!, new ByteSource(message.subarray(1)), limits, this.#handler, this.#retained));
	}
}

/** Reads a complete layer to its end. Bytes after the message are ignored, as in memberlist. */
function complete(reading: Reading<void>): void {
	if (!reading.next().done) throw new WireError('truncated', 'incomplete message after decryption or decompression');
}
