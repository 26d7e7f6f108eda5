// A member list for placements without a node, and spread order as docs/protocol.md defines it.

import { createHashRing, weightOf } from '../../src/ring/index.ts';
import { EventLog } from '../../src/status/index.ts';
import type { Member } from '../../src/swim/index.ts';
import { testMember } from './status-source.ts';

export class MemberTable {
	readonly ring = createHashRing();
	readonly events = new EventLog();
	readonly #members = new Map<string, Member>();

	get members(): Member[] {
		return [...this.#members.values()];
	}

	member(name: string): Member | undefined {
		return this.#members.get(name);
	}

	/** Without tags, the member is dead. */
	set(name: string, tags: Member['tags'] | undefined): void {
		const member = testMember(name, tags ? { tags } : { state: 'dead' });
		const previous = this.#members.get(name);
		this.#members.set(name, member);
		if (tags) this.ring.add(name, weightOf(member));
		else this.ring.remove(name);
		const event = { seq: this.events.last + 1, at: 0, member };
		const from = previous?.state ?? 'none';
		if (previous?.state === member.state) this.events.note({ ...event, type: 'update', previous });
		else this.events.note({ ...event, type: 'state', from, to: member.state, why: { code: 'heard' } });
	}
}

/** Sorts names in ring order by the number of earlier members in the same zone. */
export function spreadOrder(names: readonly string[], zoneOf: (name: string) => string | undefined): string[] {
	const zones = names.map(zoneOf);
	return names
		.map((name, i) => ({ name, rank: zones.slice(0, i).filter((zone) => zone === zones[i]).length }))
		.sort((a, b) => a.rank - b.rank)
		.map(({ name }) => name);
}
