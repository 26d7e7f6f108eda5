// Checks the library manual against the code: options, events, member fields, codes and invariants.

import { expect, it } from 'vitest';
import { WARNING_CODES } from '../../src/base/warning-codes.ts';
import { OPTION_NAMES } from '../../src/mesh/arguments/options.ts';
import { JOB_REASONS } from '../../src/status/job-status.ts';
import { DEFAULTS } from '../../src/swim/index.ts';
import { sectionAt } from '../support/anchors.ts';
import { documentedOptions, namesIn, read, readAll, rowsUnder } from '../support/manual.ts';

const source = readAll('src', /(?<!\.test)\.ts$/);
const options = documentedOptions();
const CODE = /'(MESH_[A-Z_]+)'/g;

const listed = (text: string, heading: string): string[] =>
	rowsUnder(text, heading)
		.map(([name]) => name!)
		.sort();

/** The source text from `start` to the next `end`. */
const declaration = (start: string, end: string): string => source.split(start)[1]!.split(end)[0]!;

it('docs/options.md lists every option of createMesh once', () => {
	expect(options.map(([name]) => name).sort()).toEqual([...OPTION_NAMES].sort());
});

it('docs/options.md lists the actual protocol defaults', () => {
	const fixed = Object.entries(DEFAULTS).filter(
		([name, value]) => OPTION_NAMES.includes(name) && typeof value !== 'object',
	);
	const documented = Object.fromEntries(options.map(([name, value]) => [name, value]));
	expect(fixed.length).toBeGreaterThan(15);
	for (const [name, value] of fixed) expect([name, documented[name]]).toEqual([name, `\`${value}\``]);
});

it.each([
	['Events', 'docs/guide/events.md', 'MeshListeners'],
	['Members', 'docs/guide/events.md', 'Member'],
])('the table %s in %s lists every field of %s', (heading, page, type) => {
	const fields = namesIn(declaration(`export interface ${type} {`, '\n}'), /^\t(?:readonly )?(\w+)\??:/gm);
	expect(fields.length).toBeGreaterThan(5);
	expect(listed(read(page), heading)).toEqual(fields);
});

it('docs/mesh.md names every public field of mesh.status', () => {
	const declared = declaration('export interface StatusSource {', '\n}').replace(/^.*@internal.*\n.*$/gm, '');
	const fields = namesIn(declared, /^\t(?:readonly )?(\w+)[?:(]/gm);
	expect(fields.length).toBeGreaterThan(20);
	const named = namesIn(sectionAt(read('docs/mesh.md'), '#status'), /`(\w+)[`(]/g);
	expect(fields.filter((field) => !named.includes(field))).toEqual([]);
});

it.each(['StatusSource', 'JobStatus', 'ScheduleStatus', 'RunStatus', 'MessagesStatus', 'TopicCounts', 'Isolation'])(
	'each field of %s has a doc comment',
	(type) => {
		const declared = declaration(`export interface ${type} `, '\n}');
		expect(namesIn(declared, /(?<!\*\/)\n\t(?:readonly )?(\w+)[?:(]/g)).toEqual([]);
	},
);

it('docs/mesh.md explains every reason why a job waits', () => {
	const named = rowsUnder(read('docs/mesh.md'), 'Status').map(([name]) => name);
	expect(named).toEqual(expect.arrayContaining([...JOB_REASONS.waiting]));
});

it('docs/errors.md lists every MeshError code', () => {
	const codes = namesIn(declaration('export type MeshErrorCode =', ';'), CODE);
	expect(codes.length).toBeGreaterThan(5);
	expect(listed(read('docs/errors.md'), 'Errors')).toEqual(codes);
});

it('docs/errors.md lists every warning code', () => {
	expect(listed(read('docs/errors.md'), 'Warnings')).toEqual([...WARNING_CODES].sort());
});

it('docs/internals/guarantees.md names exactly the invariants that test/api checks', () => {
	const checked = namesIn(readAll('test/api', /\.ts$/), /\.(?:check|eventually)\(\s*'([a-z-]+)'/g);
	expect(checked.length).toBeGreaterThan(10);
	const tables = read('docs/internals/guarantees.md').match(/^\| invariant \| guarantee \|\n(?:\|.*\n)+/gm) ?? [];
	const named = Array.from(tables.join('').matchAll(/^\| `([^`]+)` \|/gm), ([, name]) => name);
	expect(named.sort()).toEqual(checked);
});
