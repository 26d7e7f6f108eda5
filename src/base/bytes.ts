// Byte helpers: ranges in shared buffers, comparison, UTF-8.

/** Bytes with their own memory: `Uint8Array<ArrayBuffer>`, written so that TypeScript before 5.7 understands it. */
export type OwnBytes = ReturnType<Uint8Array['slice']>;

// This directory is compiled without platform types. TextEncoder and TextDecoder exist on every platform, so they are
// declared here.
declare const TextEncoder: new () => { encode(text: string): OwnBytes };
declare const TextDecoder: new (
	encoding: 'utf-8',
	options: { ignoreBOM: boolean },
) => { decode(bytes: Uint8Array): string };

const encoder = new TextEncoder();
// Keep a byte order mark: removing it could make two different names equal.
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** A shared empty byte array. */
export const EMPTY: OwnBytes = new Uint8Array(0);

/** Encodes a string as UTF-8. */
export function utf8(text: string): OwnBytes {
	return encoder.encode(text);
}

/** Decodes UTF-8 for display. Invalid sequences become U+FFFD, so never use the result to identify a member. */
export function utf8Text(bytes: Uint8Array): string {
	return decoder.decode(bytes);
}

/** Copies bytes. Avoids `slice`, which shares memory for the Buffers that sockets deliver. */
export function copyBytes(bytes: Uint8Array): OwnBytes {
	return new Uint8Array(bytes);
}

/** Whether two arrays hold the same bytes. */
export function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
	if (a.length !== b.length) return false;
	for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
	return true;
}

/** Compares byte arrays lexicographically and returns a negative number, 0 or a positive number. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
	const length = Math.min(a.length, b.length);
	for (let i = 0; i < length; i++) {
		const difference = (a[i] as number) - (b[i] as number);
		if (difference !== 0) return difference;
	}
	return a.length - b.length;
}

/**
 * A range in a borrowed buffer. The decoder reuses the same ranges for every message, so a range is valid only during
 * the call that receives it. Use `copy()` to keep its bytes.
 */
export class ByteRange {
	bytes: Uint8Array = EMPTY;
	start = 0;
	end = 0;

	/** Length of the range in bytes. */
	get length(): number {
		return this.end - this.start;
	}

	/** Points to other bytes, without copying them. */
	set(bytes: Uint8Array, start: number, end: number): void {
		this.bytes = bytes;
		this.start = start;
		this.end = end;
	}

	/** Whether the range has the same content as `other`. */
	equals(other: Uint8Array): boolean {
		const length = this.end - this.start;
		if (length !== other.length) return false;
		for (let i = 0; i < length; i++) if (this.bytes[this.start + i] !== other[i]) return false;
		return true;
	}

	/** The bytes, without copying them. */
	view(): Uint8Array {
		return this.bytes.subarray(this.start, this.end);
	}

	/** Copies the bytes, so that the caller can retain them. */
	copy(): OwnBytes {
		return copyBytes(this.view());
	}
}

/** Encodes without the cost of a call of the encoder. Returns the number of bytes; -1 if the text is too long or not ASCII. */
export function asciiInto(target: Uint8Array, text: string): number {
	if (text.length > target.length) return -1;
	for (let i = 0; i < text.length; i++) {
		const code = text.charCodeAt(i);
		if (code > 0x7f) return -1;
		target[i] = code;
	}
	return text.length;
}
