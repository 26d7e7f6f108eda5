// Shows the silent members of a journal of 0.6.0 as suspect. That version recorded them as alive, and without an event.

import type { Header, JournalRecord } from '../../src/journal/index.ts';
import type { Instant } from '../../src/swim/index.ts';
import type { Journal } from './journal-player.ts';

type Entry = Header['members'][number];

/** The records of other versions pass unchanged. */
export function withSilentSuspects(journal: Journal): Journal {
	return {
		unit: journal.unit,
		read(stopMs) {
			const reader = journal.read(stopMs);
			const { header } = reader;
			const shown = translator();
			function* records(): Generator<JournalRecord> {
				for (const record of reader.records)
					yield record.type === 'member' ? { ...record, member: shown(record.member, record.at) } : record;
			}
			return {
				header: { ...header, members: header.members.map((member) => shown(member, header.at)) },
				records: records(),
				get progress() {
					return reader.progress;
				},
			};
		},
	};
}

/** A member is suspect since the first record with its mark. */
function translator(): (member: Entry, at: Instant) => Entry {
	const markedAt = new Map<string, Instant>();
	return (member, at) => {
		if (!member.silent || member.state !== 'alive') {
			markedAt.delete(member.name);
			return member;
		}
		const changedAt = markedAt.get(member.name) ?? at;
		markedAt.set(member.name, changedAt);
		return { ...member, state: 'suspect', changedAt };
	};
}
