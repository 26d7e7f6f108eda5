// Turns the service of a node into the tables of the Service view.

import {
	ageText,
	type Clock,
	countText,
	type Excerpt,
	type LiveJob,
	type LiveService,
	plural,
	rateText,
} from '../../src/status/index.ts';
import type { MemberState } from '../../src/swim/index.ts';

export interface Row {
	/** Problems use the shapes and colours of the member states. */
	readonly mark: MemberState;
	readonly cells: readonly string[];
}

export interface Table {
	readonly title: string;
	readonly about: string;
	/** A leading `#` marks a column of figures. The first column names the row, and the last one takes the rest. */
	readonly columns: readonly string[];
	readonly rows: readonly Row[];
}

export interface Viewer {
	readonly self: string;
	readonly now: number;
	readonly times: Clock;
}

/** The tables of the wide column and of the narrow one. Features that the node does not use have none. */
export function serviceTables(service: LiveService, viewer: Viewer): readonly [Table[], Table[]] {
	const { jobs, groups, registries, messages, stalledTopics } = service;
	const wide = [
		table('Jobs and schedules', 'job', jobs, 'Job,State,Owner,For,Next due,Group,Why', (job) => jobRow(job, viewer)),
		table('Messages', 'member', messages, 'Member,#Sent/s,#Received/s,#Lost,#Missed,Queued', (each) => {
			const { member, sentPerS, receivedPerS, queuedMessages, queuedBytes, lost, missed } = each;
			const queued = queuedMessages === 0 ? '0' : `${countText(queuedMessages)}, ${rateText(queuedBytes).slice(0, -2)}`;
			const figures = [sentPerS, receivedPerS, lost, missed].map(figure);
			return row(lost + missed > 0 ? 'suspect' : 'alive', member, ...figures, queued);
		}),
	];
	const narrow = [
		stalledTopics?.total
			? table('Stalled topics', 'topic', stalledTopics, 'Topic,#Calls,#Dropped,For', (each) =>
					row('dead', each.topic, figure(each.running), figure(each.dropped), ageText(viewer.now - each.since)),
				)
			: [],
		table('Groups', 'group', groups, 'Tags,#Owners,Members', ({ tags, spread, members, owners, names }) => {
			const name = `${tags || 'all'}${spread === null ? '' : ` by ${spread}`}`;
			return row(owners === 0 ? 'suspect' : 'alive', name, `${figure(owners)} of ${figure(members)}`, names || 'none');
		}),
		table('Registries', 'name', registries, 'Name,#Entries,#Own,State', ({ name, entries, ownEntries, unsynced }) => {
			const state = unsynced ? `waits for ${unsynced}` : entries === null ? 'only written' : 'complete';
			return row(unsynced ? 'suspect' : 'alive', name, figure(entries), figure(ownEntries), state);
		}),
	];
	return [wide.flat(), narrow.flat()];
}

function table<T>(title: string, noun: string, list: Excerpt<T> | undefined, columns: string, toRow: (item: T) => Row) {
	if (!list) return [];
	const { total, rows } = list;
	const about = rows.length < total ? `${rows.length} of ${plural(total, noun)}, problems first` : plural(total, noun);
	return [{ title, about, columns: columns.split(','), rows: rows.map(toRow) }];
}

function row(mark: MemberState, ...cells: string[]): Row {
	return { mark, cells };
}

function jobRow(job: LiveJob, { self, now, times }: Viewer): Row {
	const { key, group, quorum, owner, state, reason, detail, down, since, nextDueAt } = job;
	const isDue = reason !== 'not-due';
	// The time has a column of its own.
	const why = isDue ? detail : detail?.replace(/^it is due at \S+ ?/, '');
	const due =
		nextDueAt === null
			? '–'
			: nextDueAt - now < 86_400_000
				? times.second(nextDueAt)
				: times.full(nextDueAt).slice(0, 16);
	return row(
		down ? 'dead' : why ? 'suspect' : 'alive',
		key,
		down ? 'does not run' : isDue ? state : 'not due',
		owner === self ? `${owner}, this node` : (owner ?? 'none'),
		since === null ? '–' : ageText(now - since),
		due,
		`${group || 'all'}${quorum === null ? '' : `, quorum ${quorum}`}`,
		why ?? '',
	);
}

function figure(value: number | null): string {
	if (value === null) return '–';
	return value < 10 && value % 1 !== 0 ? value.toFixed(1) : countText(value);
}
