// Renders the generated blocks of the results page and the README.

import { readFileSync } from 'node:fs';
import { ratioSvg } from '../support/plot.ts';
import type { Row } from '../support/report.ts';
import { SECTIONS, type Section } from './sections.ts';
import { type Headline, headlines, numberText, type Results, readmeLines } from './summary.ts';

const PAGE = 'bench/RESULTS.md';
const PLOT = 'plots/summary.svg';
/** Notes that name the version of another system. They are listed once, with the machine. */
const PEERS = ['memberlist', 'Alertmanager', 'Redis', 'NATS'];

/** Returns the new content of each file, by its path in the repository. */
export function render(results: Results): Record<string, string> {
	const summary = headlines(results);
	const moved = summary.flatMap(({ replaces }) => replaces);
	let page = withBlock(readFileSync(PAGE, 'utf8'), 'machine', machineText(results));
	for (const section of SECTIONS) {
		const report = results[section.name];
		if (report) page = withBlock(page, section.name, sectionText(section, report, moved));
	}
	if (summary.length === 0) return { [PAGE]: page };
	return {
		[PAGE]: withBlock(page, 'summary', summaryText(summary, results)),
		[`bench/${PLOT}`]: ratioSvg(summary),
		'README.md': withBlock(readFileSync('README.md', 'utf8'), 'figures', readmeLines(results).join('\n')),
	};
}

function withBlock(text: string, name: string, content: string): string {
	const [open, close] = [`<!-- ${name} -->`, `<!-- /${name} -->`];
	const [start, end] = [text.indexOf(open), text.indexOf(close)];
	if (start < 0 || end < start) throw new Error(`the page lacks the lines ${open} and ${close}`);
	return `${text.slice(0, start)}${open}\n${content}\n${text.slice(end)}`;
}

function machineText(results: Results): string {
	const reports = Object.values(results);
	const versions = reports.flatMap(({ notes }) =>
		PEERS.filter((peer) => peer in notes).map((peer) => `${peer} ${notes[peer]}`),
	);
	const machines = reports.map(({ version, machine }) => `- Version ${version} was measured on ${machine}.`);
	const latestFirst = machines.sort((a, b) => b.localeCompare(a, 'en', { numeric: true }));
	return [...new Set(latestFirst), `- Other systems: ${[...new Set(versions)].join('; ')}.`].join('\n');
}

function summaryText(summary: readonly Headline[], results: Results): string {
	const rows = summary.map(({ what, ours, theirs, peer, ratio, section }) => ({
		what,
		'longbow-mesh': ours,
		other: theirs,
		system: peer,
		'cost ratio': ratio,
		benchmark: `\`${section}\``,
		version: results[section]!.version,
	}));
	return `${markdown(rows)}\n\n![The cost ratios of the table, on a logarithmic scale](${PLOT})`;
}

function sectionText({ args, columns, isSimulated }: Section, report: Results[string], moved: readonly Row[]): string {
	const { command, version, claim, load, notes } = report;
	const conditions = isSimulated ? 'simulated' : `load ${load.before} to ${load.after}`;
	const rows = report.rows
		.filter((row) => !moved.includes(row))
		.map(({ scenario, ...row }) => (args[0] === 'peers' || scenario === undefined ? row : { scenario, ...row }));
	const noteLines = Object.entries(notes).flatMap(([what, value]) =>
		PEERS.includes(what) ? [] : [`- ${what}: ${value}`],
	);
	return [
		// The page describes the set-up that the scenarios of `peers` share.
		`\`${command}\` (version ${version}, ${conditions}).${args[0] === 'peers' ? '' : ` ${claim}`}`,
		markdown(rows, columns),
		noteLines.join('\n'),
	]
		.filter((part) => part !== '')
		.join('\n\n');
}

/** A table without padding or empty columns. */
function markdown(rows: readonly Row[], wanted?: readonly string[]): string {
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
