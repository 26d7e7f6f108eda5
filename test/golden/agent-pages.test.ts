// Checks that the commands, flags, metrics, variables and doctor checks in the manual exist.

import { expect, it } from 'vitest';
import { COMMON_OPTIONS } from '../../agent/cli/command.ts';
import { COMMANDS } from '../../agent/cli/main.ts';
import { ALIASES, CLI_ENVIRONMENT, OPTION_NAMES, OPTIONS } from '../../agent/config/index.ts';
import { CHECK_IDS } from '../../src/serve/doctor/index.ts';
import { METRICS } from '../../src/serve/metrics/index.ts';
import { namesIn, read, readManual } from '../support/manual.ts';

const manual = read('README.md') + readManual();

it('docs/troubleshooting.md explains every doctor check', () => {
	const page = read('docs/troubleshooting.md');
	for (const id of CHECK_IDS) expect(page, id).toMatch(new RegExp(`^\\| .*\`${id}\``, 'm'));
});

it('the manual uses only existing commands and flags', () => {
	const code = manual.match(/^```.*?^```|`[^`\n]+`/gms)?.join('\n') ?? '';
	const lines = namesIn(code, /(?<!")longbow-mesh (?!help\b)([a-z][^`#|&)\n]*)/g).map((line) =>
		line.trim().split(/\s+/),
	);
	expect(lines.length).toBeGreaterThan(20);
	for (const [name, ...words] of lines) {
		const command = COMMANDS.find((each) => each.name === name);
		expect(command, name).toBeDefined();
		const known = [...(command?.options ?? []), ...COMMON_OPTIONS].map(({ flags }) => /--[a-z\d-]+/.exec(flags)?.[0]);
		for (const word of words) if (word.startsWith('--')) expect([...known, '--help'], name).toContain(word);
		const only = words[words.indexOf('--only') + 1]?.split(',') ?? [];
		if (words.includes('--only')) for (const id of only) expect(CHECK_IDS).toContain(id);
	}
});

it('the manual names only existing metrics', () => {
	const named = namesIn(manual, /\b(gossip_[a-z_]*?[a-z])(?:_bucket)?\b/g);
	expect(named.length).toBeGreaterThan(10);
	expect(named.filter((name) => !METRICS.some((metric) => metric.name === name))).toEqual([]);
});

it('the manual names only existing environment variables', () => {
	const known = [...OPTION_NAMES.map((name) => OPTIONS[name].env), ...Object.keys({ ...ALIASES, ...CLI_ENVIRONMENT })];
	const named = namesIn(manual, /\b(LONGBOW_[A-Z\d_]*[A-Z])\b/g);
	expect(named.length).toBeGreaterThan(10);
	expect(named.filter((name) => !known.includes(name))).toEqual([]);
});
