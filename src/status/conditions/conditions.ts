// The one list of what is wrong now, from which the headline, `why`, the doctor and `monitor` take their words.

import type { Member } from '../../swim/index.ts';
import type { StatusSource } from '../source.ts';
import { unresolvedRejections } from '../why/unresolved-rejections.ts';
import type { Condition } from './condition.ts';
import { degraded, healthCheck, pathCut } from './members.ts';
import { type RejectionCause, rejectionCause } from './rejection-causes.ts';
import { serviceConditions, topicSlow } from './service.ts';

/** The most urgent first. Of the members, it examines only the given ones. */
export function conditionsOf(source: StatusSource, members: readonly Member[]): Condition[] {
	return [...serviceConditions(source), ...otherConditions(source, members)];
}

/** Apart in JSON, because scripts rely on the set of codes of `serviceConditions`. */
export function otherConditions(source: StatusSource, members: readonly Member[]): Condition[] {
	const ofMembers = [healthCheck(source, members), pathCut(source, members), degraded(members)];
	return [...ofMembers, topicSlow(source), rejected(source)].filter((condition) => condition !== undefined);
}

function rejected(source: StatusSource): Condition | undefined {
	const sender = rejectedSender(source);
	if (!sender) return undefined;
	const cause = `packets from ${sender.host} are rejected: ${sender.because}`;
	return { code: 'rejected', warning: true, title: 'a node cannot join', cause, advice: sender.advice };
}

/** A port scan sends fewer packets, and a node that tries to join sends them more often. */
const REJECTED_MIN = 3;
const REJECTED_MS = 60_000;

/** A host that keeps trying to join with a mismatch, by default of any kind. */
export function rejectedSender(
	source: StatusSource,
	mismatches?: readonly string[],
): (RejectionCause & { readonly host: string }) | undefined {
	const now = source.now();
	for (const rejection of unresolvedRejections(source)) {
		const { host, code, count } = rejection;
		const cause = rejectionCause(rejection);
		if (!cause?.mismatch || host === '' || count < REJECTED_MIN) continue;
		if (mismatches && !mismatches.includes(cause.mismatch)) continue;
		const latest = source.evidence.rejections.recent(now, { host, since: now - REJECTED_MS });
		if (latest.some((each) => each.code === code)) return { ...cause, host };
	}
	return undefined;
}
