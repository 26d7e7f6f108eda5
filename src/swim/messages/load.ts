// Limits how many messages are held at a time, and their bytes.

/** Maximum number of buffered messages. */
export const MESSAGES_MAX = 1_024;
/** Maximum total size of buffered messages in bytes. */
export const MESSAGE_BYTES_MAX: number = 16 * 1_048_576;
const LARGEST_BYTES = 1_048_576;

/** Counts buffered messages and bytes against their limits. */
export class Load {
	/** Number of buffered messages. */
	messages = 0;
	/** Total size of buffered messages in bytes. */
	bytes = 0;

	/** Whether the largest message might not fit. */
	get isFull(): boolean {
		return this.messages >= MESSAGES_MAX || this.bytes + LARGEST_BYTES > MESSAGE_BYTES_MAX;
	}

	/** Whether there is room for another message of that size. If so, it is held until `release`. */
	take(bytes: number): boolean {
		if (this.messages >= MESSAGES_MAX || this.bytes + bytes > MESSAGE_BYTES_MAX) return false;
		this.messages++;
		this.bytes += bytes;
		return true;
	}

	/** A message of that size is no longer held. */
	release(bytes: number): void {
		this.messages--;
		this.bytes -= bytes;
	}
}
