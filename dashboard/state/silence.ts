// Decides when the data is stale: shortly after a lost connection, or after two missed heartbeats.

import { type Connection, SILENCE_MS } from './live-stream.ts';

/** Grace period, long enough for a node to restart without a warning. */
const LOST_MS = 4_000;

export interface Silence {
	readonly forMs: number;
	readonly nextTryMs: number;
	readonly reason: string | undefined;
}

/** Returns undefined unless the data is stale. `documentAt` is the arrival time of the latest document. */
export function silenceOf(connection: Connection, documentAt: number, nowMs: number): Silence | undefined {
	const { phase, receivedAt, lostAt, nextTryAt, reason } = connection;
	if (phase === 'closed') return undefined;
	const lost = lostAt !== undefined && (nowMs - lostAt >= LOST_MS || reason !== undefined);
	if (!lost && nowMs - receivedAt < SILENCE_MS) return undefined;
	return {
		forMs: nowMs - documentAt,
		nextTryMs: phase === 'waiting' ? Math.max(0, nextTryAt - nowMs) : 0,
		reason,
	};
}
