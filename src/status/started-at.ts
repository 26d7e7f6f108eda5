// Estimates when the process of a member started. Its first incarnation is that time, in seconds since 2020.

import { INCARNATION_ZERO_MS, type Instant, type Member, type MeshEvent, supports } from '../swim/index.ts';

/** Milliseconds since 1970, plus one second per refutation or tag change. Memberlist peers start at incarnation 1. */
export function startedAtMs(incarnation: number): number {
	return INCARNATION_ZERO_MS + incarnation * 1_000;
}

/** Remembers how this node first saw each process, because a later incarnation says less about its start. */
export class FirstSightings {
	readonly #sightings = new Map<string, { readonly incarnation: number; readonly at: Instant }>();
	readonly #wallMs: (instant: Instant) => number;

	constructor(wallMs: (instant: Instant) => number) {
		this.#wallMs = wallMs;
	}

	/** Processes the next event of the node. */
	note(event: MeshEvent): void {
		if (event.type !== 'state' && event.type !== 'restart') return;
		const { name, incarnation } = event.member;
		if (event.type === 'restart' || event.from === 'none') this.#sightings.set(name, { incarnation, at: event.at });
		else if (event.to === 'none') this.#sightings.delete(name);
	}

	/** The latest time at which the member can have started, in milliseconds since 1970. */
	startedAtMs(member: Member): number {
		// Without a process id, a restart shows only in the incarnation.
		const first = supports(member, 'rules') ? this.#sightings.get(member.name) : undefined;
		return first ? Math.min(startedAtMs(first.incarnation), this.#wallMs(first.at)) : startedAtMs(member.incarnation);
	}
}

export function startOfMemberMs(
	member: Member,
	{ firstSightings }: { readonly firstSightings?: FirstSightings },
): number {
	return firstSightings?.startedAtMs(member) ?? startedAtMs(member.incarnation);
}
