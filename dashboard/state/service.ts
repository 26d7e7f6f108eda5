// Turns the service of a node into the tables and the five figures of the Service view.

import { agoText, msText, plural } from '../../src/base/index.ts';
import { type ListExcerpt, type LiveService, libraryTitle } from '../../src/status/index.ts';
import { jobsTable, runsTable } from './job-tables.ts';
import { membersTable, RECENT_MS, topicsTable } from './message-tables.ts';
import { figure, type Row, sizeText, type Table, type Viewer } from './service-table.ts';
import { AVERAGE_MS, averages, seriesOf } from './trail.ts';

/** The tables of the wide column and of the narrow one. Features that the node does not use have none. */
export function serviceTables(service: LiveService, viewer: Viewer): readonly [Table[], Table[]] {
	const { jobs, counters, registries, groups } = service;
	const wide = [jobs && jobsTable(jobs, viewer), topicsTable(service, viewer), membersTable(service, viewer)];
	const narrow = [
		jobs && runsTable(jobs, viewer),
		counters && table('Counters', 'name', counters, ['Name', '#Keys', '#Checks', 'Counted on'], counterRow),
		registries && registriesTable(registries),
		groups && table('Groups', 'group', groups, ['Tags', '#Key owners', 'Members'], groupRow),
	];
	return [wide.filter((each) => each !== undefined), narrow.filter((each) => each !== undefined)];
}

function table<T>(title: string, noun: string, list: ListExcerpt<T>, columns: string[], row: (item: T) => Row): Table {
	return { title, about: sizeText(list, noun), columns, rows: list.rows.map(row) };
}

type RowOf<Part extends 'counters' | 'registries' | 'groups'> = NonNullable<LiveService[Part]>['rows'][number];

function counterRow({ name, keys, checks, holders, localChecks, evicted }: RowOf<'counters'>): Row {
	const note = [
		localChecks > 0 ? `No holder replied to ${plural(localChecks, 'check')}, so this node counted alone.` : [],
		evicted > 0 ? `It forgot ${plural(evicted, 'count')} at its limit of keys.` : [],
	]
		.flat()
		.join(' ');
	return { mark: note ? 'warning' : 'alive', name, cells: [figure(keys), figure(checks), holders], note };
}

/** Omits the registries of the library. Undefined if no other remains. */
function registriesTable(all: ListExcerpt<RowOf<'registries'>>): Table | undefined {
	const rows = all.rows.filter(({ name }) => libraryTitle(name) === undefined);
	const total = all.total - (all.rows.length - rows.length);
	if (total === 0) return undefined;
	return table('Registries', 'name', { rows, total }, ['Name', '#Entries', '#From this node'], registryRow);
}

function registryRow({ name, entries, ownEntries, unsynced }: RowOf<'registries'>): Row {
	const note = unsynced && `It waits for the entries of ${unsynced}.`;
	return {
		mark: note ? 'warning' : 'alive',
		name,
		cells: [entries === null ? 'not read' : figure(entries), figure(ownEntries)],
		note,
	};
}

function groupRow({ tags, spread, members, owners, names }: RowOf<'groups'>): Row {
	return {
		mark: owners === 0 ? 'warning' : 'alive',
		name: `${tags || 'all'}${spread === null ? '' : ` by ${spread}`}`,
		cells: [`${figure(owners)} of ${figure(members)}`, names || 'none'],
	};
}

export interface Figure {
	readonly name: string;
	readonly value: string;
	readonly unit: string;
	readonly more: string;
	readonly isOdd?: boolean;
}

export function serviceFigures(service: LiveService, { trail, now }: Viewer): Figure[] {
	const { sent = 0, received = 0, errors = 0 } = service.topics?.all ?? {};
	const { messagesPerS, requestsPerS, errorsPerS, latencyMs } = averages(seriesOf(trail, now - AVERAGE_MS));
	const rate = (name: string, perS: number | null, more: string): Figure => ({
		name,
		value: figure(perS),
		unit: perS === null ? '' : 'per s',
		more,
	});
	return [
		rate('Messages', messagesPerS, `${figure(sent + received)} in total`),
		rate('Requests', requestsPerS, latencyMs === null ? 'no latency measured' : `mean latency ${msText(latencyMs)}`),
		{ ...rate('Errors', errorsPerS, `${figure(errors)} in total`), isOdd: Boolean(errorsPerS) },
		jobsFigure(service),
		missedFigure(service, now),
	];
}

function jobsFigure({ jobs }: LiveService): Figure {
	const name = 'Healthy jobs';
	if (!jobs) return { name, value: '–', unit: '', more: 'none registered' };
	const { total, down = 0 } = jobs;
	return {
		name,
		value: figure(total - down),
		unit: `of ${figure(total)}`,
		more: `${down === 0 ? 'none' : figure(down)} down`,
		isOdd: down > 0,
	};
}

function missedFigure({ missed }: LiveService, now: number): Figure {
	const { messages = 0, events = [] } = missed ?? {};
	const name = 'Missed messages';
	if (events.length === 0) return { name, value: figure(messages), unit: '', more: 'no “missed” event' };
	const ageMs = now - Math.max(...events.map(({ at }) => at));
	return {
		name,
		value: messages === 0 ? 'Maybe' : figure(messages),
		unit: '',
		more: `last ${agoText(ageMs)}`,
		isOdd: ageMs < RECENT_MS,
	};
}
