// Collects the recorded evidence about the current or last problem of a member.

import type { Instant, Member, MeshEvent } from '../../swim/index.ts';
import type { StatusSource } from '../source.ts';

export type ProbeEvent = Extract<MeshEvent, { type: 'probe' }>;
export type StateEvent = Extract<MeshEvent, { type: 'state' }>;

export interface Episode {
	/** The current member, or its last state if it is forgotten. */
	readonly member: Member;
	readonly state: Member['state'] | 'forgotten';
	/** All recorded events of the member, oldest first. */
	readonly recorded: readonly MeshEvent[];
	/** The events that belong to its current or last problem. */
	readonly events: readonly MeshEvent[];
	readonly probes: readonly ProbeEvent[];
	/** The first suspicion of the episode. */
	readonly suspected: StateEvent | undefined;
	/** The event with which the member recovered. */
	readonly recovered: StateEvent | undefined;
	/** Names of the members that suspected it, in order, including this node. */
	readonly accusers: readonly string[];
	/** Helpers that could not reach it, and helpers that could. */
	readonly nackers: readonly string[];
	readonly ackers: readonly string[];
}

/** Probes within this time before a suspicion belong to it. Without a suspicion, probes count for {@link RECENT_MS}. */
const BEFORE_SUSPICION_MS = 30_000;
export const RECENT_MS = 600_000;
/** This number of consecutive probes without a direct ack is a problem, even if helpers reached the member. */
const IN_A_ROW = 3;

/** `undefined` if the name is unknown. */
export function episodeOf(source: StatusSource, name: string): Episode | undefined {
	const recorded = source.evidence.about(name);
	const known = source.member(name);
	const member = known ?? lastPicture(recorded);
	if (member === undefined) return undefined;
	const events = latestTrouble(recorded, member.state === 'alive', source);
	const probes = events.filter((event) => event.type === 'probe');
	const states = events.filter((event) => event.type === 'state');
	const helpers = probes.flatMap((probe) => probe.helpers);
	return {
		member,
		state: known ? member.state : 'forgotten',
		recorded,
		events,
		probes,
		suspected: states.find(({ to }) => to === 'suspect'),
		recovered: states.findLast(({ to }) => to === 'alive'),
		accusers: unique(events.flatMap((event) => accuserOf(event, source.config.name))),
		nackers: unique(helpers.filter(({ answer }) => answer === 'nack').map((helper) => helper.name)),
		ackers: unique(helpers.filter(({ answer }) => answer === 'ack').map((helper) => helper.name)),
	};
}

/** A past problem of a member, from its first sign to its end. */
export interface Trouble {
	/** Time of the first sign: the suspicion, or the probe that led to it. */
	readonly from: Instant;
	/** State changes, oldest first; the last one is the end, if there is one. */
	readonly turns: readonly StateEvent[];
	/** Time at which it recovered or was forgotten; `undefined` if it is not over. */
	readonly until: Instant | undefined;
}

/** The problem of a member at a time, or the last one before; `undefined` if there was none. */
export function troubleBy(recorded: readonly MeshEvent[], at: Instant): Trouble | undefined {
	const ends = recorded.flatMap((event, index) => (isEnd(event) ? [index + 1] : []));
	return [...ends, recorded.length]
		.flatMap((end, index) => troubleOf(recorded.slice(ends[index - 1] ?? 0, end)))
		.findLast(({ from }) => from <= at);
}

function troubleOf(events: readonly MeshEvent[]): Trouble[] {
	const turns = events.filter((event) => event.type === 'state');
	const [first, last] = [turns[0], turns.at(-1)];
	if (!first || !last) return [];
	const probe = events.find((event) => event.type === 'probe' && event.at >= first.at - BEFORE_SUSPICION_MS);
	const from = probe?.type === 'probe' ? Math.min(probe.sentAt, first.at) : first.at;
	return [{ from, turns, until: isEnd(last) ? last.at : undefined }];
}

function isEnd(event: MeshEvent): boolean {
	return event.type === 'state' && (event.to === 'alive' || event.to === 'none');
}

/** The member as it was in its last recorded event. */
export function lastPicture(recorded: readonly MeshEvent[]): Member | undefined {
	const last = recorded.findLast((event) => event.type === 'state' || event.type === 'update');
	return last && 'member' in last && typeof last.member === 'object' ? last.member : undefined;
}

function latestTrouble(recorded: readonly MeshEvent[], isWell: boolean, source: StatusSource): readonly MeshEvent[] {
	const recentAt = source.now() - RECENT_MS;
	const recoveries = recorded.flatMap((event, index) =>
		event.type === 'state' && event.to === 'alive' ? [index] : [],
	);
	const unaccused = isWell ? probesIn(recorded.slice((recoveries.at(-1) ?? -1) + 1), recentAt) : [];
	if (areInARow(unaccused, source)) return unaccused;
	// For an alive member, the last recovery ends the episode; otherwise the episode starts after it.
	const before = (isWell ? recoveries.at(-2) : recoveries.at(-1)) ?? -1;
	const since = recorded.slice(before + 1);
	const turn = since.find((event) => event.type === 'state');
	const from = turn ? turn.at - BEFORE_SUSPICION_MS : recentAt;
	return since.filter((event) => event.type !== 'probe' || event.at >= from);
}

/** Each member is probed once per round, and successful probes are not recorded. */
function areInARow(unaccused: readonly ProbeEvent[], { members, config }: StatusSource): boolean {
	const roundMs = members.length * config.protocolPeriodMs;
	const [first, last] = [unaccused.at(-IN_A_ROW), unaccused.at(-1)];
	return first !== undefined && last !== undefined && last.at - first.at <= IN_A_ROW * roundMs;
}

function probesIn(events: readonly MeshEvent[], from: Instant): readonly ProbeEvent[] {
	return events.filter((event): event is ProbeEvent => event.type === 'probe' && event.at >= from);
}

function accuserOf(event: MeshEvent, self: string): string[] {
	if (event.type === 'confirmed') return [event.by];
	if (event.type !== 'state' || event.to !== 'suspect') return [];
	if (event.why.code === 'probe-failed') return [self];
	return event.why.code === 'heard' && event.why.by !== undefined ? [event.why.by] : [];
}

function unique(names: readonly string[]): readonly string[] {
	return [...new Set(names)];
}
