// The schedules of docs/services/jobs.md: a fixed period, cron expressions in a time zone, and a single date.
// If a cron expression has six fields, the first one is for seconds.

import { Cron } from 'croner';
import type { Mesh } from 'longbow-mesh';

type Work = (dueAt: Date, signal: AbortSignal) => Promise<void>;

export function scheduleReport(mesh: Mesh, sendReport: Work): void {
	mesh.schedule('report', 60_000, ({ dueAt, signal }) => sendReport(dueAt, signal));
}

export function scheduleBackup(mesh: Mesh, backUp: Work): void {
	const nightly = new Cron('30 2 * * *', { timezone: 'Europe/Berlin' });
	mesh.schedule(
		'backup',
		(after) => nightly.nextRun(after),
		({ dueAt, signal }) => backUp(dueAt, signal),
	);
}

export function scheduleInvoices(mesh: Mesh, writeInvoices: Work): void {
	const monthly = new Cron('0 0 1 * *', { timezone: 'Europe/Berlin' });
	mesh.schedule(
		'invoices',
		(after) => monthly.nextRun(after),
		({ dueAt, signal }) => writeInvoices(dueAt, signal),
		{ quorum: 2 },
	);
}

export function scheduleLaunch(mesh: Mesh, openShop: Work): void {
	const date = new Date('2027-03-01T12:00Z');
	mesh.schedule(
		'launch',
		(after) => (after < date ? date : null),
		({ dueAt, signal }) => openShop(dueAt, signal),
	);
}
