// Tests the precedence of member updates (SWIM §4.2).
import { describe, expect, it } from 'vitest';
import { type MemberState, STATE_CHANGES, STATE_NAMES, State, supersedes } from './member.ts';

const STATES = Object.values(State);

/** Whether state `next` at incarnation i supersedes state `known` at j, for i > j, i = j and i < j. */
function wins(next: State, known: State): { higher: boolean; equal: boolean; lower: boolean } {
	return {
		higher: supersedes(6, next, 5, known),
		equal: supersedes(5, next, 5, known),
		lower: supersedes(4, next, 5, known),
	};
}

describe('SWIM §4.2', () => {
	it('"{Alive, inc = i} overrides {Suspect, inc = j}, i > j; {Alive, inc = j}, i > j"', () => {
		for (const known of [State.suspect, State.alive])
			expect(wins(State.alive, known)).toEqual({ higher: true, equal: false, lower: false });
	});

	it('"{Suspect, inc = i} overrides {Suspect, inc = j}, i > j; {Alive, inc = j}, i >= j"', () => {
		expect(wins(State.suspect, State.suspect)).toEqual({ higher: true, equal: false, lower: false });
		expect(wins(State.suspect, State.alive)).toEqual({ higher: true, equal: true, lower: false });
	});

	it('dead overrides alive and suspect at the same incarnation, and a higher incarnation overrides dead', () => {
		for (const known of [State.alive, State.suspect])
			expect(wins(State.dead, known)).toEqual({ higher: true, equal: true, lower: false });
		for (const next of [State.alive, State.suspect])
			expect(wins(next, State.dead)).toEqual({ higher: true, equal: false, lower: false });
	});

	it('left overrides all other states at the same incarnation', () => {
		for (const known of [State.alive, State.suspect, State.dead])
			expect(wins(State.left, known)).toEqual({ higher: true, equal: true, lower: false });
		for (const next of STATES) expect(wins(next, State.left)).toEqual({ higher: true, equal: false, lower: false });
	});
});

describe('update precedence', () => {
	const updates = [4, 5, 6].flatMap((incarnation) => STATES.map((state) => ({ incarnation, state })));

	it.each(
		STATES.flatMap((next) => STATES.map((known) => [STATE_NAMES[next]!, STATE_NAMES[known]!, next, known] as const)),
	)('%s after %s: by incarnation, then by state', (_next, _known, next, known) => {
		expect(wins(next, known)).toEqual({ higher: true, equal: next > known, lower: false });
	});

	it('is a total order: exactly one of two different updates supersedes the other', () => {
		for (const a of updates)
			for (const b of updates) {
				const forth = supersedes(a.incarnation, a.state, b.incarnation, b.state);
				const back = supersedes(b.incarnation, b.state, a.incarnation, a.state);
				expect(forth !== back).toBe(a !== b);
			}
	});
});

describe('STATE_CHANGES', () => {
	it('lists every possible state transition exactly once', () => {
		const possible = new Set<string>();
		for (const from of STATES)
			for (const to of STATES)
				if (from !== to && (supersedes(5, to, 5, from) || supersedes(6, to, 5, from)))
					possible.add(`${STATE_NAMES[from]}>${STATE_NAMES[to]}`);
		const listed = STATE_CHANGES.map(([from, to]: readonly [MemberState, MemberState, string]) => `${from}>${to}`);
		expect([...listed].sort()).toEqual([...possible].sort());
		expect(new Set(listed).size).toBe(listed.length);
		for (const [, , why] of STATE_CHANGES) expect(why).not.toBe('');
	});
});
