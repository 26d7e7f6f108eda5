// Whether members were lost together, and whether that was a network split: the one judgement behind dashboard, monitor, doctor and `why`.

import type { Member } from '../../swim/index.ts';
import type { StatusSource } from '../source.ts';

/** Deaths that follow each other within this time may have one cause. */
const OUTAGE_GAP_MS = 10_000;
/** Fewer are separate crashes, unless they are half of the cluster. */
const OUTAGE_MEMBERS = 3;

/** Whether so many members that were lost at the same time have one cause. `of`: members in all. */
export function isOutage(lost: number, of: number): boolean {
	return lost >= OUTAGE_MEMBERS || (lost > 1 && lost * 2 >= of);
}

/** The members of an outage, in the order in which they died; none where there were only separate crashes. */
export function lostTogether<M>(dead: readonly M[], diedAt: (member: M) => number, of: number): readonly M[] {
	const together = diedTogether(dead, diedAt);
	return isOutage(together.length, of) ? together : [];
}

/** The longest run of deaths that follow each other closely. */
function diedTogether<M>(dead: readonly M[], diedAt: (member: M) => number): readonly M[] {
	const inOrder = dead.toSorted((a, b) => diedAt(a) - diedAt(b));
	let run: M[] = [];
	let longest: readonly M[] = [];
	for (const member of inOrder) {
		const last = run.at(-1);
		if (last !== undefined && diedAt(member) - diedAt(last) > OUTAGE_GAP_MS) run = [];
		run.push(member);
		if (run.length >= longest.length) longest = run;
	}
	return longest;
}

/**
 * Members that this node holds dead while something shows that they run: the network between is split. Silence alone
 * never shows that, since a crash looks the same from here.
 */
export function splitOff(dead: readonly Member[], source: StatusSource): readonly Member[] {
	const together = diedTogether(dead, ({ changedAt }) => changedAt);
	return together.length > 1 && together.some((member) => isRunning(member, source)) ? together : [];
}

/** News that a member sent before it crashed may still arrive for so many gossip intervals. */
const LATE_NEWS_INTERVALS = 10;

/** It accused somebody, or a helper reached it, after it had stopped answering this node. */
export function isRunning({ name }: Member, { evidence, config }: StatusSource): boolean {
	const events = evidence.about(name);
	const suspected = events.findLast((event) => event.type === 'state' && event.to === 'suspect');
	if (suspected === undefined) return false;
	const after = suspected.at + LATE_NEWS_INTERVALS * config.gossipIntervalMs;
	return (
		evidence.accusations.some(({ by, at }) => by === name && at > after) ||
		evidence.own.some((event) => event.type === 'refuted' && event.by === name && event.at > after) ||
		events.some(
			(event) =>
				event.type === 'probe' && event.sentAt > suspected.at && event.helpers.some(({ answer }) => answer === 'ack'),
		)
	);
}
