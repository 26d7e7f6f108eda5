// AES-GCM with nonces of 96 bits and tags of 128 bits.

import { type CipherGCMTypes, createCipheriv, createDecipheriv, createSecretKey, type KeyObject } from 'node:crypto';

export const NONCE_BYTES = 12;
export const TAG_BYTES = 16;

export class GcmKey {
	readonly #cipher: CipherGCMTypes;
	readonly #secret: KeyObject;

	/** @throws {RangeError} unless the key has 16, 24 or 32 bytes. */
	constructor(bytes: Uint8Array) {
		const bits = bytes.length * 8;
		if (bits !== 128 && bits !== 192 && bits !== 256) {
			throw new RangeError(`key: ${bytes.length} bytes long; allowed are 16, 24 and 32 (AES-128, -192, -256)`);
		}
		this.#cipher = `aes-${bits}-gcm`;
		this.#secret = createSecretKey(bytes);
	}

	/** Writes the ciphertext and its tag to the end of `target`, which may overlap `plain`. */
	encrypt(target: Uint8Array, plain: Uint8Array, nonce: Uint8Array, aad?: Uint8Array): void {
		const cipher = createCipheriv(this.#cipher, this.#secret, nonce);
		const tagAt = target.length - TAG_BYTES;
		if (aad) cipher.setAAD(aad);
		// In GCM, `update` returns all bytes and `final` none.
		target.set(cipher.update(plain), tagAt - plain.length);
		cipher.final();
		target.set(cipher.getAuthTag(), tagAt);
	}

	/** `sealed` must be long enough to end with a tag. Returns undefined if the tag does not match. */
	decrypt(sealed: Uint8Array, nonce: Uint8Array, aad?: Uint8Array): Uint8Array | undefined {
		const decipher = createDecipheriv(this.#cipher, this.#secret, nonce, { authTagLength: TAG_BYTES });
		const tagAt = sealed.length - TAG_BYTES;
		if (aad) decipher.setAAD(aad);
		decipher.setAuthTag(sealed.subarray(tagAt));
		const plain = decipher.update(sealed.subarray(0, tagAt));
		try {
			decipher.final();
		} catch {
			// `final` throws only on a mismatch of the tag.
			return undefined;
		}
		// Return a plain Uint8Array, because `Buffer.slice` shares memory instead of copying.
		return new Uint8Array(plain.buffer, plain.byteOffset, plain.length);
	}
}
