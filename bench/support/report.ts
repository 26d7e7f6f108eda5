// The output of every benchmark: its description, the machine, the command and a table of results.

import { availableParallelism, cpus, loadavg } from 'node:os';

export interface Spread {
	readonly runs: number;
	readonly median: number;
	readonly p95: number;
	readonly min: number;
	readonly max: number;
}

/** A table row, keyed by column heading. */
export type Row = Readonly<Record<string, string | number>>;

/** Returns the median, the 95th percentile by nearest rank, and the range. @throws {RangeError} if `values` is empty. */
export function spread(values: readonly number[]): Spread {
	const sorted = [...values].sort((a, b) => a - b);
	const [min, max] = [sorted[0], sorted.at(-1)];
	if (min === undefined || max === undefined) throw new RangeError('values: empty');
	const middle = sorted.length / 2;
	const median = ((sorted[Math.ceil(middle) - 1] as number) + (sorted[Math.floor(middle)] as number)) / 2;
	return { runs: sorted.length, median, p95: sorted[Math.ceil(0.95 * sorted.length) - 1]!, min, max };
}

/** Returns a row with the median and range of durations in milliseconds. */
export function timing(what: string, values: readonly number[]): Row {
	const { runs, median, min, max } = spread(values);
	return { what, runs, 'median ms': round(median), 'min ms': round(min), 'max ms': round(max) };
}

/** Rounds to three significant digits, or to an integer from 100 up. */
export function round(value: number): number {
	return value >= 100 ? Math.round(value) : Number(value.toPrecision(3));
}

/** The output of `--json`. */
export interface ReportData {
	readonly claim: string;
	readonly command: string;
	readonly machine: string;
	readonly load: { readonly before: number; readonly after: number };
	readonly rows: readonly Row[];
	readonly notes: Row;
	/** The comparison with the commit of `--against`. */
	readonly baseline: readonly Row[];
}

export class Report {
	readonly #claim: string;
	readonly #json: boolean;
	readonly #loadBefore: number = load();
	readonly #rows: Row[] = [];
	readonly #baseline: Row[] = [];
	readonly #notes: Record<string, string | number> = {};

	/** `claim` describes the measurement. */
	constructor(claim: string, json: boolean) {
		this.#claim = claim;
		this.#json = json;
		if (json) return;
		console.log(claim);
		console.log(`${describeMachine()}\n$ ${command()}\n`);
	}

	add(row: Row): void {
		this.#rows.push(row);
	}

	/** Shows progress if stderr is a terminal. */
	progress(text: string): void {
		if (process.stderr.isTTY) process.stderr.write(`\r\x1b[K${text}`);
	}

	/** Adds a labelled value below the table. */
	note(what: string, value: string | number): void {
		this.#notes[what] = value;
	}

	/** Compares a cost with that of an earlier commit. */
	against(what: string, current: number, baseline: number): void {
		const ratio = current === baseline ? 1 : current / baseline;
		this.#baseline.push({ what, current: round(current), baseline: round(baseline), ratio: ratio.toFixed(2) });
	}

	print(): void {
		this.progress('');
		const data: ReportData = {
			claim: this.#claim,
			command: command(),
			machine: describeMachine(),
			load: { before: this.#loadBefore, after: load() },
			rows: this.#rows,
			notes: this.#notes,
			baseline: this.#baseline,
		};
		if (this.#json) {
			// JSON would turn Infinity and NaN into null.
			console.log(
				JSON.stringify(
					data,
					(_, value) => (typeof value === 'number' && !Number.isFinite(value) ? `${value}` : value),
					2,
				),
			);
			return;
		}
		for (const line of table(data.rows)) console.log(line);
		for (const [what, value] of Object.entries(data.notes)) console.log(`${what}: ${value}`);
		if (data.baseline.length > 0) console.log(['', ...table(data.baseline)].join('\n'));
		console.log(`load average: ${data.load.before} before, ${data.load.after} after`);
	}
}

/** Formats rows as a Markdown table. */
export function table(rows: readonly Row[]): string[] {
	const columns = [...new Set(rows.flatMap((row) => Object.keys(row)))];
	const cells = [columns, ...rows.map((row) => columns.map((column) => String(row[column] ?? '')))];
	const widths = columns.map((_, i) => Math.max(...cells.map((line) => line[i]?.length ?? 0)));
	const isNumber = columns.map((column) => rows.every((row) => typeof (row[column] ?? 0) === 'number'));
	const lines = cells.map((line) => {
		const padded = line.map((cell, i) => (isNumber[i] ? cell.padStart(widths[i] ?? 0) : cell.padEnd(widths[i] ?? 0)));
		return `| ${padded.join(' | ')} |`;
	});
	const rule = widths.map((width, i) => (isNumber[i] ? `${'-'.repeat(Math.max(1, width - 1))}:` : '-'.repeat(width)));
	return [lines[0] as string, `| ${rule.join(' | ')} |`, ...lines.slice(1)];
}

function describeMachine(): string {
	return `${availableParallelism()} cores of ${cpuModel()}, Node.js ${process.version}, ${process.platform}`;
}

function cpuModel(): string {
	return cpus()[0]?.model.trim() ?? process.arch;
}

/** Reconstructs the npm command line. Subdirectories of `bench` have their own npm script. */
function command(): string {
	const [, program = '', ...args] = process.argv;
	const [, folder = '', name = ''] = /([^/]*)\/([^/]*)\.mjs$/.exec(program) ?? [];
	return [...(folder === 'bench' ? ['npm run bench --', name] : [`npm run bench:${folder} --`]), ...args].join(' ');
}

/** The one-minute load average. */
function load(): number {
	return Number((loadavg()[0] ?? 0).toFixed(1));
}
