// Asks another holder to count checks, and finds out what each has changed there, so that it can be taken back.

import { sharedBytesOf } from '../mesh/index.ts';
import type { Counter } from './api.ts';
import type { Host } from './host.ts';
import { COUNTER_LIMITS } from './limits.ts';
import { type Check, checkTopic, decodeCounters, encodeChecks } from './protocol.ts';
import { WAIT_MS_MAX } from './recent-delay.ts';

/** Leaves room for a read before each. */
export const CHECKS_PER_REQUEST: number = COUNTER_LIMITS.batch / 2;
/** A reply can still arrive after the longest wait. A member that is paused for longer has usually been declared dead. */
const TIMEOUT_MS = 2 * WAIT_MS_MAX;

export interface Outcome {
	readonly check: Check;
	readonly counter: Counter;
	/** What `add` has added to the count. */
	readonly change: number;
}

/** Rejects unless the member sends a valid reply. */
export async function requestChecks(
	{ mesh }: Host,
	name: string,
	member: string,
	checks: readonly Check[],
): Promise<Outcome[]> {
	const sent: Check[] = [];
	for (const check of checks) {
		// A refund stops at 0, so only the count before it shows its effect.
		if (isRefund(check)) sent.push({ type: 'get', key: check.key, amount: 0, ms: 0 });
		sent.push(check);
	}
	const reply = await mesh.request(member, checkTopic(name), encodeChecks(sent), { timeoutMs: TIMEOUT_MS });
	const counters = decodeCounters(sharedBytesOf(reply), sent.length);
	let at = 0;
	return checks.map((check) => {
		const before = isRefund(check) ? counters[at++] : undefined;
		const counter = counters[at++]!;
		if (before) return { check, counter, change: counter.count - before.count };
		return { check, counter, change: counter.leftMs > 0 ? check.amount : 0 };
	});
}

/** The checks that take back these hits and refunds: one for each key, so that none stops at 0 on the way. */
export function oppositesOf(outcomes: readonly Outcome[]): Check[] {
	const changes = new Map<string, number>();
	for (const { check, change } of outcomes)
		changes.set(check.key, check.type === 'reset' ? 0 : (changes.get(check.key) ?? 0) + change);
	return [...changes].flatMap(([key, change]) => (change === 0 ? [] : { type: 'add', key, amount: -change, ms: 0 }));
}

function isRefund({ amount }: Check): boolean {
	return amount < 0;
}
