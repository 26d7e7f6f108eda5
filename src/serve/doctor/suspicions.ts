// Lists the suspicions that a node has seen, and finds the few members that account for most of them.

import { isMarkChange, type MeshEvent } from '../../swim/index.ts';

/** Number of false suspicions in ten minutes, of this node or of the others, that causes a warning. */
export const MANY_SUSPICIONS = 3;
/** More members are not a few in any cluster. Each also costs a pass over the suspicions, which blocks the node. */
const FEW_MAX = 32;

export interface Suspicion {
	readonly suspect: string;
	/** Undefined if the suspicion came in a state transfer. */
	readonly accuser: string | undefined;
	readonly isRefuted: boolean;
}

/**
 * The suspicions that begin in `events`, which the node `self` has recorded. The marks of a roll call do not count,
 * because they show an outage and not a timeout that is too short.
 */
export function suspicionsIn(events: readonly MeshEvent[], self: string): Suspicion[] {
	const all: Suspicion[] = [];
	const open = new Map<string, { isRefuted: boolean }>();
	for (const event of events) {
		if (event.type !== 'state' || isMarkChange(event)) continue;
		const { member, to, why } = event;
		const earlier = open.get(member.name);
		open.delete(member.name);
		if (earlier && to === 'alive') earlier.isRefuted = true;
		if (to !== 'suspect') continue;
		const suspicion = { suspect: member.name, accuser: why.code === 'heard' ? why.by : self, isRefuted: false };
		open.set(member.name, suspicion);
		all.push(suspicion);
	}
	return all;
}

/**
 * The members without which most of the suspicions, and the warning, would not exist; none if that takes half of the
 * cluster, or more than `FEW_MAX`. Accusers count too, because a member that loses packets or is busy also suspects
 * healthy members.
 */
export function fewInvolved(suspicions: readonly Suspicion[], clusterSize: number): string[] {
	const names: string[] = [];
	let rest = suspicions;
	while (rest.length >= Math.min(MANY_SUSPICIONS, suspicions.length / 2) && rest.length > 0) {
		if (names.length === FEW_MAX) return [];
		const name = mostInvolved(rest);
		names.push(name);
		rest = rest.filter(({ suspect, accuser }) => suspect !== name && accuser !== name);
	}
	return names.length === 1 || 2 * names.length < clusterSize ? names : [];
}

/** In a tie, a suspect comes before an accuser. */
function mostInvolved(suspicions: readonly Suspicion[]): string {
	const involved = [...suspicions.map(({ suspect }) => suspect), ...suspicions.flatMap(({ accuser }) => accuser ?? [])];
	const counts = new Map<string, number>();
	for (const name of involved) counts.set(name, (counts.get(name) ?? 0) + 1);
	return [...counts].reduce((most, each) => (each[1] > most[1] ? each : most))[0];
}
