// docs/reference.md lists every option, metric and action of the code: `npx vitest run --project golden reference-page -u` rewrites its tables.

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { CLI_ENVIRONMENT, OPTION_NAMES, OPTIONS, type OptionName } from '../../agent/config/index.ts';
import { ACTIONS } from '../../src/serve/actions/index.ts';
import { METRICS } from '../../src/serve/metrics/index.ts';
import { STATE_NAMES } from '../../src/swim/index.ts';

const path = '../../docs/reference.md';
const page = readFileSync(new URL(path, import.meta.url), 'utf8');

type Cells = readonly string[];

const code = (text = ''): string => (text === '' ? '' : `\`${text}\``);
const optionRows = (holds: (name: OptionName) => boolean): readonly Cells[] =>
	OPTION_NAMES.filter(holds).map(optionRow);
const isDiscovery = (name: OptionName): boolean => name.startsWith('gossip.discovery.');

/** The rows of each generated table, by the heading above it. */
const TABLES: Readonly<Record<string, readonly Cells[]>> = {
	'### General': optionRows((name) => !name.startsWith('gossip.')),
	'### Gossip': optionRows((name) => name.startsWith('gossip.') && !isDiscovery(name)),
	'### Discovery': optionRows(isDiscovery),
	'### Commands': Object.entries(CLI_ENVIRONMENT).map(([name, { flag, about }]) => [code(name), code(flag), about]),
	'## Metrics': METRICS.map(({ name, type, labels, help }) => [code(name), type, labels.map(code).join(' '), help]),
	'## Status API (gRPC)': ACTIONS.map(({ type, description }) => [code(type), description]),
};

function optionRow(name: OptionName): Cells {
	const { env, flag, about } = OPTIONS[name];
	return [code(env), code(flag), code(name), valuesOf(name), defaultOf(name), about];
}

/** The page gives the length of a path once, and a default serves as the example. */
function valuesOf(name: OptionName): string {
	const { allowed } = OPTIONS[name].kind;
	if (allowed === 'text of 1 to 4096 bytes') return 'a path';
	return defaultOf(name).startsWith('`') ? allowed.replace(/, for example .*/, '') : allowed;
}

function defaultOf(name: OptionName): string {
	const { default: value, defaultText, kind } = OPTIONS[name] as { [K in OptionName]: (typeof OPTIONS)[K] }[OptionName];
	if (defaultText !== undefined) return defaultText;
	return code(value === undefined ? '' : (kind.format as (value: unknown) => string)(value)) || 'none';
}

/** Replaces the rows of the first table below a heading. */
function withRows(text: string, [heading, rows]: readonly [string, readonly Cells[]]): string {
	const start = text.indexOf(`\n${heading}\n`);
	const rule = text.indexOf('\n|---', start);
	expect(Math.min(start, rule), heading).toBeGreaterThan(0);
	const first = text.indexOf('\n', rule + 1) + 1;
	const [old = ''] = /^(\|.*\n)*/.exec(text.slice(first)) ?? [];
	const lines = rows.map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |\n`);
	return text.slice(0, first) + lines.join('') + text.slice(first + old.length);
}

it('docs/reference.md lists every option, metric and action', async () => {
	await expect(Object.entries(TABLES).reduce(withRows, page)).toMatchFileSnapshot(path);
});

it('docs/reference.md names the numbers of the member states', () => {
	const numbers = STATE_NAMES.map((name, number) => `${number} ${name}`).join(', ');
	expect(page).toContain(`${numbers}.`);
});
