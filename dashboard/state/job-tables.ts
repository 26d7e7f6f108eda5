// The tables of the Service view for jobs and for the latest runs of schedules.

import { ageText, msText } from '../../src/base/index.ts';
import { type ListExcerpt, type LiveJob, type LiveRun, sentence } from '../../src/status/index.ts';
import { type Mark, type Row, sizeText, type Table, type Viewer } from './service-table.ts';

const RUNS_MAX = 20;
const DAY_MS = 86_400_000;
const MARKS: Readonly<Record<LiveRun['outcome'], Mark>> = {
	completed: 'alive',
	failed: 'failed',
	aborted: 'warning',
	skipped: 'warning',
	running: 'none',
	unknown: 'none',
};

export function jobsTable(jobs: ListExcerpt<LiveJob>, viewer: Viewer): Table {
	return {
		title: 'Jobs and schedules',
		about: sizeText(jobs, 'job'),
		columns: ['Job', 'State', 'Owner', 'Group', 'Runs', 'Next due'],
		rows: jobs.rows.map((job) => jobRow(job, viewer)),
	};
}

function jobRow(job: LiveJob, viewer: Viewer): Row {
	const { key, group, quorum, reason, detail, down, nextDueAt, runs = [] } = job;
	// Removes the due time from the note, because the column "Next due" shows it.
	const why = reason === 'not-due' ? detail?.replace(/^it is due at \S+ ?/, '') : detail;
	const outcomes = runs.map(({ outcome }) => outcome).reverse();
	return {
		mark: down ? 'failed' : why ? 'warning' : 'alive',
		name: key,
		cells: [
			stateText(job, viewer.now),
			memberText(job, viewer),
			`${group || 'all'}${quorum === null ? '' : `, quorum ${quorum}`}`,
			runs.length === 0 ? '' : { marks: outcomes.map((outcome) => MARKS[outcome]), text: outcomes.join(', ') },
			nextDueAt === null ? '' : timeText(nextDueAt, viewer),
		],
		note: why ? sentence(why) : undefined,
	};
}

function memberText({ owner, standIn }: LiveJob, { self }: Viewer): string {
	const member = standIn ?? owner;
	const text = member === self ? `${member}, this node` : (member ?? 'none');
	return standIn === undefined ? text : `${text}, for ${owner}`;
}

/** Between its runs, a healthy schedule has the same text on its owner and on the other members. */
function stateText({ state, reason, down, standIn, since, nextDueAt }: LiveJob, now: number): string {
	const age = since === null ? '' : ` for ${ageText(now - since)}`;
	if (down) return (standIn === undefined ? 'down' : 'failing') + age;
	if (reason === 'not-due' || (state === 'standby' && nextDueAt !== null)) return 'scheduled';
	// A schedule that waits has the age of its owner, which says nothing about its runs.
	if (state === 'waiting' && nextDueAt !== null) return reason === 'overrun' ? 'running' : state;
	return state + age;
}

/** Undefined if no job is a schedule. */
export function runsTable({ rows }: ListExcerpt<LiveJob>, viewer: Viewer): Table | undefined {
	if (!rows.some(({ runs }) => runs)) return undefined;
	const all = rows.flatMap(({ key, runs = [] }) => runs.map((run) => ({ key, ...run })));
	const latest = all.sort((a, b) => b.dueAt - a.dueAt).slice(0, RUNS_MAX);
	return {
		title: 'Latest runs',
		about: latest.length === 0 ? 'no schedule has been due yet' : 'on any member, newest first',
		columns: ['Schedule', 'Due', 'Member', 'Outcome', '#Took'],
		rows: latest.map(({ key, dueAt, runner, outcome, durationMs }) => ({
			mark: MARKS[outcome],
			name: key,
			cells: [timeText(dueAt, viewer), runner ?? '–', outcome, durationMs === null ? '–' : msText(durationMs)],
		})),
	};
}

function timeText(at: number, { now, times }: Viewer): string {
	return Math.abs(at - now) < DAY_MS ? times.second(at) : times.full(at).slice(0, 16);
}
