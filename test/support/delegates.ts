// A delegate that broadcasts texts, and records those that it receives.

import { utf8, utf8Text } from '../../src/base/index.ts';
import type { Delegate, DelegateHost } from '../../src/mesh/index.ts';

export class TextDelegate implements Delegate {
	readonly received: string[] = [];
	/** It is broadcast when the node starts to leave. */
	lastText: string | undefined;
	#host: DelegateHost | undefined;

	attach(host: DelegateHost): void {
		this.#host = host;
	}

	userMessage(body: Uint8Array): void {
		this.received.push(utf8Text(body));
	}

	leaving(): void {
		if (this.lastText !== undefined) this.broadcast(this.lastText);
	}

	broadcast(...texts: string[]): void {
		for (const text of texts) this.#host!.broadcast(utf8(text));
	}
}

/** `0`, `1` and so on, filled up to `length`. */
export function numberedTexts(count: number, length = 0): string[] {
	return Array.from({ length: count }, (_, i) => `${i}`.padEnd(length));
}
