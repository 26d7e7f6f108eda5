// Builds the data for the state lanes from the state changes that the node recorded.

import type { LiveChange, LiveMember } from '../../src/status/index.ts';
import { type MemberState, STATE_NAMES } from '../../src/swim/index.ts';
import type { Lane, LaneSpan, LanesData } from '../draw/index.ts';

type Known = MemberState | 'none';

/** Clusters up to this size get a lane for every member, changed or not. */
const SHOW_ALL = 8;

/** Joins this soon after startup are the node discovering existing members, so they are not shown as changes. */
const STARTUP_MS = 60_000;

/** Returns lanes for the members that changed in the range, latest first. `startedAt` is the node's start time. */
export function lanesOf(
	changes: readonly LiveChange[],
	members: readonly LiveMember[],
	from: number,
	to: number,
	startedAt: number,
): { readonly lanes: readonly Lane[]; readonly changed: number } {
	const steps = stepsIn(changes, from, to, startedAt + STARTUP_MS);
	const lanes = [...steps]
		.sort(([, a], [, b]) => lastSeq(b) - lastSeq(a))
		.map(([name, own]) => ({ name, spans: spansOf(own, from, to) }));
	const changed = lanes.length;
	if (members.length > SHOW_ALL) return { lanes, changed };
	const quiet = members.filter(({ ID }) => !steps.has(ID));
	const whole = quiet.map(({ ID, Status, since }) => {
		const before = Math.min(to, Math.max(from, since));
		// When zoomed into the past, the member may have changed after `to`.
		return { name: ID, spans: before < to ? [{ from: before, to, state: STATE_NAMES[Status]! }] : [] };
	});
	return { lanes: [...lanes, ...whole], changed };
}

/** Returns the number of suspect and dead members at `from` and after each change. */
export function notAliveOf(
	changes: readonly LiveChange[],
	members: readonly LiveMember[],
	from: number,
	to: number,
): LanesData['notAlive'] {
	const states = statesAt(changes, members, from);
	const counts = { suspect: 0, dead: 0 };
	const count = (state: Known, by: number): void => {
		if (state === 'suspect' || state === 'dead') counts[state] += by;
	};
	for (const state of states.values()) count(state, 1);
	const series = [{ at: from, ...counts }];
	for (const [, at, , before, after] of changes) {
		if (at < from || at > to) continue;
		count(before, -1);
		count(after, 1);
		series.push({ at, ...counts });
	}
	return series;
}

/** Reconstructs each member's state just before `at` by undoing later changes. */
function statesAt(changes: readonly LiveChange[], members: readonly LiveMember[], at: number): Map<string, Known> {
	const states = new Map<string, Known>(members.map(({ ID, Status }) => [ID, STATE_NAMES[Status]!]));
	for (let last = changes.length - 1; last >= 0; last--) {
		const [, when, id, before] = changes[last]!;
		if (when < at) break;
		states.set(id, before);
	}
	return states;
}

function stepsIn(
	changes: readonly LiveChange[],
	from: number,
	to: number,
	startupEnd: number,
): Map<string, LiveChange[]> {
	const steps = new Map<string, LiveChange[]>();
	for (const change of changes) {
		const [, at, id, before] = change;
		if (at < from || at > to || (before === 'none' && at < startupEnd)) continue;
		const own = steps.get(id);
		if (own) own.push(change);
		else steps.set(id, [change]);
	}
	return steps;
}

function spansOf(steps: readonly LiveChange[], from: number, to: number): LaneSpan[] {
	const spans: LaneSpan[] = [];
	let since = from;
	let state: Known = steps[0]![3];
	for (const [, at, , , after] of steps) {
		if (state !== 'none' && at > since) spans.push({ from: since, to: at, state });
		since = at;
		state = after;
	}
	if (state !== 'none' && to > since) spans.push({ from: since, to, state });
	return spans;
}

function lastSeq(steps: readonly LiveChange[]): number {
	return steps.at(-1)![0];
}
