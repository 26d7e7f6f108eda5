// Member search: every word must be a substring of the name, address, zone, state or tags.

import type { LiveMember } from '../../src/status/index.ts';
import { STATE_NAMES } from '../../src/swim/index.ts';
import { sorted } from './table.ts';

export function matching(members: readonly LiveMember[], text: string): LiveMember[] {
	const words = text.toLowerCase().split(/\s+/).filter(Boolean);
	if (words.length === 0) return members.slice();
	return members.filter((member) => {
		const all = wordsOf(member);
		return words.every((word) => all.includes(word));
	});
}

/** The matches, best first: the member with exactly this name or address, then problems. */
export function bestMatches(members: readonly LiveMember[], text: string): LiveMember[] {
	const exact = text.trim();
	const rank = ({ ID, Addr }: LiveMember): number => {
		if (ID === exact) return 0;
		return ID.toLowerCase() === exact.toLowerCase() || `${Addr}:`.startsWith(`${exact}:`) ? 1 : 2;
	};
	return sorted(matching(members, text)).sort((a, b) => rank(a) - rank(b));
}

const known = new WeakMap<LiveMember, string>();

function wordsOf(member: LiveMember): string {
	const before = known.get(member);
	if (before !== undefined) return before;
	const { ID, Addr, zone, Status, Tags } = member;
	const tags = Object.entries(Tags).map(([tag, value]) => `${tag}=${value}`);
	const words = [ID, Addr, zone ?? '', STATE_NAMES[Status], ...tags].join('\n').toLowerCase();
	known.set(member, words);
	return words;
}
