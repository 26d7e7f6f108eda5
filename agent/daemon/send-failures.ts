// Logs packets that this host keeps failing to send, which otherwise looks like packet loss.

import { isLoopback, type Transport } from '../../src/net/index.ts';
import type { Log } from './log.ts';

const POLL_MS = 1_000;
const POLLS_PER_MINUTE = 60;
/** A cause is logged if this many polls of a minute have found it. A single burst can span two. */
const FAILING_POLLS = 3;

const CAUSES = [
	{ code: 'SEND_QUEUE_FULL', text: 'the send queue is full' },
	{ code: 'EINVAL', text: 'sends fail with EINVAL' },
	{ code: 'ENOBUFS', text: 'sends fail with ENOBUFS' },
] as const;

const ADVICE = 'Check the socket buffers, neighbour table and routes of this host: docs/tuning.md#large-clusters';

/** Logs at most one line a minute. The returned function stops it. */
export function followSendFailures(transport: Partial<Transport>, bindHost: string, log: Log): () => void {
	// A socket on loopback gets EINVAL for every other host, which says nothing about the limits of this one.
	const watched = CAUSES.filter(({ code }) => code !== 'EINVAL' || !isLoopback(bindHost));
	const causes = watched.map((cause) => ({ ...cause, count: 0, failingPolls: [] as number[] }));
	let poll = 0;
	let quietUntil = 0;
	const check = (): void => {
		poll++;
		const lasting: string[] = [];
		for (const cause of causes) {
			// A custom transport in JavaScript may have no counts.
			const count = transport.faults?.[cause.code] ?? 0;
			if (count === cause.count) continue;
			cause.count = count;
			cause.failingPolls = [...cause.failingPolls.filter((each) => poll - each < POLLS_PER_MINUTE), poll];
			if (cause.failingPolls.length >= FAILING_POLLS) lasting.push(cause.text);
		}
		if (lasting.length === 0 || poll < quietUntil) return;
		quietUntil = poll + POLLS_PER_MINUTE;
		log.write({ level: 'warn', event: 'unsent', reason: `packets cannot be sent: ${lasting.join(', ')}. ${ADVICE}` });
	};
	const timer = setInterval(check, POLL_MS).unref();
	return () => clearInterval(timer);
}
