// Notices that other members do not accept this node: it sees them, and none of them ever asks it anything.

import { isLive } from '../../swim/index.ts';
import type { StatusSource } from '../source.ts';

/** Every member pings each other one; of several, one does so within seconds. */
const REFUSED_AFTER_MS = 30_000;

/** What is said of a node that is `refused`. */
export const REFUSAL =
	'The members answer this node, but none of them has ever pinged it. They refuse it, as Consul agents do without the right tags, or a firewall drops what they send.';

/**
 * `not-yet`: no member has pinged this node since it met the first one; `refused`: for too long. Members with our
 * extensions tell by their view whom they accept, so it is `no` as soon as there is one.
 */
export function ignored(
	source: Pick<StatusSource, 'self' | 'members' | 'counters' | 'now'>,
): 'no' | 'not-yet' | 'refused' {
	const { pingsReceived, streamsAccepted } = source.counters;
	if (pingsReceived + streamsAccepted > 0) return 'no';
	const others = source.members.filter((member) => isLive(member) && member.name !== source.self.name);
	if (others.length === 0 || others.some(({ own }) => own)) return 'no';
	const metAt = Math.min(...others.map(({ changedAt }) => changedAt));
	return source.now() - metAt < REFUSED_AFTER_MS ? 'not-yet' : 'refused';
}
