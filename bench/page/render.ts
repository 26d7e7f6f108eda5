// Renders the generated blocks of the results page and the README.

import { readFileSync } from 'node:fs';
import { ratioSvg } from '../support/plot.ts';
import type { Row } from '../support/report.ts';
import { memberlistRows, sizeRows } from './readme.ts';
import type { Results, StoredReport } from './reports.ts';
import { SECTIONS, type Section } from './sections.ts';
import { summaryBars } from './summary.ts';

const PAGE = 'bench/RESULTS.md';
const PLOT = 'bench/plots/summary.svg';
const README = 'README.md';
/** Notes that name the version of another system. They are listed once, with the machine. */
const PEERS = ['memberlist', 'Alertmanager', 'Redis', 'NATS'];

/** Returns the new content of each file, by its path in the repository. */
export function render(results: Results): Record<string, string> {
	const reports = Object.values(results);
	const origin = commonOrigin(reports);
	let page = withBlock(readFileSync(PAGE, 'utf8'), 'machine', machineText(origin, reports));
	for (const section of SECTIONS) {
		const report = results[section.name];
		if (report) page = withBlock(page, section.name, sectionText(section, report, origin));
	}
	let readme = withBlock(readFileSync(README, 'utf8'), 'sizes', markdown(sizeRows(results)));
	readme = withBlock(readme, 'figures', markdown(memberlistRows(results)));
	return { [PAGE]: page, [PLOT]: ratioSvg(summaryBars(results)), [README]: readme };
}

function withBlock(text: string, name: string, content: string): string {
	const [open, close] = [`<!-- ${name} -->`, `<!-- /${name} -->`];
	const [start, end] = [text.indexOf(open), text.indexOf(close)];
	if (start < 0 || end < start) throw new Error(`the page lacks the lines ${open} and ${close}`);
	return `${text.slice(0, start)}${open}\n${content}\n${text.slice(end)}`;
}

function originOf({ version, machine }: StoredReport): string {
	return `version ${version} on ${machine}`;
}

/** The version and machine of most reports. The page names them once, and any others above their table. */
function commonOrigin(reports: readonly StoredReport[]): string {
	const origins = reports.map(originOf);
	const count = (origin: string): number => origins.filter((each) => each === origin).length;
	return origins.reduce((most, each) => (count(each) > count(most) ? each : most));
}

function machineText(origin: string, reports: readonly StoredReport[]): string {
	const versions = reports.flatMap(({ notes }) =>
		PEERS.filter((peer) => peer in notes).map((peer) => `${peer} ${notes[peer]}`),
	);
	return `These are the figures of ${origin}. The other systems are ${[...new Set(versions)].join('; ')}.`;
}

function sectionText(section: Section, report: StoredReport, origin: string): string {
	const { args, columns, moreColumns = [], isSimulated } = section;
	const { command, claim, load, notes, rows } = report;
	const conditions = [isSimulated ? 'simulated' : `load ${load.before} to ${load.after}`];
	if (originOf(report) !== origin) conditions.push(originOf(report));
	const hasMore = (row: Row): boolean => moreColumns.some((column) => column in row);
	const noteLines = Object.entries(notes).flatMap(([what, value]) =>
		PEERS.includes(what) ? [] : [`- ${what}: ${value}`],
	);
	return [
		// The page describes the set-up that the scenarios of `peers` share.
		`\`${command}\` (${conditions.join('; ')}).${args[0] === 'peers' ? '' : ` ${claim}`}`,
		markdown(rows, columns),
		markdown(rows.filter(hasMore), ['what', ...moreColumns]),
		noteLines.join('\n'),
	]
		.filter((part) => part !== '')
		.join('\n\n');
}

function numberText(value: string | number): string {
	return value.toLocaleString('en', { maximumFractionDigits: 6 });
}

/** A table without padding or empty columns. */
function markdown(rows: readonly Row[], wanted?: readonly string[]): string {
	if (rows.length === 0) return '';
	const all = [...new Set(rows.flatMap(Object.keys))];
	const missing = wanted?.find((column) => !all.includes(column));
	if (missing) throw new Error(`no column "${missing}" among: ${all.join('; ')}`);
	const columns = (wanted ?? all).filter((column) => rows.some((row) => (row[column] ?? '') !== ''));
	const line = (cells: readonly (string | number)[]): string =>
		`| ${cells.map((cell) => numberText(cell).replaceAll('|', '\\|')).join(' | ')} |`;
	const rule = columns.map((column) => (rows.some((row) => typeof row[column] === 'number') ? '---:' : '---'));
	return [
		line(columns),
		`|${rule.join('|')}|`,
		...rows.map((row) => line(columns.map((column) => row[column] ?? ''))),
	].join('\n');
}
