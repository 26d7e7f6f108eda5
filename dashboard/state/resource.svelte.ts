// A reactive JSON resource that a panel fetches separately from the live stream.

import { errorMessage } from './live-stream.ts';
import { parseEscaped } from './names.ts';

/** Longer than the slowest request, a run of the doctor. */
const TIMEOUT_MS = 12_000;
const AGAIN_MS = 2_000;

/** Keeps the previous data while reloading. A new request aborts the one in flight. */
export class Resource<T> {
	data = $state.raw<T | undefined>(undefined);
	/** The error message of the last request. */
	error = $state.raw<string | undefined>(undefined);
	busy = $state.raw(false);
	#abort: AbortController | undefined;

	async load(url: string): Promise<void> {
		this.#abort?.abort();
		const abort = new AbortController();
		this.#abort = abort;
		this.busy = true;
		const timer = setTimeout(() => abort.abort(), TIMEOUT_MS);
		const { data, error } = await request<T>(url, abort.signal);
		clearTimeout(timer);
		if (this.#abort !== abort) return;
		this.data = data ?? this.data;
		this.error = error;
		this.busy = false;
	}

	/** Loads after `delayMs`, and again while that fails or `polls` is set. Returns a function that stops it. */
	follow(url: string, { delayMs = 0, polls = false }): () => void {
		const first = setTimeout(() => void this.load(url), delayMs);
		const again = setInterval(() => {
			if (!this.busy && (polls || this.error)) void this.load(url);
		}, AGAIN_MS);
		return () => {
			clearTimeout(first);
			clearInterval(again);
			this.#cancel();
		};
	}

	clear(): void {
		this.#cancel();
		this.data = undefined;
	}

	#cancel(): void {
		this.#abort?.abort();
		this.#abort = undefined;
		this.error = undefined;
		this.busy = false;
	}
}

async function request<T>(url: string, signal: AbortSignal): Promise<{ readonly data?: T; readonly error?: string }> {
	try {
		// The custom header prevents CSRF: cross-origin pages cannot send it.
		const response = await fetch(url, { signal, headers: { Accept: 'application/json', 'X-Longbow-Mesh': '1' } });
		return response.ok ? { data: parseEscaped<T>(await response.text()) } : { error: await errorMessage(response) };
	} catch (error) {
		// A proxy can answer with a page of its own, such as a login form.
		if (error instanceof SyntaxError) return { error: 'The response is not JSON. Reload the page.' };
		return { error: 'The node does not answer.' };
	}
}
