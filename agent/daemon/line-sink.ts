// Writes log lines without blocking the agent. Lines that cannot be written are dropped and counted.

import { writeSync } from 'node:fs';

/** Maximum number of lines buffered for a slow reader. */
const WAITING_MAX = 10_000;
const RETRY_MS = 100;
const NEWLINE = 0x0a;

export class LineSink {
	readonly #fd: number;
	/** Buffered lines. The first one may be partially written. */
	readonly #waiting: Buffer[] = [];
	/** Whether the output ends in the middle of a line. */
	#cut = false;
	#retry: NodeJS.Timeout | undefined;
	#lost = 0;
	#reason = '';

	constructor(fd: number) {
		this.#fd = fd;
	}

	/** Number of lines that were dropped. */
	get lost(): number {
		return this.#lost;
	}

	/** Why the last line was dropped. */
	get reason(): string {
		return this.#reason;
	}

	/** Writes synchronously, so that a crash loses nothing. Never throws. */
	write(line: string): void {
		if (this.#waiting.length >= WAITING_MAX) this.#lose(1, 'the reader of the log is too slow');
		// A failed write can leave a partial line, so start a new one.
		else this.#waiting.push(Buffer.from(this.#cut && this.#waiting.length === 0 ? `\n${line}` : line));
		this.#flush();
	}

	#flush(): void {
		for (let line = this.#waiting[0]; line !== undefined; line = this.#waiting[0]) {
			try {
				const written = writeSync(this.#fd, line);
				this.#cut = line[written - 1] !== NEWLINE;
				if (written < line.length) this.#waiting[0] = line.subarray(written);
				else this.#waiting.shift();
			} catch (error) {
				this.#failed(error as NodeJS.ErrnoException);
				return;
			}
		}
	}

	#failed({ code, message }: NodeJS.ErrnoException): void {
		if (code === 'EAGAIN') {
			this.#retry ??= setTimeout(() => {
				this.#retry = undefined;
				this.#flush();
			}, RETRY_MS).unref();
			return;
		}
		this.#lose(this.#waiting.length, message);
		this.#waiting.length = 0;
	}

	#lose(lines: number, reason: string): void {
		this.#lost += lines;
		this.#reason = reason;
	}
}
