// Table rows for members: sorted by state, with the columns that all member tables share.

import { durationText, rttText } from '../../src/base/index.ts';
import { type MemberObject, type MemberView, marksText } from '../../src/status/index.ts';
import { isLive, type MemberState, STATE_NAMES } from '../../src/swim/index.ts';
import type { Column } from './table.ts';
import { GLYPHS } from './terminal.ts';

export interface MemberRow {
	readonly member: MemberObject;
	readonly state: MemberState;
	/** Share of the ring, 0 to 1. */
	readonly share: number;
	/** Measurements of the agent, if there are any. */
	readonly view: MemberView | undefined;
	/** Sort rank of the state; 0 is listed first. */
	readonly rank: number;
}

// Suspects come first because they can still recover. Members that left come last because they need no attention.
export const RANK: Readonly<Record<MemberState, number>> = { suspect: 0, dead: 1, alive: 2, left: 3 };

export function memberRows(view: {
	members: readonly MemberObject[];
	shares: ReadonlyMap<string, number>;
	measured?: ReadonlyMap<string, MemberView>;
}): MemberRow[] {
	return view.members.map((member) => {
		const state = STATE_NAMES[member.Status] ?? 'dead';
		return {
			member,
			state,
			share: view.shares.get(member.ID) ?? 0,
			view: view.measured?.get(member.ID),
			rank: RANK[state],
		};
	});
}

/** `22 alive, 1 suspect, 1 dead`; states without members are omitted. */
export function stateCounts(counts: Readonly<Record<MemberState, number>>): string {
	const present = STATE_NAMES.filter((state) => counts[state] > 0);
	return present.map((state) => `${counts[state]} ${state}`).join(', ') || 'none';
}

/** `4.33%`, `33.3%`, `100%`; `-` for zero. */
export function percent(share: number): string {
	if (share === 0) return '-';
	const value = share * 100;
	return `${value >= 99.95 ? '100' : value >= 10 ? value.toFixed(1) : value.toFixed(2)}%`;
}

export function tagText(tags: Readonly<Record<string, string>>): string {
	const entries = Object.entries(tags);
	return entries.length === 0 ? '-' : entries.map(([name, value]) => `${name}=${value}`).join(',');
}

/** `past`: the members come from a journal, without measurements. `now`: milliseconds since 1970, to calculate ages. */
export function memberColumns(layout: 'usual' | 'wide' | 'demo' | 'past', now: number): Column<MemberRow>[] {
	const name: Column<MemberRow> = { title: 'NAME', text: ({ member }) => member.ID };
	const address: Column<MemberRow> = { title: 'ADDRESS', text: ({ member }) => member.Addr };
	const rtt: Column<MemberRow> = { title: 'RTT', text: ({ view }) => rttText(view?.rttMs) };
	const seen: Column<MemberRow> = { title: 'SEEN', text: ({ member }) => age(member.LastSeen, now) };
	const keys: Column<MemberRow> = { title: 'KEYS', text: ({ share }) => percent(share) };
	const incarnation: Column<MemberRow> = { title: 'INCARNATION', text: ({ member }) => String(member.Incarnation) };
	const tags: Column<MemberRow> = { title: 'TAGS', text: ({ member }) => tagText(member.Tags) };
	switch (layout) {
		case 'usual':
			return [name, STATE_COLUMN, address, rtt, seen, keys, tags];
		case 'wide':
			return [name, STATE_COLUMN, address, rtt, seen, keys, incarnation, ...wideColumns(now), tags];
		case 'demo':
			return [name, STATE_COLUMN, address, keys, tags];
		case 'past':
			return [name, STATE_COLUMN, address, seen, keys, tags];
	}
	return layout satisfies never;
}

function wideColumns(now: number): Column<MemberRow>[] {
	return [
		{ title: 'UP', text: (row) => (isLive(row) ? age(row.view?.startedAt ?? null, now) : '-') },
		{ title: 'PROTOCOL', text: ({ view }) => (view ? `${view.protocol}${view.own ? '' : ' foreign'}` : '-') },
		{ title: 'PATH', text: (row) => (row.view && isLive(row) ? row.view.path : '-') },
		{ title: 'GRPC', text: ({ member }) => member.GRPCAddr || '-' },
		{ title: 'META', text: ({ member }) => member.MetaAddr || '-' },
	];
}

const STATE_COLUMN: Column<MemberRow> = {
	title: 'STATE',
	text: ({ state, member }) => `${GLYPHS[state]} ${state}${marksText(member)}`,
	painted: ({ state, member }, terminal) => terminal.state(state) + marksText(member),
};

/** `0s`, `41s`, `2m30s`: whole seconds, for a column. */
function age(seen: string | null, now: number): string {
	return seen === null ? '-' : ageText(now - Date.parse(seen));
}

/** Rounds to whole seconds for a column of ages. */
export function ageText(ms: number): string {
	const seconds = Math.max(0, Math.round(ms / 1_000));
	return seconds < 60 ? `${seconds}s` : durationText(seconds * 1_000);
}
