// Frames and encrypts the batches on one link.
//
//   frame            length u32 | protection u8 | content
//   additional data  nonce of the sender | nonce of the receiver | number of the frame u64; only for an envelope
//
// The dialer's nonce is in its hello; the listener sends its own before its first frame.

import { WireError } from '../swim/index.ts';
import { BATCH_HEADER_BYTES, type Batch, readBatch, writeUint64 } from './batch.ts';
import { Chunks, writeUint32 } from './chunks.ts';
import type { CodecOptions } from './codec.ts';
import { TAG_BYTES } from './gcm.ts';
import { OVERHEAD_BYTES } from './keyring.ts';
import { LinkKeys } from './link-keys.ts';

export const LINK_NONCE_BYTES = 12;
const HEADER_BYTES = 5;
/** Room for the header and for what encryption adds. */
export const LINK_HEADROOM_BYTES: number = HEADER_BYTES + OVERHEAD_BYTES;
export const LINK_FRAME_BYTES_MAX = 65_536;

/** The content of a frame: a batch, its envelope under a cluster key, or its ciphertext and tag under a link key. */
const Protection = { none: 0, clusterKey: 1, linkKey: 2 } as const;

/** A link can open before the peer's record has arrived, so the question is repeated. */
const FRAMES_PER_CHECK = 256;

export type LinkSecurity = Pick<CodecOptions, 'keyring' | 'verifyIncoming' | 'verifyOutgoing'>;

export class LinkCodec {
	readonly #security: LinkSecurity;
	readonly #peerHasLinkKeys: () => boolean;
	readonly #nonce: Uint8Array;
	#peerNonce: Uint8Array | undefined;
	readonly #chunks = new Chunks();
	readonly #additionalData = new Uint8Array(2 * LINK_NONCE_BYTES + 8);
	#sent = 0;
	#received = 0;
	#sendKeys: LinkKeys | undefined;
	#receiveKeys: LinkKeys | undefined;

	/** A dialer passes no `peerNonce`, and cannot encode before it has decoded a batch. */
	constructor(security: LinkSecurity, peerHasLinkKeys: () => boolean, nonce: Uint8Array, peerNonce?: Uint8Array) {
		this.#security = security;
		this.#peerHasLinkKeys = peerHasLinkKeys;
		this.#nonce = nonce;
		this.#peerNonce = peerNonce;
	}

	/** The data that fills a frame. Node.js reads 64 KiB at a time, so full frames usually arrive in one piece. */
	get dataRoom(): number {
		const encryptionBytes = this.#sendKeys ? TAG_BYTES : this.#security.keyring ? OVERHEAD_BYTES : 0;
		return LINK_FRAME_BYTES_MAX - HEADER_BYTES - BATCH_HEADER_BYTES - encryptionBytes;
	}

	/** `bytes` is a batch after {@link LINK_HEADROOM_BYTES} of free space, and is overwritten by the frame. */
	encode(bytes: Uint8Array): Uint8Array {
		const { keyring, verifyOutgoing = true } = this.#security;
		const number = this.#sent++;
		if (keyring === undefined || !verifyOutgoing) return frameIn(bytes, Protection.none, 0);
		const batch = bytes.subarray(LINK_HEADROOM_BYTES);
		if (!this.#sendKeys && number % FRAMES_PER_CHECK === 0 && this.#peerHasLinkKeys())
			this.#sendKeys = new LinkKeys(keyring, this.#nonce, this.#peerNonce!);
		if (this.#sendKeys) {
			this.#sendKeys.seal(bytes, batch, number);
			return frameIn(bytes, Protection.linkKey, TAG_BYTES);
		}
		keyring.sealInto(bytes.subarray(HEADER_BYTES), batch, this.#bind(this.#nonce, this.#peerNonce!, number));
		return frameIn(bytes, Protection.clusterKey, OVERHEAD_BYTES);
	}

	/** Returns the batches that this chunk completes. @throws {WireError}, after which the link must be closed. */
	decode(chunk: Uint8Array): Batch[] {
		const chunks = this.#chunks;
		const batches: Batch[] = [];
		chunks.push(chunk);
		if (this.#peerNonce === undefined && chunks.length < LINK_NONCE_BYTES) return batches;
		this.#peerNonce ??= chunks.take(LINK_NONCE_BYTES);
		for (let length = chunks.peekUint32(); length !== undefined; length = chunks.peekUint32()) {
			if (length > LINK_FRAME_BYTES_MAX) throw new WireError('too-large', `a frame of ${length} bytes`);
			if (length < HEADER_BYTES) throw new WireError('truncated', `a frame of ${length} bytes`);
			if (chunks.length < length) break;
			batches.push(readBatch(this.#open(chunks.take(length))));
		}
		return batches;
	}

	#open(frame: Uint8Array): Uint8Array {
		const { keyring, verifyIncoming = true } = this.#security;
		const number = this.#received++;
		const content = frame.subarray(HEADER_BYTES);
		const protection = frame[4];
		if (protection === Protection.none && !(keyring && verifyIncoming)) return content;
		if (protection === Protection.linkKey && keyring) {
			this.#receiveKeys ??= new LinkKeys(keyring, this.#peerNonce!, this.#nonce);
			return this.#receiveKeys.open(content, number);
		}
		// The envelope's version is not authenticated, and version 0 would remove what looks like padding.
		if (protection === Protection.clusterKey && content[0] === 1 && keyring)
			return keyring.open(content, this.#bind(this.#peerNonce!, this.#nonce, number));
		throw new WireError('cannot-decrypt', 'the encryption of a frame does not match the configuration');
	}

	#bind(senderNonce: Uint8Array, receiverNonce: Uint8Array, number: number): Uint8Array {
		const bytes = this.#additionalData;
		bytes.set(senderNonce);
		bytes.set(receiverNonce, LINK_NONCE_BYTES);
		writeUint64(bytes, 2 * LINK_NONCE_BYTES, number);
		return bytes;
	}
}

/** Writes the header before the content, which ends where `bytes` ends and is `addedBytes` longer than the batch. */
function frameIn(bytes: Uint8Array, protection: number, addedBytes: number): Uint8Array {
	const frame = bytes.subarray(LINK_HEADROOM_BYTES - HEADER_BYTES - addedBytes);
	writeUint32(frame, 0, frame.length);
	frame[4] = protection;
	return frame;
}
