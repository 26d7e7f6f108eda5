// Runs the benchmarks of bench/RESULTS.md, and writes its tables, its plot and the figures of the README.
//   npm run bench:results -- [SECTION…] [--against COMMIT] [--list] [--smoke]

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { render } from './page/render.ts';
import type { Results, StoredReport } from './page/reports.ts';
import { SECTIONS, type Section } from './page/sections.ts';
import { type ReportData, type Row, table } from './support/report.ts';

const { values, positionals } = parseArgs({
	allowPositionals: true,
	options: {
		against: { type: 'string' },
		list: { type: 'boolean', default: false },
		/** Checks the programs with tiny sizes, and writes to .cache/smoke instead of the repository's pages. */
		smoke: { type: 'boolean', default: false },
	},
});
const OUTPUT = values.smoke ? '.cache/smoke' : '.';
/** The reports behind the page, so that one section can be measured again alone. */
const DATA = 'bench/page/results.json';
const { version }: { version: string } = JSON.parse(readFileSync('package.json', 'utf8'));
const baseline: Row[] = [];
const failed: string[] = [];

function commandOf([program, ...args]: readonly string[]): string {
	const quoted = args.map((arg) => (arg.includes(' ') ? `'${arg}'` : arg));
	return [program === 'peers' ? 'npm run bench:peers --' : `npm run bench -- ${program}`, ...quoted].join(' ');
}

async function measure(section: Section): Promise<ReportData> {
	const args = [...section.args, ...(values.smoke ? (section.smoke?.split(' ') ?? []) : [])];
	const against = section.hasBaseline && values.against ? ['--against', values.against] : [];
	const directory = args[0] === 'peers' ? 'bench/peers' : 'bench';
	// In its own process group, so that a failed benchmark leaves no process that disturbs the next one.
	const child = spawn(process.execPath, ['scripts/run-ts.mjs', directory, ...args, ...against, '--json'], {
		detached: true,
	});
	const stop = (): void => {
		try {
			process.kill(-child.pid!, 'SIGKILL');
		} catch {
			// The group has ended.
		}
	};
	const limitS = values.smoke ? 600 : 2 * section.seconds + 30;
	const timer = setTimeout(stop, 1_000 * limitS);
	process.once('exit', stop);
	child.once('exit', stop);
	const [out, err, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
	clearTimeout(timer);
	process.off('exit', stop);
	if (code !== 0)
		throw new Error(
			`${code === null ? `killed; its limit is ${limitS} s` : `exit code ${code}`}\n${err.slice(-2_000)}`,
		);
	const report: ReportData = JSON.parse(out);
	for (const [peer, note] of Object.entries(report.notes))
		if (`${note}`.startsWith('missing:')) throw new Error(`${peer} is ${note}`);
	return { ...report, command: commandOf(args) };
}

function write(name: string, report: StoredReport): void {
	const stored = join(OUTPUT, DATA);
	const results: Results = { ...(existsSync(stored) && JSON.parse(readFileSync(stored, 'utf8'))), [name]: report };
	// The data comes first, so that a fault in the page does not lose a measurement.
	writeFiles({ [DATA]: `${JSON.stringify(results, null, '\t')}\n` });
	writeFiles(render(results));
}

function writeFiles(files: Readonly<Record<string, string>>): void {
	for (const [path, content] of Object.entries(files)) {
		mkdirSync(dirname(join(OUTPUT, path)), { recursive: true });
		writeFileSync(join(OUTPUT, path), content);
	}
}

/** Takes sections from the queue until it is empty. A section that fails keeps its previous table. */
async function work(queue: Section[]): Promise<void> {
	for (let section = queue.shift(); section; section = queue.shift()) {
		const { name } = section;
		const startedAt = performance.now();
		try {
			const { baseline: ratios, ...report } = await measure(section);
			console.log(`\n${name}: ${Math.round((performance.now() - startedAt) / 1_000)} s, load ${report.load.after}`);
			console.log(table(report.rows).join('\n'));
			if (ratios.length > 0) console.log(['', ...table(ratios)].join('\n'));
			baseline.push(...ratios.map((row) => ({ section: name, ...row })));
			write(name, { ...report, version });
		} catch (error) {
			console.error(`\n${name} failed: ${(error as Error).message}`);
			failed.push(name);
		}
	}
}

const names = SECTIONS.map(({ name }) => name);
const unknown = positionals.filter((name) => !names.includes(name));
if (unknown.length > 0) {
	console.error(`error: no section ${unknown.join(', ')}\n  available: ${names.join(', ')}`);
	process.exit(2);
}
const chosen = SECTIONS.filter(({ name }) => positionals.length === 0 || positionals.includes(name));
console.log(
	table(
		chosen.map(({ name, seconds, args }) => ({ section: name, 'expected s': seconds, command: commandOf(args) })),
	).join('\n'),
);
if (!values.list) {
	for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(130));
	await work(chosen.filter(({ isSimulated }) => !isSimulated));
	const simulations = chosen.filter(({ isSimulated }) => isSimulated);
	await Promise.all(Array.from({ length: availableParallelism() }, () => work(simulations)));
	if (baseline.length > 0) console.log([`\nCompared with ${values.against}:`, ...table(baseline)].join('\n'));
	if (failed.length > 0) {
		console.error(`\nerror: some sections failed\n  try: npm run bench:results -- ${failed.join(' ')}`);
		process.exitCode = 1;
	}
}
