// Follows a stream of an agent and reconnects when it is interrupted.

import { setTimeout as delay } from 'node:timers/promises';
import type { AgentClient } from '../cli/client.ts';
import { isTransient } from '../cli/errors.ts';

export interface FeedHandlers<T> {
	take(answer: T): void;
	/** Called when the stream is interrupted, before it is retried. */
	lost(): void;
}

const FIRST_PAUSE_MS = 500;
const LAST_PAUSE_MS = 4_000;

/**
 * Follows the action until `stop`. Calls `body` on each connection, so that a stream can resume.
 * @throws {CliError} if the first attempt fails or the agent rejects the request.
 */
export async function feed<T>(
	client: AgentClient,
	action: string,
	body: () => object,
	{ take, lost }: FeedHandlers<T>,
	stop: AbortSignal,
): Promise<void> {
	let began = false;
	let pauseMs = FIRST_PAUSE_MS;
	while (!stop.aborted) {
		try {
			for await (const answer of client.follow<T>(action, body(), stop)) {
				began = true;
				pauseMs = FIRST_PAUSE_MS;
				take(answer);
			}
		} catch (error) {
			if (!began || !isTransient(error)) throw error;
		}
		if (stop.aborted) return;
		lost();
		// The wait rejects when the signal aborts, which is the normal end.
		await delay(pauseMs, undefined, { signal: stop }).catch(() => undefined);
		pauseMs = Math.min(pauseMs * 2, LAST_PAUSE_MS);
	}
}
