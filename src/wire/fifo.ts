// A first-in, first-out queue. `Array.shift` takes linear time on long arrays.

const COMPACT_AT = 256;

export class Fifo<T> {
	#items: (T | undefined)[] = [];
	#head = 0;

	get length(): number {
		return this.#items.length - this.#head;
	}

	at(index: number): T | undefined {
		return index < this.length ? this.#items[this.#head + index] : undefined;
	}

	push(item: T): void {
		this.#items.push(item);
	}

	/** The queue must not be empty. */
	replaceLast(item: T): void {
		this.#items[this.#items.length - 1] = item;
	}

	/** The queue must not be empty. */
	shift(): T {
		const item = this.#items[this.#head] as T;
		this.#items[this.#head++] = undefined;
		if (this.#head >= COMPACT_AT && this.#head >= this.length) {
			this.#items = this.#items.slice(this.#head);
			this.#head = 0;
		}
		return item;
	}
}
