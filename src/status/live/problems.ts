// Sorts members by urgency and selects the one that the dashboard shows by default.

import { State } from '../../swim/index.ts';
import type { LiveMember, LiveSnapshot } from './live.ts';

const known = new WeakMap<readonly LiveMember[], readonly LiveMember[]>();

/** Members that are not alive: suspects by deadline, then dead and left members, latest first. */
export function problems(members: readonly LiveMember[]): readonly LiveMember[] {
	const before = known.get(members);
	if (before) return before;
	const found = members.filter(({ Status }) => Status !== State.alive).sort(byUrgency);
	known.set(members, found);
	return found;
}

/** Comparator for member tables: problems first, then by name. */
export function worstFirst(a: LiveMember, b: LiveMember): number {
	const rank = urgency(a.Status) - urgency(b.Status);
	if (rank !== 0) return rank;
	return a.Status === State.alive ? byName(a, b) : byUrgency(a, b);
}

/** The most urgent member, or the local node if there is no problem. A graceful leave is not a problem. */
export function worstMember({ members, node }: LiveSnapshot): string {
	const [worst] = problems(members);
	if (worst && worst.Status !== State.left) return worst.ID;
	return members.find(({ Silent, Degraded, CutPath }) => Silent || Degraded || CutPath)?.ID ?? node.name;
}

function byUrgency(a: LiveMember, b: LiveMember): number {
	const rank = urgency(a.Status) - urgency(b.Status);
	if (rank !== 0) return rank;
	const sooner = a.Status === State.suspect ? (a.deadAt ?? Infinity) - (b.deadAt ?? Infinity) : b.since - a.since;
	return sooner || byName(a, b);
}

function byName(a: LiveMember, b: LiveMember): number {
	return a.ID < b.ID ? -1 : 1;
}

function urgency(status: State): number {
	return status === State.alive ? State.left + 1 : status;
}
