// Queues bytes for a series of files and writes them in order. After an error, the next flush resumes at the same byte.

/** The part of a `FileHandle` that is used. */
export interface WritableFile {
	write(bytes: Uint8Array): Promise<{ readonly bytesWritten: number }>;
	close(): Promise<void>;
}

export class BackgroundFile {
	readonly #openNext: () => Promise<WritableFile>;
	/** Unwritten chunks by file; the first list belongs to the current file. */
	readonly #queues: Uint8Array[][] = [[]];
	#file: WritableFile | undefined;
	#pendingBytes = 0;
	#flushing: Promise<void> | undefined;

	/** Without `first`, the first flush opens a file. */
	constructor(first: WritableFile | undefined, openNext: () => Promise<WritableFile>) {
		this.#file = first;
		this.#openNext = openNext;
	}

	get pendingBytes(): number {
		return this.#pendingBytes;
	}

	write(bytes: Uint8Array): void {
		this.#queues.at(-1)!.push(bytes);
		this.#pendingBytes += bytes.length;
	}

	/** Later writes go to the next file. */
	rotate(): void {
		this.#queues.push([]);
	}

	get isFlushing(): boolean {
		return this.#flushing !== undefined;
	}

	/** @throws the error of the file system. */
	flush(): Promise<void> {
		this.#flushing ??= this.#drain().finally(() => {
			this.#flushing = undefined;
		});
		return this.#flushing;
	}

	/** Flushes and closes. @throws the error of the file system; NFS can report a full disk only now. */
	async close(): Promise<void> {
		try {
			do await this.flush();
			while (this.#pendingBytes > 0);
		} finally {
			await this.#closeFile();
		}
	}

	async #drain(): Promise<void> {
		while (this.#pendingBytes > 0) {
			this.#file ??= await this.#openNext();
			const queue = this.#queues[0]!;
			if (queue.length > 0) await this.#writeSome(this.#file, queue);
			else {
				this.#queues.shift();
				await this.#closeFile();
			}
		}
	}

	/** A write can be partial, for example on a disk that is almost full. */
	async #writeSome(file: WritableFile, queue: Uint8Array[]): Promise<void> {
		const bytes = queue.length === 1 ? queue[0]! : Buffer.concat(queue);
		queue.splice(0, queue.length, bytes);
		const { bytesWritten } = await file.write(bytes);
		this.#pendingBytes -= bytesWritten;
		if (bytesWritten < bytes.length) queue[0] = bytes.subarray(bytesWritten);
		else queue.shift();
	}

	async #closeFile(): Promise<void> {
		const file = this.#file;
		this.#file = undefined;
		await file?.close();
	}
}
