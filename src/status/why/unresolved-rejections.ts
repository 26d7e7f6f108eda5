// Selects the rejections that are still a problem.

import { type Instant, type Member, type RejectCode, rejectReason } from '../../swim/index.ts';
import type { StatusSource } from '../source.ts';
import type { Rejection } from './rejections.ts';

/** These can be about a third node that the sender gossips about, so its own join says nothing about them. */
const ALLOW_LISTS: readonly RejectCode[] = ['address-not-allowed', 'name-not-allowed'];

/** Only a later join from its host resolves a rejection. Silence does not: the sender may be waiting for a restart. */
export function unresolvedRejections(source: StatusSource): readonly Rejection[] {
	const { rejections } = source.evidence;
	const recent = rejections.recent(source.now());
	if (recent.length === 0) return recent;
	const joinedAt = new Map<string, Instant>();
	for (const member of source.members) {
		const { host } = member.address;
		if (member.name !== source.config.name) joinedAt.set(host, Math.max(joinedAt.get(host) ?? 0, acceptedAt(member)));
	}
	return recent.filter((rejection) => {
		const { host, code } = rejection;
		const since = joinedAt.get(host);
		if (since === undefined || ALLOW_LISTS.includes(code)) return true;
		return rejections
			.recent(source.now(), { host, since })
			.some((later) => rejectReason(later) === rejectReason(rejection));
	});
}

/** When the member joined. If it has failed or left since, its last ack shows that it had joined by then. */
function acceptedAt({ state, silent, changedAt, seenAt }: Member): Instant {
	return state === 'alive' && !silent ? changedAt : seenAt;
}
