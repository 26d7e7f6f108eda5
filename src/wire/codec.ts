// The codec: encodes and decodes memberlist's packets and streams with one configuration.

import {
	type Codec,
	type DirectAck,
	type DirectMessage,
	type Identity,
	type LossReport,
	MessageType,
	type PacketHandler,
	type PacketWriter,
	type PushPull,
	type StreamDecoder,
	type StreamHandler,
} from '../swim/index.ts';
import { keyRejection } from './key-rejection.ts';
import type { Keyring } from './keyring.ts';
import { labelBytes } from './label.ts';
import { WIRE_LIMITS, type WireLimits } from './limits.ts';
import { writeLossReport } from './loss-report.ts';
import { writeAccusation, writeAlive } from './message-writer.ts';
import { MsgpackWriter } from './msgpack-writer.ts';
import { OWN_USER_MESSAGE, writeBeacon, writeDirectAck, writeDirectMessage } from './own-messages.ts';
import { PacketReader } from './packet-reader.ts';
import { SlabPacketWriter } from './packet-writer.ts';
import { LayeredDecoder } from './stream-decoder.ts';
import type { StreamOptions, StreamRole } from './stream-options.ts';
import { streamAck, streamError, streamPing, streamPushPull, streamUser } from './stream-writer.ts';
import { decodeTags, encodeTags } from './tags.ts';

/** Label, encryption, compression and limits. */
export interface CodecOptions {
	/** Maximum packet length in bytes, all layers included. */
	readonly packetBytes: number;
	/**
	 * Separates clusters that share a network; at most 255 bytes of UTF-8. Without a label, or with an empty one, only
	 * unlabelled peers are accepted.
	 */
	readonly label?: string | undefined;
	/** Encrypts what is sent and decrypts what is received. Its keys may be changed while the codec is in use. */
	readonly keyring?: Keyring | undefined;
	/**
	 * Whether to reject unencrypted input when there is a keyring (default true). False only while a cluster is
	 * migrated to encryption.
	 */
	readonly verifyIncoming?: boolean | undefined;
	/** Whether to encrypt output when there is a keyring (default true). */
	readonly verifyOutgoing?: boolean | undefined;
	/** Compress streams, and packets that become shorter (default false). Compressed input is always accepted. */
	readonly compress?: boolean | undefined;
	readonly limits?: Partial<WireLimits> | undefined;
	/** If given, the payload of an ack is omitted if it does not fit. Only the writer knows the room, which varies by ack. */
	readonly onOmittedPayload?: (error: RangeError) => void;
}

/**
 * Creates a codec. It reuses one reader and one writer for all packets and holds no state of a node, so a simulation
 * may share one codec among nodes with the same options.
 * @throws {RangeError} on a label of more than 255 bytes.
 */
export function createCodec(options: CodecOptions): Codec {
	return new LayeredCodec(options);
}

// Encoded alive messages. Each is encoded once, however often and by however many nodes of the process it is sent.
const encodedAlives = new WeakMap<Identity, { readonly incarnation: number; readonly bytes: Uint8Array }>();

class LayeredCodec implements Codec {
	readonly packetRoom: number;
	readonly #reader: PacketReader;
	readonly #writer: SlabPacketWriter;
	readonly #scratch: MsgpackWriter = new MsgpackWriter();
	readonly #streamOptions: StreamOptions;

	constructor(options: CodecOptions) {
		const { keyring, verifyIncoming = true, verifyOutgoing = true, compress = false } = options;
		const sealing = verifyOutgoing ? keyring : undefined;
		const label = labelBytes(options.label);
		const limits: WireLimits = { ...WIRE_LIMITS, ...options.limits };
		this.#reader = new PacketReader({ label, keyring, verifyIncoming, limits });
		this.#writer = new SlabPacketWriter({
			packetBytes: options.packetBytes,
			label,
			keyring: sealing,
			compress,
			onOmittedPayload: options.onOmittedPayload,
		});
		this.packetRoom = this.#writer.room;
		this.#streamOptions = { label: options.label, keyring, verifyIncoming, verifyOutgoing, compress, limits };
	}

	readPacket(bytes: Uint8Array, handler: PacketHandler): void {
		this.#reader.read(bytes, handler);
	}

	packet(): PacketWriter {
		this.#writer.reset();
		return this.#writer;
	}

	alive(identity: Identity, incarnation: number): Uint8Array {
		const known = encodedAlives.get(identity);
		if (known?.incarnation === incarnation) return known.bytes;
		this.#scratch.reset();
		writeAlive(this.#scratch, identity, incarnation);
		const bytes = this.#scratch.copy();
		encodedAlives.set(identity, { incarnation, bytes });
		return bytes;
	}

	suspect(node: Uint8Array, incarnation: number, from: Uint8Array): Uint8Array {
		this.#scratch.reset();
		writeAccusation(this.#scratch, MessageType.suspect, node, incarnation, from);
		return this.#scratch.copy();
	}

	dead(node: Uint8Array, incarnation: number, from: Uint8Array): Uint8Array {
		this.#scratch.reset();
		writeAccusation(this.#scratch, MessageType.dead, node, incarnation, from);
		return this.#scratch.copy();
	}

	/**
	 * @throws {RangeError} when the body begins with the byte fe, which marks our own messages (X1: extension carrier).
	 */
	user(body: Uint8Array): Uint8Array {
		if (body[0] === OWN_USER_MESSAGE) throw new RangeError('body: a user message must not begin with the byte fe');
		const message = new Uint8Array(1 + body.length);
		message[0] = MessageType.user;
		message.set(body, 1);
		return message;
	}

	directMessage(message: DirectMessage): Uint8Array {
		this.#scratch.reset();
		writeDirectMessage(this.#scratch, message);
		return this.#scratch.copy();
	}

	directAck(ack: DirectAck): Uint8Array {
		this.#scratch.reset();
		writeDirectAck(this.#scratch, ack);
		return this.#scratch.copy();
	}

	beacon(number: number, ageMs: number): Uint8Array {
		this.#scratch.reset();
		writeBeacon(this.#scratch, number, ageMs);
		return this.#scratch.copy();
	}

	lossReport(report: LossReport): Uint8Array {
		this.#scratch.reset();
		writeLossReport(this.#scratch, report);
		return this.#scratch.copy();
	}

	streamDecoder(role: StreamRole, handler: StreamHandler): StreamDecoder {
		return new LayeredDecoder(this.#streamOptions, role, handler);
	}

	streamPing(role: StreamRole, seqNo: number, node: Uint8Array): Uint8Array {
		return streamPing(this.#streamOptions, role, seqNo, node);
	}

	streamAck(role: StreamRole, seqNo: number): Uint8Array {
		return streamAck(this.#streamOptions, role, seqNo);
	}

	streamPushPull(role: StreamRole, message: PushPull): Uint8Array {
		return streamPushPull(this.#streamOptions, role, message);
	}

	streamUser(role: StreamRole, encoded: Uint8Array): Uint8Array {
		return streamUser(this.#streamOptions, role, encoded.subarray(1));
	}

	streamError(role: StreamRole, text: string): Uint8Array {
		return streamError(this.#streamOptions, role, text);
	}

	streamKeyRejection(): Uint8Array {
		return keyRejection(this.#streamOptions);
	}

	decodeTags(meta: Uint8Array): Readonly<Record<string, string>> {
		return decodeTags(meta);
	}

	encodeTags(tags: Readonly<Record<string, string>>): Uint8Array {
		return encodeTags(tags);
	}
}
