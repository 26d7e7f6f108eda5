// The first line of a verdict about failed members: how many they are, and where.

import { countText } from '../../base/index.ts';
import { State } from '../../swim/index.ts';
import type { LiveMember, LiveSnapshot } from './live.ts';
import { problems } from './problems.ts';
import { dead, type Part, suspect } from './verdict-parts.ts';

const LARGE = 100;

/** `of 12`. Members that have left are neither among the failed nor among the others, so they do not count. */
export function ofAll({ mesh, members }: LiveSnapshot): string {
	return `of ${countText(members.length - mesh.counts.left)}`;
}

export function headCount(snapshot: LiveSnapshot): Part[] {
	const { mesh, members } = snapshot;
	const { suspect: suspects, dead: deaths } = mesh.counts;
	const both = suspects > 0 && deaths > 0;
	const of = ` ${ofAll(snapshot)}`;
	if (!both && members.length < LARGE) {
		const count = suspects + deaths;
		const mark = suspects > 0 ? suspect(suspects, 'suspect') : dead(`${countText(deaths)} dead`);
		if (count > 1) return [mark, '. '];
		return [`1${of} is `, suspects > 0 ? { text: 'suspect', tone: 'suspect' } : dead('dead'), '. '];
	}
	const parts: Part[] = [];
	if (suspects > 0) parts.push(suspect(suspects, 'suspect'));
	if (both) parts.push(', ');
	if (deaths > 0) parts.push(dead(`${countText(deaths)} dead`));
	return [...parts, members.length < LARGE ? '. ' : `${of}. `];
}

/** Names the affected zone in a large mesh, if there is one; otherwise summarises the other members. */
export function zoneOrRest(snapshot: LiveSnapshot): Part[] {
	const { members, mesh } = snapshot;
	const zone = members.length < LARGE ? undefined : commonZone(members);
	if (zone) return [zone];
	const rest = mesh.counts.alive;
	if (rest === 0) return [];
	// Members whose digest is still unknown do not count as agreeing.
	const agree = snapshot.views.agree >= rest;
	if (rest === 1) return ['Only this node is alive.'];
	return [`The other ${countText(rest)} ${agree ? 'agree' : 'are alive'}.`];
}

const MAJORITY_SHARE = 2 / 3;

function commonZone(members: readonly LiveMember[]): string | undefined {
	const bad = problems(members).filter(({ Status }) => Status !== State.left);
	const perZone = new Map<string, number>();
	for (const { zone } of bad) if (zone !== null) perZone.set(zone, (perZone.get(zone) ?? 0) + 1);
	const [zone, count] = [...perZone].sort((a, b) => b[1] - a[1])[0] ?? [];
	if (zone === undefined || count === undefined || bad.length < 2 || count < bad.length * MAJORITY_SHARE)
		return undefined;
	if (count === bad.length) return `All ${countText(count)} are in ${zone}.`;
	return `${countText(count)} of the ${countText(bad.length)} ${count === 1 ? 'is' : 'are'} in ${zone}.`;
}
